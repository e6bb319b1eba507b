from datetime import date, datetime
from uuid import UUID

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable
from services.campaign.areas.models import Area, AreaAssignment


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
