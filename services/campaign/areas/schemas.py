"""The requests and responses of areas, their doors and their assignments."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError, fields
from marshmallow.validate import Length, Regexp

from infra.core.ids import new_id
from infra.domain.person_references import PersonReference
from infra.validation.fields import ChoiceField, NewId, QueryInt, StrictInt, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.campaign.areas.events import END_REASONS, MODES
from services.campaign.areas.models import MAX_ROUNDS, OUTCOMES, RELEASE_REASONS, STATUSES
from services.campaign.areas.polygons import MAX_POINTS
from services.campaign.fields import ImpersonalText

MAX_AREAS = 5000
"""How many areas one request can create, delete or move."""
MAX_LISTED_DOORS = 1000
MAX_REFERENCE_LENGTH = 64
MAX_DOOR_COUNT = 100_000
MAX_ENTRANCES = 100
MAX_FLOORS = 50
MAX_DOORS_PER_FLOOR = 50
NOTHING_TO_KNOCK = "Send `door_count`, `entrances` or a `polygon`."

DistrictCode = Annotated[
    str,
    Text(max_length=32),
    Regexp(r"^[A-Za-z0-9._-]+\Z", error="Use only letters, digits and . _ -"),
]


@dataclass(frozen=True, kw_only=True)
class DoorsQuery:
    limit: Annotated[int, QueryInt(1, MAX_LISTED_DOORS)] = 100


@dataclass(frozen=True, kw_only=True)
class DoorResponse:
    """A door and its latest visit. `round` is 0 if it has never been visited."""

    door: str
    round: int
    outcome: Annotated[str | None, ChoiceField(*OUTCOMES)]
    visited_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class DoorsResponse:
    """The next doors to visit. `truncated` is true if the request's `limit` cut the list short."""

    area_id: UUID
    round: Annotated[int, StrictInt(1)]
    doors: list[DoorResponse]
    truncated: bool


@dataclass(frozen=True, kw_only=True)
class RoundResponse:
    """The progress of one door-knocking round.

    `share` is the fraction of doors visited, from 0 to 1, or null if the total is unknown.
    """

    round: Annotated[int, StrictInt(1)]
    doors: int
    reached: int
    conversations: int
    share: float | None


@dataclass(frozen=True, kw_only=True)
class UnitProgressResponse:
    """The door-knocking progress of a unit. `free`, `assigned` and `done` count areas by status.

    `doors_left` is the number of doors not yet visited in the areas' current rounds, plus those to
    come back to. `uncounted` is the number of areas whose doors nobody has counted, and which the
    door totals leave out.
    """

    unit: UnitCode
    areas: int
    free: int
    assigned: int
    done: int
    uncounted: int
    door_count: int
    doors_left: int
    share: float | None
    """The fraction of the counted doors that are knocked on in the areas' current rounds."""
    rounds: list[RoundResponse]


class Rings(fields.Field[list[list[Any]]]):
    """A field for polygon rings (lists of points). `read_polygon` validates the points."""

    def __init__(self) -> None:
        about = f"Closed rings of [longitude, latitude], outer first. At most {MAX_POINTS} points."
        point = {"type": "array", "items": {"type": "number"}, "minItems": 2, "maxItems": 2}
        shape = {"type": "array", "items": {"type": "array", "items": point}, "description": about}
        super().__init__(metadata=shape)

    def _deserialize(
        self, value: Any, attr: str | None, data: Any, **kwargs: Any
    ) -> list[list[Any]]:
        if not isinstance(value, list) or not all(isinstance(ring, list) for ring in value):
            raise ValidationError("Not a list of rings.")
        return value


@dataclass(frozen=True, kw_only=True)
class GeoPolygon:
    type: Annotated[str, ChoiceField("Polygon")]
    coordinates: Annotated[list[list[Any]], Rings()]


@dataclass(frozen=True, kw_only=True)
class Entrance:
    """A building entrance.

    `floors` is the number of floors, and `doors` is the number of doors per floor. If the floors
    have different numbers of doors, list them in `doors_by_floor` instead, lowest floor first. If
    the doors are unknown, send only the `label`.
    """

    label: Annotated[str, ImpersonalText(max_length=100)]
    floors: Annotated[int | None, StrictInt(1, MAX_FLOORS)] = None
    doors: Annotated[int | None, StrictInt(1, MAX_DOORS_PER_FLOOR)] = None
    doors_by_floor: Annotated[
        list[Annotated[int, StrictInt(0, MAX_DOORS_PER_FLOOR)]] | None, Length(1, MAX_FLOORS)
    ] = None

    def __post_init__(self) -> None:
        if self.floors is None:
            if self.doors or self.doors_by_floor:
                raise ValidationError("Send the number of floors with the doors.", "floors")
            return
        if (self.doors is None) == (self.doors_by_floor is None):
            raise ValidationError("Send either this or `doors_by_floor`.", "doors")
        if len(self.floor_doors) != self.floors or not any(self.floor_doors):
            raise ValidationError("Send a number for each floor, not all 0.", "doors_by_floor")

    @property
    def floor_doors(self) -> list[int]:
        """The number of doors on each floor, in whichever form it was sent. Empty if unknown."""
        if self.doors_by_floor:
            return self.doors_by_floor
        if self.floors is None or self.doors is None:
            return []
        return [self.doors] * self.floors


Entrances = Annotated[list[Entrance], Length(max=MAX_ENTRANCES)]
"""A list of building entrances, from which the area's doors are created.

For example, door `2.3.1` is entrance 2, floor 3, door 1.
"""


@dataclass(frozen=True, kw_only=True)
class AreaRequest:
    """A door-knocking area to create. At least `door_count`, `entrances` or `polygon` is needed.

    `mode` sets whether volunteers report each door (`visits`) or only totals (`tally`). `district`
    is the code of the area's election district. If another area of the unit has the `name`, this
    one gets a number, as in `Centrum (2)`.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText()]
    polygon: GeoPolygon | None = None
    door_count: Annotated[int | None, StrictInt(1, MAX_DOOR_COUNT)] = None
    entrances: Entrances = field(default_factory=list)
    # Two areas of a unit cannot overlap on the map if both are exclusive.
    exclusive: bool = True
    campaign_id: UUID | None = None
    mode: Annotated[str, ChoiceField(*MODES)] = "tally"
    district: DistrictCode | None = None

    def __post_init__(self) -> None:
        if not (self.door_count or self.entrances or self.polygon):
            raise ValidationError(NOTHING_TO_KNOCK, "door_count")


@dataclass(frozen=True, kw_only=True)
class AreaChange:
    """Changes to a door-knocking area.

    A new campaign or `mode` (reporting each door, or only totals) applies from the next time the
    area is assigned. Entrance labels can be changed at any time. Floors and doors can be changed
    while the area is unassigned, which does not affect what was counted. During a round with
    visits, the entrances must keep their positions in the list.

    New `entrances` are refused if the stored ones are neither these nor `earlier_entrances`.
    A new `name` gets a number if another area of the unit has it.
    """

    name: Annotated[str, ImpersonalText()] = UNSET
    polygon: GeoPolygon | None = UNSET
    door_count: Annotated[int | None, StrictInt(1, MAX_DOOR_COUNT)] = UNSET
    entrances: Entrances = UNSET
    earlier_entrances: Entrances = UNSET
    campaign_id: UUID | None = UNSET
    mode: Annotated[str, ChoiceField(*MODES)] = UNSET

    def __post_init__(self) -> None:
        if self.entrances == [] and self.door_count is UNSET:
            raise ValidationError("Send at least one, or the number of doors.", "entrances")


@dataclass(frozen=True, kw_only=True)
class AreaMove:
    """Moves an area to a campaign, or with null to none.

    It is refused if the area's campaign is neither that one nor `earlier_campaign_id`.
    """

    area_id: UUID
    campaign_id: UUID | None
    earlier_campaign_id: UUID | None = UNSET


@dataclass(frozen=True, kw_only=True)
class CampaignAreasRequest:
    """Moves of areas that belong to a unit or to the units below it."""

    unit: UnitCode
    moves: Annotated[list[AreaMove], Length(max=MAX_AREAS)]
    is_undo: bool = False
    """Whether the areas return to where they were, which may be a campaign that has ended."""


@dataclass(frozen=True, kw_only=True)
class AreaAssignmentRequest:
    """A request to assign an area to a volunteer.

    `assigned_at` defaults to now and can be backdated by up to seven days. `mode` defaults to the
    area's mode.
    """

    id: NewId = field(default_factory=new_id)
    assignee: Annotated[str, PersonReference()]
    until: datetime
    mode: Annotated[str | None, ChoiceField(*MODES)] = None
    assigned_at: datetime | None = None


@dataclass(frozen=True, kw_only=True)
class AreaAssignmentResponse(AreaAssignmentRequest):
    area_id: UUID
    activity_id: UUID | None
    campaign_id: UUID | None
    unit: UnitCode
    round: Annotated[int, StrictInt(1)]
    assigned_at: datetime
    ended_at: datetime | None
    end_reason: Annotated[str | None, ChoiceField(*END_REASONS)]
    release_reason: Annotated[str | None, ChoiceField(*RELEASE_REASONS)]


@dataclass(frozen=True, kw_only=True)
class ReleaseRequest:
    """A request to end an area assignment early.

    `assignment_id` defaults to the area's latest assignment.
    """

    assignment_id: UUID | None = None
    reason: Annotated[str | None, ChoiceField(*RELEASE_REASONS)] = None


@dataclass(frozen=True, kw_only=True)
class AreaResponse(AreaRequest):
    """A door-knocking area, with its status and progress in the current round.

    Only a `free` area is handed out. A volunteer can mark an area as `done` even if doors remain.
    `door_count` and `doors_left` are null if nobody has counted the doors.
    """

    status: Annotated[str, ChoiceField(*STATUSES)]
    doors_left: int | None
    share: float | None
    """The fraction of the doors that are knocked on, or null if nobody has counted them."""
    conversations: int
    door_count: Annotated[int | None, StrictInt(1)]
    round: Annotated[int, StrictInt(1)]
    created_at: datetime
    assignment: AreaAssignmentResponse | None


@dataclass(frozen=True, kw_only=True)
class AreaWithRoundsResponse(AreaResponse):
    rounds: list[RoundResponse]


@dataclass(frozen=True, kw_only=True)
class AreasQuery(UnitPageQuery):
    status: Annotated[str | None, ChoiceField(*STATUSES)] = None
    district: DistrictCode | None = None
    campaign_id: UUID | None = None
    """Only the areas that are chosen for this campaign."""


@dataclass(frozen=True, kw_only=True)
class RoundRequest:
    round: Annotated[int, StrictInt(2, MAX_ROUNDS)]
