from datetime import datetime
from uuid import UUID

from sqlalchemy import (
    ForeignKey,
    String,
)
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from services.campaign.areas.models import Area

RETURN_LATER = "return_later"
OUTCOMES = ("no_answer", "declined", RETURN_LATER, "conversation")


class Household(Base):
    """A door of an area. `ordinal` is its place in walking order, from 1 without gaps.

    `outcome` and `visited_at` are of the last visit, in `round`; before the first, `round` is 0.
    """

    __tablename__ = "household"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    reference: Mapped[str] = mapped_column(String(64))
    ordinal: Mapped[int]
    round: Mapped[int]
    outcome: Mapped[str | None] = mapped_column(String(20))
    visited_at: Mapped[datetime | None] = mapped_column(Instant)
