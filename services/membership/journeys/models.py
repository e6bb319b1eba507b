from datetime import date
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

STEPS = {"digital_introduction": "introduction", "member_education": "education"}
"""Maps each kind of training to its step in a new member's onboarding."""


class Obligation(NamedTuple):
    """Training that the party must offer a member, as reported by the training service."""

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
    """The latest record, per member and kind, of training that the party must offer."""

    __tablename__ = "journey_owed"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40), primary_key=True)
    obligation_id: Mapped[UUID]
    opened_on: Mapped[date]
    version: Mapped[int]
    due_on: Mapped[date | None]
    offered_on: Mapped[date | None]


class CompletedTraining(Base):
    """The number of course completions per member, course kind and day.

    Attendance at activities has the kind "activity". Voided completions are subtracted.
    """

    __tablename__ = "journey_completion"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40), primary_key=True)
    completed_on: Mapped[date] = mapped_column(primary_key=True)
    count: Mapped[int]


COMPLETION_COLUMNS = {
    "digital_introduction": Journey.introduction_completed_on,
    "member_education": Journey.education_completed_on,
    "activity": Journey.first_activity_on,
}
