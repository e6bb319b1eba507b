from collections.abc import Sequence

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from infra.queries import is_within
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault
from services.membership.search.name_index import NameWord, marks_of_name
from services.membership.search.schemas import MAX_FOUND, SearchRequest


def search_members(
    session: Session, tree: Tree, vault: Vault, unit: str, request: SearchRequest
) -> Sequence[Member]:
    """The first MAX_FOUND members of the unit and below who fit.

    The total is not returned: it would reveal people without an entry in their access log.
    """
    conditions = [is_within(Member.unit, tree, unit), *_conditions(vault, request)]
    members: list[Member] = []
    # One after the other: a common name has thousands of members, which need not all be sorted.
    for status in ("member", "left"):
        query = select(Member).where(Member.status == status, *conditions).order_by(Member.id)
        members += session.scalars(query.limit(MAX_FOUND - len(members)))
    return members


def _conditions(vault: Vault, request: SearchRequest) -> list[ColumnElement[bool]]:
    conditions = [Member.is_visible()]
    if request.name:
        conditions += [
            Member.id.in_(select(NameWord.member_id).where(NameWord.mark == mark))
            for mark in marks_of_name(vault, request.name)
        ]
    if request.phone:
        conditions.append(Member.phone_mark == vault.index("phone", request.phone))
    if request.email:
        conditions.append(Member.email_mark == vault.index("email", request.email.casefold()))
    if request.personal_number:
        number = vault.index("personal_number", request.personal_number)
        conditions.append(Member.personal_number_mark == number)
    if request.member_number:
        number = vault.index("member_number", request.member_number)
        conditions.append(Member.member_number_mark == number)
    return conditions
