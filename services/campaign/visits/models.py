from datetime import date, datetime
from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable
from services.campaign.areas.models import Area, AreaAssignment, Household


class Visit(Replayable):
    """A volunteer's visit to a household.

    `round` is copied from the area assignment that was active at the time.
    """

    __tablename__ = "visit"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    household_id: Mapped[UUID] = mapped_column(ForeignKey(Household.id))
    assignment_id: Mapped[UUID] = mapped_column(ForeignKey(AreaAssignment.id))
    round: Mapped[int]
    visited_at: Mapped[datetime] = mapped_column(Instant)
    outcome: Mapped[str] = mapped_column(String(20))
    logged_at: Mapped[datetime] = mapped_column(Instant)
    voided_at: Mapped[datetime | None] = mapped_column(Instant)


class Tally(Replayable):
    """The number of doors with each outcome, for one area and day."""

    __tablename__ = "tally"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    assignment_id: Mapped[UUID] = mapped_column(ForeignKey(AreaAssignment.id))
    round: Mapped[int]
    on: Mapped[date]
    no_answer: Mapped[int]
    declined: Mapped[int]
    return_later: Mapped[int]
    conversation: Mapped[int]
    logged_at: Mapped[datetime] = mapped_column(Instant)
    voided_at: Mapped[datetime | None] = mapped_column(Instant)
