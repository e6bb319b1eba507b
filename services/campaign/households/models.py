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
    """A household in an area.

    `ordinal` is its position in the walking order, starting at 1 with no gaps. `round`, `outcome`
    and `visited_at` describe the latest visit. `round` is 0 until the first visit.
    """

    __tablename__ = "household"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id))
    reference: Mapped[str] = mapped_column(String(64))
    ordinal: Mapped[int]
    round: Mapped[int]
    outcome: Mapped[str | None] = mapped_column(String(20))
    visited_at: Mapped[datetime | None] = mapped_column(Instant)
