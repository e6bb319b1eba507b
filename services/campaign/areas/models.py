from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import JSON, Double, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable

REQUEST_FIELDS = ("unit", "name", "polygon", "households", "exclusive")
MAX_ROUNDS = 100


class Area(Replayable):
    """A door-knocking area of a unit, with its household count and current round.

    Rounds start at 1. `polygon` is GeoJSON, and `west`, `south`, `east` and `north` are its
    bounding box in degrees. If the area has no shape, `polygon` is empty and the bounding box lies
    outside Sweden.

    The `exclusive` areas of a unit cannot overlap each other. Visits count towards the campaign
    `campaign_id`. `mode` sets how volunteers report. `digest` is a hash of the create request, used
    to detect replays.
    """

    __tablename__ = "area"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    name: Mapped[str] = mapped_column(String(200))
    polygon: Mapped[dict[str, Any]] = mapped_column(JSON)
    west: Mapped[float] = mapped_column(Double)
    south: Mapped[float] = mapped_column(Double)
    east: Mapped[float] = mapped_column(Double)
    north: Mapped[float] = mapped_column(Double)
    households: Mapped[int]
    entrances: Mapped[list[dict[str, Any]]] = mapped_column(JSON)
    exclusive: Mapped[bool]
    round: Mapped[int]
    created_at: Mapped[datetime] = mapped_column(Instant)
    campaign_id: Mapped[UUID | None]
    mode: Mapped[str] = mapped_column(String(10), server_default="tally")
    digest: Mapped[bytes] = mapped_column(LargeBinary)
