from collections.abc import Mapping
from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import Select, select, true
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import is_within, matches
from infra.errors import invalid
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before, check_not_future
from services.membership.fee_calls.use_cases import needs_no_call
from services.membership.members.models import PERSONAL_FIELDS, Member
from services.membership.members.schemas import LapsingQuery, MembersQuery
from services.membership.personal_data.vault import Vault
from services.membership.vocabulary.filters import member_has_words


def lock_eligible_member(
    session: Session, tree: Tree, member_id: UUID, unit: str, field: str, started_on: date
) -> Member:
    """Lock and return a member who may start a role in the unit on `started_on`.

    Raises Invalid otherwise. Unknown members, former members and members of other units get the
    same message, so that it reveals nothing.
    """
    member = session.get(Member, member_id, with_for_update=True)
    if member is None or member.status != "member" or not tree.within(member.unit, unit):
        raise invalid(field, "There is no such member in the unit.")
    check_not_future("started_on", started_on)
    check_not_before("started_on", started_on, member.joined_on, "the member joined")
    return member


def decrypt_member(vault: Vault, member: Member) -> Mapping[str, object]:
    """Return a member's personal data by field. All values are None after erasure."""
    personal = vault.decrypt(member.personal)
    return {name: personal.get(name) for name in PERSONAL_FIELDS}


def list_members(session: Session, tree: Tree, query: MembersQuery) -> Page[Member]:
    """Return the members of a unit and its descendants, latest join first."""
    statement: Select[Member] = select(Member).where(
        is_within(Member.unit, tree, query.unit),
        *matches(Member, query, "status"),
        *member_has_words(session, query),
        Member.is_visible() if query.filters_by_union or query.filters_by_words else true(),
    )
    return page(session, statement, (Member.joined_on, Member.id), query)


def list_lapsing(session: Session, tree: Tree, query: LapsingQuery) -> Page[Member]:
    """Return members whose fee has expired or expires in the next `within` days.

    The earliest expiry comes first. Members without a recorded payment are left out.
    """
    last_day = clock.today() + timedelta(days=query.within)
    statement = select(Member).where(
        is_within(Member.unit, tree, query.unit),
        Member.status == "member",
        Member.paid_until <= last_day,
        ~needs_no_call() if query.to_call else true(),
        *member_has_words(session, query),
        Member.is_visible(),
    )
    return page(session, statement, (Member.paid_until, Member.id), query, ascending=True)
