"""The party's obligation to offer a member training, and the member data that determines it.

After each change, `Obligation.recompute` derives the unit, dates and status from a `MemberState`.
The status begins as `open`, and a job makes it `overdue` after the deadline. An offer makes it
`met` or `met_late`, and it is `cancelled` if its reason ends before any offer.

Most obligations belong to one membership, so a member who rejoins gets new ones. Leader education
(`LEADERS`) instead follows the member's elected offices, and a member has only one such obligation.
"""

from collections.abc import Iterable, Mapping
from datetime import date
from uuid import UUID

from sqlalchemy import Computed, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.validation.schema import from_attributes
from services.training.known_members import NOT_ENDED
from services.training.obligations.deadlines import LEADERS
from services.training.obligations.elected_offices import OfficeSummary
from services.training.obligations.events import (
    ObligationCancelled,
    ObligationEvent,
    ObligationMet,
    ObligationMoved,
    ObligationOverdue,
    ObligationReopened,
)
from services.training.obligations.member_state import MemberState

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
    # The unit that owes the offer now. `_follow_transfers` has an example of the three units.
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

        Returns the class of the event to publish, or None if subscribers need none. The caller
        saves RECOMPUTED_COLUMNS, raises `version` and publishes the event.
        """
        status_before = self.status
        progress_before = self._progress
        placement_before = self._placement
        deadline_before = self.due_on

        if self.kind == LEADERS:
            self._follow_office(member.office)
        else:
            self._follow_transfers(member)
        self.offered_on = self._first_offer(member)
        self.completed_on = self._first_completion(member)
        self.status = self._status_for(member, has_new_deadline=self.due_on != deadline_before)

        if self.status != status_before:
            return EVENT_OF_STATUS[self.status]
        if self.status == "cancelled":
            return None
        if self._progress != progress_before:
            # For example, `obligation_met` is published again when the course is completed.
            return EVENT_OF_STATUS[self.status]
        if self._placement != placement_before:
            return ObligationMoved
        return None

    def has_ended(self, member: MemberState) -> bool:
        """Whether the membership or elected office that caused the obligation has ended."""
        if self._is_void(member):
            return True
        if self.kind == LEADERS:
            return member.office is None or not member.office.current
        return self._membership_end(member) != NOT_ENDED

    def event(self, event_cls: type[ObligationEvent]) -> ObligationEvent:
        """Build an event from the obligation's current values."""
        unit = self.counted_in or self.unit
        return from_attributes(event_cls, self, obligation_id=self.id, unit=unit)

    @property
    def _progress(self) -> tuple[date | None, date | None]:
        return self.offered_on, self.completed_on

    @property
    def _placement(self) -> tuple[str, str | None, date, date | None]:
        """The values that decide in which unit and period the obligation counts."""
        return self.unit, self.counted_in, self.opened_on, self.due_on

    def _follow_office(self, office: OfficeSummary | None) -> None:
        if office is None:
            self.due_on = None
            return
        self.unit = office.unit
        self.opened_on = office.since
        self.due_on = office.due_on

    def _follow_transfers(self, member: MemberState) -> None:
        """Set `unit` and `counted_in` from the transfers during the membership.

        For example, Anna joins Malmö in January 2026, and her offer is due in July. She moves to
        Lund in May 2026, and to Ystad in 2027. Then `opened_in` is Malmö, `counted_in` is Lund,
        where she ended the deadline's year, and `unit` is Ystad.
        """
        self.unit = self.opened_in
        self.counted_in = None
        for transfer in member.transfers_during(self.opened_on, self.previous_left_on):
            is_after_deadline_year = (
                self.due_on is not None and transfer.moved_on.year > self.due_on.year
            )
            if is_after_deadline_year and self.counted_in is None:
                self.counted_in = self.unit  # Later transfers leave `counted_in` as it is.
            self.unit = transfer.to_unit

    def _status_for(self, member: MemberState, *, has_new_deadline: bool) -> str:
        if self.offered_on is not None:
            return "met" if self.on_time else "met_late"
        if self.has_ended(member):
            return "cancelled"
        if member.erased and self.status == "cancelled":
            # Nobody can make an offer to an erased member, so the obligation is not reopened.
            return "cancelled"
        # Only the job `mark_overdue` sets "overdue". A new deadline resets the status to "open", so
        # that the job decides again.
        if self.status == "overdue" and not has_new_deadline:
            return "overdue"
        return "open"

    def _first_offer(self, member: MemberState) -> date | None:
        """Return the day on which the member counts as offered this training, or None.

        The earlier of these two days counts:
        - The day of the first invitation that Samtal mailed.
        - The day of the offer that an officer recorded first, or else of the first completion.
          Recording another offer with an earlier date therefore cannot make a late offer punctual.

        For example, Samtal mails Anna an invitation on 1 August, after her deadline. An officer
        then records that he offered her the course on 5 March. She counts as offered on 5 March.
        Recording another offer for 1 March changes nothing.
        """
        offers = [offer for offer in member.offers if offer.kind == self.kind]
        mailed_days = self._during_membership(
            member, [offer.offered_on for offer in offers if offer.is_mailed]
        )
        recorded_days = self._during_membership(
            member, [offer.offered_on for offer in offers if not offer.is_mailed]
        )
        first_day = recorded_days[0] if recorded_days else self._first_completion(member)
        if first_day is None:
            return min(mailed_days, default=None)
        return min([first_day, *mailed_days])

    def _first_completion(self, member: MemberState) -> date | None:
        days = self._during_membership(member, member.completion_days(self.kind))
        return min(days, default=None)

    def _during_membership(self, member: MemberState, days: Iterable[date]) -> list[date]:
        """Return those of the days that lie between `opened_on` and the end of the membership."""
        if self._is_void(member):
            return []
        end = self._membership_end(member)
        return [day for day in days if self.opened_on <= day <= end]

    def _is_void(self, member: MemberState) -> bool:
        """Return whether the member is a merged duplicate, or the membership was corrected away.

        A correction raises the member's revision, and that of the obligations which still apply.
        Leader education is void if its office was voided, or went back with an undone merge.
        """
        if self.kind == LEADERS and member.office is None and not member.erased:
            return True
        is_superseded = self.kind != LEADERS and self.revision < member.revision
        return member.merged or is_superseded

    def _membership_end(self, member: MemberState) -> date:
        if self.kind == LEADERS:
            return NOT_ENDED
        return member.membership_end(self.opened_on, self.previous_left_on)


RECOMPUTED_COLUMNS = (
    "unit", "counted_in", "opened_on", "due_on", "offered_on", "completed_on", "status",
)  # fmt: skip
"""The columns that `Obligation.recompute` can change, and that its caller must save."""

LOCK_ORDER = (Obligation.member_id, Obligation.id)
"""The order in which transactions lock several obligations, so that they cannot deadlock."""
