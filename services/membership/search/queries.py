"""Search queries for members and prospects.

Each search returns at most MAX_FOUND + 1 results. The extra result signals that there are more
matches. No total count is returned, because it would reveal information about people without
logging the access.
"""

from collections.abc import Collection
from itertools import islice
from typing import TypeVar

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.chunks import in_chunks
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from services.membership.members.models import Member
from services.membership.personal_data.name_index import (
    LONG_PREFIX,
    SHORT_PREFIX,
    NameWord,
    ProspectNameWord,
)
from services.membership.personal_data.spelling import matches_name, typed_words
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import Prospect
from services.membership.search.schemas import MAX_FOUND, PersonSearchRequest, SearchRequest

CANDIDATES_PER_PART = 1000

Person = TypeVar("Person", Member, Prospect)


def search_members(
    session: Session, tree: Tree, vault: Vault, unit: str, request: SearchRequest
) -> list[Member]:
    """Return matching members in the unit's subtree, current members first."""
    conditions = [is_within(Member.unit, tree, unit), Member.is_visible()]
    if request.personal_number:
        number = vault.index("personal_number", request.personal_number)
        conditions.append(Member.personal_number_mark == number)
    if request.member_number:
        number = vault.index("member_number", request.member_number)
        conditions.append(Member.member_number_mark == number)
    members = _search(session, vault, Member, request, Member.status == "member", *conditions)
    if len(members) <= MAX_FOUND:
        members += _search(session, vault, Member, request, Member.status == "left", *conditions)
    return members[: MAX_FOUND + 1]


def search_prospects(
    session: Session, tree: Tree, vault: Vault, unit: str, request: PersonSearchRequest
) -> list[Prospect]:
    """Return matching prospects in the unit's subtree, including those who declined."""
    return _search(session, vault, Prospect, request, is_within(Prospect.unit, tree, unit))


def _search(
    session: Session,
    vault: Vault,
    model: type[Person],
    request: PersonSearchRequest,
    *conditions: ColumnElement[bool],
) -> list[Person]:
    query = select(model.id, model.personal).where(*conditions).order_by(model.id)
    if request.phone:
        query = query.where(model.phone_mark == vault.index("phone", request.phone))
    if request.email:
        query = query.where(model.email_mark == vault.index("email", request.email.casefold()))
    typed = typed_words(request.name or "")
    candidates = session.execute(query.where(*may_have_name(vault, model, typed))).all()
    # The index only holds word prefixes, so confirm each candidate against the decrypted name.
    ids = (
        row.id
        for part in in_chunks(candidates, CANDIDATES_PER_PART)
        for row in part
        if matches_name(vault.decrypt(row.personal).get("name") or "", typed)
    )
    hits = select(model).where(model.id.in_(list(islice(ids, MAX_FOUND + 1))))
    return list(session.scalars(hits.order_by(model.id)))


def may_have_name(
    vault: Vault, model: type[Member | Prospect], typed: Collection[str]
) -> list[ColumnElement[bool]]:
    """Return SQL conditions that preselect people whose name may match the typed words.

    If the search consists only of single letters, each letter must match a whole word.
    """
    words = [word for word in typed if len(word) >= SHORT_PREFIX] or typed
    prefixes = {word[: LONG_PREFIX if len(word) >= LONG_PREFIX else SHORT_PREFIX] for word in words}
    owner, mark = (
        (NameWord.member_id, NameWord.mark)
        if model is Member
        else (ProspectNameWord.prospect_id, ProspectNameWord.mark)
    )
    return [
        model.id.in_(select(owner).where(mark == vault.index("name_word", prefix)))
        for prefix in prefixes
    ]
