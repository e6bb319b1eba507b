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
    """A part of a unit's map, with its number of households and its current round (from 1).

    `polygon` is GeoJSON, and `west` to `north` are its bounding box in degrees. An area without one
    has an empty `polygon`, and a bounding box that overlaps nothing in Sweden. An `exclusive` area
    overlaps no other exclusive area of its unit. Its doors count in the campaign `campaign_id`.
    Its volunteers report as its `mode` says. `digest` identifies the request that created it.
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
