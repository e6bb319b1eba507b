"""The tables that follow a new member's courses and first activity, and who counts as new.

Courses and attendance belong to other services, so event handlers copy them here:

- `OwedTraining` has the party's obligations, such as "offer Anna member education by 1 September".
- `CompletedTraining` counts each member's completed courses, and also attended activities, per day.
- `Journey` has one row per member, with the earliest dates in those two tables.
"""

from collections.abc import Collection
from datetime import date
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, String, and_, delete, extract, func, or_, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.localisation import clock
from services.membership.member_details.member import Member

STEPS = {"digital_introduction": "introduction", "member_education": "education"}
"""Maps each kind of training to its step in a new member's onboarding."""


ACTIVITY = "activity"
"""The `kind` under which `CompletedTraining` counts attendance at activities."""

NEW_MEMBER_MONTHS = 6
"""For how many months after joining every member counts as new."""

OWED_MONTHS = 12
"""For how many months after joining a member is listed as waiting for an offer of training."""


NO_DUE_DAY = date(9999, 12, 31)
"""Stands in for a missing deadline, so that it sorts last."""

SECONDS_PER_MONTH = 2_629_800
"""An average month. Both SQLite and PostgreSQL can compare dates as seconds."""


class Journey(Base):
    """A new member's progress since joining.

    `next_due_on` is the next deadline for offering the member training.
    """

    __tablename__ = "journey"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    next_due_on: Mapped[date | None]
    introduction_completed_on: Mapped[date | None]
    education_completed_on: Mapped[date | None]
    first_activity_on: Mapped[date | None]


class OwedTraining(Base):
    """Training that the party must offer a member. Only the latest of each kind is stored."""

    __tablename__ = "journey_owed"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40), primary_key=True)
    obligation_id: Mapped[UUID]
    opened_on: Mapped[date]
    version: Mapped[int]
    due_on: Mapped[date | None]
    offered_on: Mapped[date | None]


class Obligation(NamedTuple):
    """The values of an `OwedTraining` row, for comparing with an event before storing it."""

    member_id: UUID
    kind: str
    obligation_id: UUID
    opened_on: date
    version: int
    due_on: date | None
    offered_on: date | None

    def order(self) -> tuple[date, str, int]:
        """Return a sort key that is greater for newer obligations of the same kind."""
        return self.opened_on, str(self.obligation_id), self.version


class CompletedTraining(Base):
    """The number of course completions per member, course kind and day.

    Attendance at activities has the kind "activity". Voided completions are subtracted.
    `recorded_for` is the member whom the events named. A merge changes only `member_id`, so that
    undoing the merge can give the rows back.
    """

    __tablename__ = "journey_completion"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    recorded_for: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40), primary_key=True)
    completed_on: Mapped[date] = mapped_column(primary_key=True)
    count: Mapped[int]


COMPLETION_COLUMNS = {
    "digital_introduction": Journey.introduction_completed_on,
    "member_education": Journey.education_completed_on,
    ACTIVITY: Journey.first_activity_on,
}
"""Maps each `kind` in `CompletedTraining` to the journey's column for its first day."""


def new_member_condition() -> ColumnElement[bool]:
    """SQL condition: the member joined in the last six months, or still awaits a course offer.

    Nobody matches after OWED_MONTHS. The query must outer-join `Journey`.
    """
    since = clock.add_months(clock.today(), -NEW_MEMBER_MONTHS)
    owed_since = clock.add_months(clock.today(), -OWED_MONTHS)
    return and_(
        Member.joined_on >= owed_since,
        ~Member.has_code_name,
        or_(Member.joined_on >= since, Journey.next_due_on.is_not(None)),
    )


def unknown_past_condition() -> ColumnElement[bool]:
    """SQL condition: the member was imported long after joining, or their join date is unknown.

    An imported register does not say who was called, took a course or came to an activity.
    """
    imported_condition = Member.imported_on.is_not(None) | (Member.source == "import")
    # A member with the source `import` can lack `imported_on`. Then assume the latest day, today.
    entered_on = func.coalesce(Member.imported_on, clock.today())
    seconds_as_member = extract("epoch", entered_on) - extract("epoch", Member.joined_on)
    long_before_condition = seconds_as_member > NEW_MEMBER_MONTHS * SECONDS_PER_MONTH
    return (Member.joined_precision == "unknown") | (imported_condition & long_before_condition)


def owed_training(
    session: Session, members: Collection[UUID]
) -> dict[tuple[UUID, str], Obligation]:
    """Return the latest training obligations, keyed by (member id, kind of training)."""
    columns = [getattr(OwedTraining, name) for name in Obligation._fields]
    rows = session.execute(select(*columns).where(OwedTraining.member_id.in_(members)))
    return {(row.member_id, row.kind): Obligation(*row) for row in rows}


def erase_journey(session: Session, *member_ids: UUID) -> None:
    for model in (Journey, OwedTraining, CompletedTraining):
        session.execute(delete(model).where(model.member_id.in_(member_ids)))


def erase_owed_training(session: Session, member_id: UUID, opened_on: date) -> None:
    """Delete the duties to offer a member training that arose from joining on `opened_on`."""
    same_membership_condition = (OwedTraining.member_id == member_id) & (
        OwedTraining.opened_on == opened_on
    )
    session.execute(delete(OwedTraining).where(same_membership_condition))
