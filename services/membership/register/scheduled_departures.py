"""Schedules departures for a later day, and ends those memberships when the day comes.

A member who holds a role on that day stays until a chair ends the membership or the role, so that
a unit never loses an officer unnoticed.
"""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.job_records import take_batch
from infra.domain.programme.vocabulary import TASK_ROLES
from infra.domain.tree import ROOT, Tree
from infra.errors import Conflict, invalid
from infra.validation.fields import Word
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import Revised
from services.membership.register.memberships import DepartureRequest, end_membership
from services.membership.roles.holders import check_may_change
from services.membership.roles.models import HeldRole
from services.membership.roles.report_recipients import HarassmentContacts, receives_reports

MAX_MONTHS_AHEAD = 24
BATCH_SIZE = 100

IS_OPEN_ROLE = HeldRole.ended_on.is_(None) & HeldRole.role.not_in(TASK_ROLES)
HOLDS_ROLE = Member.id.in_(select(HeldRole.member_id).where(IS_OPEN_ROLE))
HOLDS_OFFICE = HOLDS_ROLE | exists().where(
    (HarassmentContacts.first == Member.id) | (HarassmentContacts.second == Member.id)
)
"""SQL condition: the member has a role other than a task, or receives new harassment reports."""

NEEDS_CHAIR_TO_END = HOLDS_ROLE | receives_reports(Member.id)
"""SQL condition: the membership is left out when lapsed memberships are ended in bulk.

This includes replaced recipients of harassment reports. They still read their earlier reports, and
a branch's officer, whom a report may concern, must not be able to take that access away.
"""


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
    if reason == "death":
        raise invalid("reason", "A death cannot be scheduled. Use another reason, or a past day.")


def schedule_departure(session: Session, member: Member, left_on: date, reason: str) -> None:
    """Schedule a member's departure, in place of any earlier schedule. Lock the member first."""
    _check_may_schedule(session, member)
    check_schedule(left_on, reason)
    member.leaves_on, member.leaving_reason = left_on, reason


def cancel_departure(session: Session, member: Member) -> None:
    """Cancel a member's scheduled departure, if they have one. Lock the member first."""
    _check_may_schedule(session, member)
    member.leaves_on = member.leaving_reason = None


def _check_may_schedule(session: Session, member: Member) -> None:
    if member.status != "member":
        raise Conflict("not_current_member", "The membership has already ended.")
    check_may_change(session, member)


def _is_due() -> ColumnElement[bool]:
    return (Member.leaves_on <= clock.today()) & Member.is_current()


def end_due_memberships(session: Session) -> int:
    """End up to BATCH_SIZE memberships whose scheduled day has come, and return how many.

    Each departure is dated to its scheduled day, however late the job runs.
    """
    query = select(Member).where(_is_due(), ~HOLDS_OFFICE).order_by(Member.id).limit(BATCH_SIZE)
    locked = take_batch(session, query.with_for_update(skip_locked=True, of=Member), Member.id)
    # Ask again, because an appointment may have been committed just before the lock was taken.
    members = session.scalars(query.where(Member.id.in_([each.id for each in locked]))).all()
    for member in members:
        # A membership cannot end before a transfer that was recorded while the departure waited.
        left_on = max(filter(None, (member.leaves_on, member.moved_on, member.joined_on)))
        reason = member.leaving_reason or "own_request"
        end_membership(session, member, DepartureRequest(left_on=left_on, reason=reason))
    return len(members)


def departures_to_confirm(session: Session, tree: Tree) -> dict[str, list[Member]]:
    """Return the members whose due departure waits for a chair, earliest first, by chair's unit.

    That is the unit of the member's highest role, because a lower chair may not decide.
    """
    query = select(Member, receives_reports(Member.id)).where(_is_due(), HOLDS_OFFICE)
    waiting: dict[str, list[Member]] = {}
    for member, is_recipient in session.execute(query.order_by(Member.leaves_on, Member.id)).all():
        held = select(HeldRole.unit).where(HeldRole.member_id == member.id, IS_OPEN_ROLE)
        units = [ROOT] if is_recipient else session.scalars(held)
        highest = min(units, key=lambda unit: len(tree.path(unit)), default=member.unit)
        waiting.setdefault(highest, []).append(member)
    return waiting
