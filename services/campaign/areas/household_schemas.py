from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Flag, Id, Items, Moment, QueryCount, Text, Word
from infra.validation.schema import nested
from services.campaign.areas.models import OUTCOMES
from services.campaign.fields import ImpersonalText

MAX_HOUSEHOLDS = 1000
MAX_REFERENCE_LENGTH = 64


@dataclass(frozen=True, kw_only=True)
class HouseholdsRequest:
    """Opaque references to households, in walking order."""

    references: Annotated[
        list[str],
        Items(ImpersonalText(high=MAX_REFERENCE_LENGTH), MAX_HOUSEHOLDS, 1, required=True),
    ]


@dataclass(frozen=True, kw_only=True)
class HouseholdsResponse:
    """The state of an area's household list.

    `listed` is the number of households added to the list so far. `households` is the total number
    of households in the area.
    """

    area_id: Annotated[UUID, Id()]
    listed: Annotated[int, Count()]
    households: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class DoorsQuery:
    limit: Annotated[int, QueryCount(1, 500, load_default=100)]


@dataclass(frozen=True, kw_only=True)
class DoorResponse:
    """A household and its latest visit. `round` is 0 if it has never been visited."""

    household: Annotated[str, Text()]
    round: Annotated[int, Count()]
    outcome: Annotated[str | None, Word(*OUTCOMES, allow_none=True)]
    visited_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class DoorsResponse:
    """The next households to visit. `truncated` is true if more than `limit` remain."""

    area_id: Annotated[UUID, Id()]
    round: Annotated[int, Count(1)]
    doors: Annotated[list[DoorResponse], fields.List(nested(DoorResponse))]
    truncated: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class RoundResponse:
    """The progress of one door-knocking round.

    `share` is the fraction of households visited, from 0 to 1.
    """

    round: Annotated[int, Count(1)]
    doors: Annotated[int, Count()]
    reached: Annotated[int, Count()]
    conversations: Annotated[int, Count()]
    share: Annotated[float, fields.Float()]


@dataclass(frozen=True, kw_only=True)
class AreaProgressResponse:
    area_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    households: Annotated[int, Count()]
    round: Annotated[int, Count(1)]
    rounds: Annotated[list[RoundResponse], fields.List(nested(RoundResponse))]


@dataclass(frozen=True, kw_only=True)
class UnitProgressResponse:
    unit: Annotated[str, Code()]
    areas: Annotated[int, Count()]
    households: Annotated[int, Count()]
    rounds: Annotated[list[RoundResponse], fields.List(nested(RoundResponse))]
