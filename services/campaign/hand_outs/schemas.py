from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, fields

from infra.validation.fields import (
    Code,
    Count,
    Id,
    Moment,
    Text,
    Word,
)
from infra.validation.schema import ListOf, nested
from services.campaign.areas.events import MODES
from services.campaign.areas.household_schemas import DoorResponse
from services.campaign.areas.schemas import AreaAssignmentRequest, Entrance, Entrances
from services.campaign.fields import ImpersonalText


@dataclass(frozen=True, kw_only=True)
class HandOutRequest(AreaAssignmentRequest):
    """A request for the next free area, either of a unit or of an activity."""

    unit: Annotated[str | None, Code(load_default=None)]
    activity_id: Annotated[UUID | None, Id(load_default=None)]

    def __post_init__(self) -> None:
        if (self.unit is None) == (self.activity_id is None):
            raise ValidationError("Name a unit or an activity.", "unit")


@dataclass(frozen=True, kw_only=True)
class TakeBackRequest:
    """Selects the areas to take back from an assignee, in a unit and all units below it.

    With `done_since`, areas that the assignee released as done since that time are reopened, so
    they can be handed out again.
    """

    unit: Annotated[str, Code(required=True)]
    assignee: Annotated[str, ImpersonalText(high=64, required=True)]
    done_since: Annotated[datetime | None, Moment(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class TakeBackResponse:
    """`released` counts the released areas.

    `reopened` counts the areas that are no longer marked as done.
    """

    released: Annotated[int, Count()]
    reopened: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class HeldCampaign:
    """The campaign of an assigned area. `text` is shown to the door-knocking volunteers."""

    id: Annotated[UUID, Id()]
    name: Annotated[str, Text()]
    text: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class HeldAreaResponse:
    """An area that is currently assigned to a volunteer. The assignment expires at `until`.

    `doors` lists the next doors to visit. `topics` lists the topics allowed in a conversation
    report.
    """

    area_id: Annotated[UUID, Id()]
    assignment_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    mode: Annotated[str, Word(*MODES)]
    until: Annotated[datetime, Moment()]
    round: Annotated[int, Count(1)]
    households: Annotated[int, Count(1)]
    entrances: Annotated[list[Entrance], Entrances()]
    doors: Annotated[list[DoorResponse], ListOf(DoorResponse)]
    campaign: Annotated[HeldCampaign | None, nested(HeldCampaign, allow_none=True)]
    topics: Annotated[list[str], fields.List(Text())]


@dataclass(frozen=True, kw_only=True)
class HeldAreasQuery:
    """`assignee` defaults to the token's subject."""

    assignee: Annotated[str | None, ImpersonalText(high=64, load_default=None)]
