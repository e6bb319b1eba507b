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
    """A request to release a volunteer's areas in a unit and all units below it.

    If `done_since` is set, areas that the volunteer marked as done after that time become available
    again.
    """

    unit: Annotated[str, Code(required=True)]
    assignee: Annotated[str, ImpersonalText(high=64, required=True)]
    done_since: Annotated[datetime | None, Moment(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class TakeBackResponse:
    """The result of taking back a volunteer's areas.

    `released` counts the released areas. `reopened` counts the areas that are no longer marked as
    done.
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
    """Selects the volunteer whose areas are listed. The default is the token's subject."""

    assignee: Annotated[str | None, ImpersonalText(high=64, load_default=None)]
