"""Schedules departures for a later day, and ends those memberships when the day comes.

A member who holds a role on that day stays until a chair ends the membership or the role, so that
a unit never loses an officer unnoticed. A departure whose author is unknown, or may no longer
order it, is paused until a chair confirms it.
"""

from dataclasses import dataclass, replace
from datetime import date
from functools import cache, partial
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, String, Text, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock, context
from infra.database import Base
from infra.database.change_log import Action, recording
from infra.database.job_records import take_batch
from infra.database.paging import Page, page
from infra.database.queries import is_within
from infra.domain.organisation.units import load_tree
from infra.domain.programme.vocabulary import TASK_ROLES
from infra.domain.tree import Tree
from infra.errors import Conflict, NotFound, invalid
from infra.events import outbox
from infra.validation.fields import HEX_ID, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import not_none
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import reaches_all
from services.membership.member_details.schemas import Revised, revision_of
from services.membership.member_details.views import MemberView
from services.membership.register.memberships import DepartureRequest, end_membership
from services.membership.register.notices import with_notice
from services.membership.roles.holders import check_may_change
from services.membership.roles.models import HeldRole
from services.membership.roles.oversight import ChairsAlerted, has_authority, nearest_chairs

MAX_MONTHS_AHEAD = 24
BATCH_SIZE = 100

IS_OPEN_ROLE = HeldRole.ended_on.is_(None) & HeldRole.role.not_in(TASK_ROLES)
HOLDS_ROLE = Member.id.in_(select(HeldRole.member_id).where(IS_OPEN_ROLE))
HOLDS_OFFICE = NEEDS_CHAIR_TO_END = HOLDS_ROLE


class DepartureOrder(Base):
    """Who ordered or confirmed a member's scheduled departure.

    It counts only for its own day and reason, so a departure that a merge has copied, or that an
    earlier release has scheduled, has no author.
    """

    __tablename__ = "departure_order"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    leaves_on: Mapped[date]
    leaving_reason: Mapped[str | None] = mapped_column(String(20))
    who: Mapped[str | None] = mapped_column(Text)
    is_paused: Mapped[bool]


_ORDER = select(DepartureOrder.who).filter_by(
    member_id=Member.id, leaves_on=Member.leaves_on, leaving_reason=Member.leaving_reason
)
IS_PAUSED = _ORDER.filter_by(is_paused=True).exists()
"""SQL condition: the member's scheduled departure waits for a chair to confirm it."""


@dataclass(frozen=True, kw_only=True)
class PausedDeparture:
    """A scheduled departure that waits for a chair. `id` and `revision` are the member's."""

    id: UUID
    revision: str
    name: str | None
    leaves_on: date
    reason: Annotated[str, Word(*DEPARTURE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class ScheduleRequest(Revised):
    left_on: date
    """The day on which the member will leave."""
    reason: Annotated[str, Word(*DEPARTURE_REASONS)]


def check_schedule(left_on: date, reason: str) -> None:
    """Raise Invalid unless a departure can be scheduled with this day and reason."""
    today = clock.today()
    if not today < left_on <= clock.add_months(today, MAX_MONTHS_AHEAD):
        raise invalid("left_on", f"Use a day after today and within {MAX_MONTHS_AHEAD} months.")
    if reason in ("death", "exclusion"):
        raise invalid("reason", "A death or expulsion cannot be scheduled. Record it on its day.")


def schedule_departure(session: Session, member: Member, left_on: date, reason: str) -> None:
    """Schedule a member's departure, in place of any earlier schedule. Lock the member first."""
    _check_may_schedule(session, member)
    check_schedule(left_on, reason)
    with with_notice(session, member):
        member.leaves_on, member.leaving_reason = left_on, reason
    _store_order(session, member, is_paused=False)


def confirm_departure(session: Session, member: Member) -> None:
    """Make the caller the author of a scheduled departure. Lock the member first."""
    _check_may_schedule(session, member)
    if member.leaves_on is None:
        raise NotFound("The member has no scheduled departure. It may have been cancelled.")
    _store_order(session, member, is_paused=False)


def _store_order(session: Session, member: Member, *, is_paused: bool) -> None:
    order = DepartureOrder(
        member_id=member.id,
        leaves_on=member.leaves_on,
        leaving_reason=member.leaving_reason,
        who=None if is_paused else context.current().caller or "service:membership",
        is_paused=is_paused,
    )
    session.merge(order)


def cancel_departure(session: Session, member: Member) -> None:
    """Cancel a member's scheduled departure, if they have one. Lock the member first."""
    _check_may_schedule(session, member)
    with with_notice(session, member):
        member.leaves_on = member.leaving_reason = None
    session.execute(delete(DepartureOrder).filter_by(member_id=member.id))


def _check_may_schedule(session: Session, member: Member) -> None:
    if member.status != "member":
        raise Conflict("not_current_member", "The membership has already ended.")
    check_may_change(session, member)


def _is_due() -> ColumnElement[bool]:
    return (Member.leaves_on <= clock.today()) & Member.is_current()


def _find_unauthorised(session: Session, tree: Tree, among: ColumnElement[bool]) -> list[UUID]:
    """Return the members whose departure must be paused. Anybody may order their own departure."""
    may_order = cache(partial(has_authority, session, tree))
    query = select(Member.id, Member.unit, _ORDER.scalar_subquery())
    rows = session.execute(query.where(among, Member.leaves_on.is_not(None), ~IS_PAUSED)).all()
    return [
        member_id
        for member_id, unit, author in rows
        if author != str(member_id) and not may_order(author, unit, "register")
    ]


def pause_departures(session: Session, tree: Tree) -> None:
    """Pause the departures whose authors lack the authority, and alert the nearest chairs."""
    ids = _find_unauthorised(session, tree, Member.is_current())
    query = select(Member).where(Member.id.in_(ids)).with_for_update(skip_locked=True)
    locked = {each.id: each for each in take_batch(session, query, Member.id)}
    units = set()
    # Ask again, because a chair may have confirmed just before the lock was taken.
    for member_id in _find_unauthorised(session, tree, Member.id.in_(locked)):
        _store_order(session, locked[member_id], is_paused=True)
        units.add(_deciding_unit(session, tree, locked[member_id]))
    for unit, chairs in dict(nearest_chairs(session, tree, each) for each in units).items():
        outbox.append(session, ChairsAlerted(unit=unit, about="orders_paused", chair_ids=chairs))


def list_paused(view: MemberView, tree: Tree, query: UnitPageQuery) -> Page[PausedDeparture]:
    is_scheduled = Member.leaves_on.is_not(None) & is_within(Member.unit, tree, query.unit)
    members = page(view.session, select(Member).where(is_scheduled, IS_PAUSED), (Member.id,), query)
    names = view.names([each.id for each in members.items], reaches_all)
    departures = [
        PausedDeparture(
            id=each.id,
            revision=revision_of(each),
            name=names[each.id],
            leaves_on=not_none(each.leaves_on),
            reason=not_none(each.leaving_reason),
        )
        for each in members.items
    ]
    return Page(departures, members.next)


def end_due_memberships(session: Session) -> int:
    """End up to BATCH_SIZE memberships whose scheduled day has come, and return how many.

    Each departure is dated to its scheduled day, however late the job runs.
    """
    query = select(Member).where(_is_due(), ~HOLDS_OFFICE, ~IS_PAUSED)
    query = query.order_by(Member.id).limit(BATCH_SIZE)
    locked = take_batch(session, query.with_for_update(skip_locked=True, of=Member), Member.id)
    # Ask again, because an appointment may have been committed just before the lock was taken.
    ids = {each.id for each in locked}
    ids -= set(_find_unauthorised(session, load_tree(session), Member.id.in_(ids)))
    members = session.scalars(query.where(Member.id.in_(ids))).all()
    for member in members:
        # A membership cannot end before a transfer that was recorded while the departure waited.
        left_on = max(filter(None, (member.leaves_on, member.moved_on, member.joined_on)))
        reason = member.leaving_reason or "own_request"
        author = not_none(session.get_one(DepartureOrder, member.id).who)
        action = Action("schedule_departure", author, None, is_person=bool(HEX_ID.match(author)))
        with recording(action), context.working_on(replace(context.current(), caller=author)):
            if member.is_fee_exempt and reason == "unpaid":
                cancel_departure(session, member)
            else:
                end_membership(session, member, DepartureRequest(left_on=left_on, reason=reason))
            session.flush()
    return len(members)


def departures_to_confirm(session: Session, tree: Tree) -> dict[str, list[Member]]:
    """Return the members whose due departure waits for a chair, earliest first, by chair's unit."""
    query = select(Member).where(_is_due(), HOLDS_OFFICE)
    waiting: dict[str, list[Member]] = {}
    for member in session.scalars(query.order_by(Member.leaves_on, Member.id)).all():
        waiting.setdefault(_deciding_unit(session, tree, member), []).append(member)
    return waiting


def _deciding_unit(session: Session, tree: Tree, member: Member) -> str:
    """Return the unit of the member's highest role, because a lower chair may not decide."""
    held = select(HeldRole.unit).where(HeldRole.member_id == member.id, IS_OPEN_ROLE)
    return min(session.scalars(held), key=lambda unit: len(tree.path(unit)), default=member.unit)
