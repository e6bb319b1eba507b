"""The party's obligation to offer a member training, and the member data that determines it."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import date
from uuid import UUID

from sqlalchemy import Computed, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.database.queries import among_condition
from infra.validation.schema import from_attributes
from services.training.courses.models import Course
from services.training.known_members import Member, load_members
from services.training.obligations.deadlines import LEADERS
from services.training.obligations.elected_offices import OfficeSummary, elected_offices
from services.training.obligations.events import (
    ObligationCancelled,
    ObligationEvent,
    ObligationMet,
    ObligationMoved,
    ObligationOverdue,
    ObligationReopened,
)
from services.training.obligations.records import Completion, Offer


@dataclass(kw_only=True)
class MemberState(Member):
    """Everything that training's rules need to know about one member.

    A write loads it once, after locking the member's obligations, and adds what it records.
    `offers` are in the order recorded, and `completions` gives each completion's kind of course.
    Withdrawn offers and voided completions are left out.
    """

    office: OfficeSummary | None
    offers: list[Offer] = field(default_factory=list)
    completions: dict[Completion, str] = field(default_factory=dict)

    @property
    def completed_courses(self) -> set[UUID]:
        return {completion.course_id for completion in self.completions}

    def completion_days(self, kind: str) -> list[date]:
        return sorted(
            completion.completed_on for completion, its in self.completions.items() if its == kind
        )

    def completion_in(self, course_id: UUID, year: int) -> Completion | None:
        of_course = (
            completion for completion in self.completions if completion.course_id == course_id
        )
        return next(
            (completion for completion in of_course if completion.completed_on.year == year), None
        )


MemberStates = Mapping[UUID, MemberState]


def member_states(session: Session, members: Collection[UUID]) -> MemberStates:
    if not members:
        return {}
    offices = elected_offices(session, members)
    states = {
        member_id: MemberState(**vars(member), office=offices.get(member_id))
        for member_id, member in load_members(session, members).items()
    }
    offers = (
        select(Offer.member_id, Offer)
        .where(among_condition(session, Offer.member_id, members), Offer.withdrawn_at.is_(None))
        .order_by(Offer.recorded_at, Offer.id)
    )
    for member_id, offer in session.execute(offers):
        states[member_id].offers.append(offer)
    completions = (
        select(Completion.member_id, Completion, Course.kind)
        .join(Course, Course.id == Completion.course_id)
        .where(
            among_condition(session, Completion.member_id, members), Completion.voided_at.is_(None)
        )
    )
    for member_id, completion, kind in session.execute(completions):
        states[member_id].completions[completion] = kind
    return states


def member_state(session: Session, member_id: UUID) -> MemberState:
    return member_states(session, [member_id])[member_id]


OPEN_STATUSES = ("open", "overdue")
EVENT_OF_STATUS: Mapping[str, type[ObligationEvent]] = {
    "open": ObligationReopened,
    "met": ObligationMet,
    "met_late": ObligationMet,
    "overdue": ObligationOverdue,
    "cancelled": ObligationCancelled,
}


class Obligation(Base):
    """The party's obligation to offer a member one kind of training.

    An obligation is created when a member joins, or first takes up an elected office.

    `opened_in` is the unit that the member joined. `version` increases with every change to the
    obligation. `revision` is copied from the `member_joined` event. `previous_left_on` is the day
    the member's previous membership ended, if there was one. `completed_on` is the day the member
    first completed a course of this kind.
    """

    __tablename__ = "obligation"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    counted_in: Mapped[str | None] = mapped_column(String(64))
    """The member's unit in the year that the training offer was due, if they moved in a later year.

    Events name this unit, so that a transfer or a merge does not change an earlier year's counts.
    """
    opened_in: Mapped[str] = mapped_column(String(64))
    kind: Mapped[str] = mapped_column(String(40))
    opened_on: Mapped[date]
    previous_left_on: Mapped[date | None]
    due_on: Mapped[date | None]
    offered_on: Mapped[date | None]
    completed_on: Mapped[date | None]
    status: Mapped[str] = mapped_column(String(20))
    version: Mapped[int]
    revision: Mapped[int] = mapped_column(server_default="0")
    # Sort obligations without a deadline last. A placeholder date is needed because a cursor cannot
    # compare with null.
    due_order: Mapped[date] = mapped_column(
        Computed("coalesce(due_on, '9999-12-31')", persisted=True)
    )

    @property
    def on_time(self) -> bool | None:
        """Whether the training was offered by the deadline, or None if not yet offered."""
        if self.offered_on is None:
            return None
        return self.due_on is None or self.offered_on <= self.due_on

    def recompute(self, member: MemberState) -> type[ObligationEvent] | None:
        """Update the obligation from the member's current state.

        Returns the event class to publish, for which the caller raises `version`, or None. The
        result does not depend on the order in which the member's events arrived.
        """
        days_before = (self.offered_on, self.completed_on)
        place_before = (self.unit, self.counted_in, self.opened_on)
        deadline_before = self.due_on
        self._update_place(member)
        if self.kind == LEADERS:
            self.due_on = member.office.due_on if member.office else None
        has_new_deadline = self.due_on != deadline_before
        self.offered_on = self._first_offer(member)
        self.completed_on = min(self._days(member, member.completion_days(self.kind)), default=None)
        status = self._status_for(member)
        if status == "overdue" and has_new_deadline:
            # The job `mark_overdue` marks it again, once the new deadline has passed.
            status = "open"
        if status != self.status:
            return self._change_status(status)
        if status == "cancelled":
            return None
        if (self.offered_on, self.completed_on) != days_before:
            return self._change_status(status)
        if has_new_deadline or (self.unit, self.counted_in, self.opened_on) != place_before:
            return ObligationMoved
        return None

    def has_ended(self, member: MemberState) -> bool:
        """Whether the membership or elected office that caused the obligation has ended."""
        if self._is_void(member):
            return True
        if self.kind == LEADERS:
            return member.office is None or not member.office.current
        return self._membership_end(member) != date.max

    def event(self, event_cls: type[ObligationEvent]) -> ObligationEvent:
        """Build an event from the obligation's current values."""
        unit = self.counted_in or self.unit
        return from_attributes(event_cls, self, obligation_id=self.id, unit=unit)

    def _change_status(self, status: str) -> type[ObligationEvent]:
        self.status = status
        return EVENT_OF_STATUS[status]

    def _status_for(self, member: MemberState) -> str:
        if self.offered_on is not None:
            return "met" if self.on_time else "met_late"
        if self.has_ended(member) or (member.erased and self.status == "cancelled"):
            return "cancelled"
        return self.status if self.status in OPEN_STATUSES else "open"

    def _first_offer(self, member: MemberState) -> date | None:
        """Return the date on which the member was first offered this training, or None.

        This is the date of the first recorded offer, or else of the first completed course. A
        mailed invitation is used only if it is earlier, so that a mass mailing cannot make an offer
        look late.
        """
        offers = [offer for offer in member.offers if offer.kind == self.kind]
        mailed = self._days(
            member, (offer.offered_on for offer in offers if not offer.obligation_id)
        )
        recorded = self._days(member, (offer.offered_on for offer in offers if offer.obligation_id))
        recorded += self._days(member, member.completion_days(self.kind))
        return min(recorded[:1] + mailed, default=None)

    def _days(self, member: MemberState, days: Iterable[date]) -> list[date]:
        """Return the days that fall in the membership."""
        if self._is_void(member):
            return []
        end = self._membership_end(member)
        return [day for day in days if self.opened_on <= day <= end]

    def _is_void(self, member: MemberState) -> bool:
        """Return whether the membership was voided as a mistake or merged as a duplicate."""
        return member.merged or (self.kind != LEADERS and self.revision < member.revision)

    def _membership_end(self, member: MemberState) -> date:
        if self.kind == LEADERS:
            return date.max
        return member.membership_end(self.opened_on, self.previous_left_on)

    def _update_place(self, member: MemberState) -> None:
        if self.kind == LEADERS:
            if member.office is not None:
                self.unit = member.office.unit
                self.opened_on = member.office.since
            return
        self.unit = self.opened_in
        self.counted_in = None
        end = self._membership_end(member)
        for transfer in member.transfers:
            if self.opened_on <= transfer.moved_on <= end:
                if self.due_on and self.due_on.year < transfer.moved_on.year:
                    self.counted_in = self.counted_in or self.unit
                self.unit = transfer.to_unit


LOCK_ORDER = (Obligation.member_id, Obligation.id)
"""The order in which transactions lock several obligations, so that they cannot deadlock."""
