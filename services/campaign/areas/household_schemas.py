from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import (
    Count,
    QueryCount,
    UnitCode,
    Word,
)
from services.campaign.areas.models import OUTCOMES

MAX_LISTED_HOUSEHOLDS = 1000
MAX_REFERENCE_LENGTH = 64


@dataclass(frozen=True, kw_only=True)
class DoorsQuery:
    limit: Annotated[int, QueryCount(1, MAX_LISTED_HOUSEHOLDS)] = 100


@dataclass(frozen=True, kw_only=True)
class DoorResponse:
    """A household and its latest visit. `round` is 0 if it has never been visited."""

    household: str
    round: int
    outcome: Annotated[str | None, Word(*OUTCOMES)]
    visited_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class DoorsResponse:
    """The next households to visit. `truncated` is true if more than `limit` remain."""

    area_id: UUID
    round: Annotated[int, Count(1)]
    doors: list[DoorResponse]
    truncated: bool


@dataclass(frozen=True, kw_only=True)
class RoundResponse:
    """The progress of one door-knocking round.

    `share` is the fraction of households visited, from 0 to 1.
    """

    round: Annotated[int, Count(1)]
    doors: int
    reached: int
    conversations: int
    share: float


@dataclass(frozen=True, kw_only=True)
class UnitProgressResponse:
    """`free`, `assigned` and `done` count the areas by status.

    `doors_left` is the sum over each area's current round.
    """

    unit: UnitCode
    areas: int
    free: int
    assigned: int
    done: int
    households: int
    doors_left: int
    rounds: list[RoundResponse]
