from collections.abc import Mapping
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, Select, String, cast, exists, select, true
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra import context
from infra.database.paging import Page, page
from infra.database.queries import agrees, get_row, is_within, matches
from infra.errors import Forbidden, invalid
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before, check_not_future
from services.membership.members.field_rules import PERSONAL_FIELDS
from services.membership.members.models import Member
from services.membership.members.schemas import MembersQuery
from services.membership.personal_data.vault import Vault
from services.membership.vocabulary.filters import WordsQuery, has_word


def get_own_member(session: Session, *, lock: bool = False) -> Member:
    """Return the member who has signed in. Raises Forbidden for other callers and leavers."""
    person = context.current().person
    if person is None:
        raise Forbidden("The token is not a person's. Sign in as a member.")
    member = session.get(Member, person.member_id, with_for_update=lock or None)
    if member is None or member.status != "member":
        raise Forbidden("You are no longer a member. Contact your branch to join again.")
    return member


def lock_eligible_member(
    session: Session,
    tree: Tree,
    member_id: UUID,
    unit: str,
    field: str,
    started_on: date,
    *,
    may_be_hidden: bool = False,
) -> Member:
    """Lock and return a member who is about to start a role in the unit.

    Raises Invalid unless the id belongs to a current member of the unit or its descendants. The
    message does not reveal whether the member exists, or has an identity that is hidden.

    Also raises Invalid unless `started_on` is between the member's join date and today.
    """
    member = session.get(Member, member_id, with_for_update=True)
    if member is not None and member.is_hidden and not may_be_hidden:
        member = None
    if member is None or member.status != "member" or not tree.within(member.unit, unit):
        raise invalid(field, "There is no such member in the unit.")
    check_not_future("started_on", started_on)
    check_not_before("started_on", started_on, member.joined_on, "the member joined")
    return member


def is_hidden_role(
    member_id: InstrumentedAttribute[UUID], unit: InstrumentedAttribute[str]
) -> ColumnElement[bool]:
    """Build a filter for the roles that a hidden member has in their own unit.

    A role in another unit began before the protection or a transfer. It stays listed there without
    a name, because the member's own unit cannot end it.
    """
    is_there = exists().where(Member.id == member_id, Member.unit == unit, ~Member.is_visible())
    return is_there.correlate_except(Member)


def check_role_visible(session: Session, member_id: UUID, unit: str) -> None:
    """Raise Forbidden for a role that `is_hidden_role` selects."""
    member = get_row(session, Member, member_id)
    if member.unit == unit:
        member.check_visible()


def decrypt_member(vault: Vault, member: Member) -> Mapping[str, object]:
    """Return a member's personal data by field. All values are None after erasure."""
    personal = vault.decrypt(member.personal)
    return {name: personal.get(name) for name in PERSONAL_FIELDS}


def list_members(session: Session, tree: Tree, query: MembersQuery) -> Page[Member]:
    """Return the members of a unit and its descendants, newest members first."""
    statement: Select[Member] = select(Member).where(
        is_within(Member.unit, tree, query.unit),
        *matches(Member, query, "status"),
        *member_has_words(session, query),
        Member.is_visible() if query.filters_by_union or query.filters_by_words else true(),
    )
    return page(session, statement, (Member.joined_on, Member.id), query)


def member_has_words(session: Session, query: WordsQuery) -> tuple[ColumnElement[bool], ...]:
    is_unmapped = cast(Member.interests, String) + cast(Member.competences, String) == "[][]"
    return (
        has_word(session, Member.interests, "interest", query.interest),
        has_word(session, Member.competences, "competence", query.competence),
        agrees(~is_unmapped, query.mapped),
    )
