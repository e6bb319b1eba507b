from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import (
    Count,
    UnitCode,
    Word,
)
from services.campaign.areas.events import MODES
from services.campaign.areas.household_schemas import DoorResponse
from services.campaign.areas.schemas import AreaAssignmentRequest, Entrances
from services.campaign.fields import ImpersonalText


@dataclass(frozen=True, kw_only=True)
class HandOutRequest(AreaAssignmentRequest):
    """A request for the next free area, either of a unit or of an activity."""

    unit: UnitCode | None = None
    activity_id: UUID | None = None

    def __post_init__(self) -> None:
        if (self.unit is None) == (self.activity_id is None):
            raise ValidationError("Name a unit or an activity.", "unit")


@dataclass(frozen=True, kw_only=True)
class TakeBackRequest:
    """A request to release a volunteer's areas in a unit and all units below it.

    If `done_since` is set, areas that the volunteer marked as done after that time become available
    again.
    """

    unit: UnitCode
    assignee: Annotated[str, ImpersonalText(high=64)]
    done_since: datetime | None = None


@dataclass(frozen=True, kw_only=True)
class TakeBackResponse:
    """The result of taking back a volunteer's areas.

    `released` counts the released areas. `reopened` counts the areas that are no longer marked as
    done.
    """

    released: int
    reopened: int


@dataclass(frozen=True, kw_only=True)
class HeldCampaign:
    """The campaign of an assigned area. `text` is shown to the door-knocking volunteers."""

    id: UUID
    name: str
    text: str | None


@dataclass(frozen=True, kw_only=True)
class HeldAreaResponse:
    """An area that is currently assigned to a volunteer. The assignment expires at `until`.

    `doors` lists the next doors to visit. `topics` lists the topics allowed in a conversation
    report.
    """

    area_id: UUID
    assignment_id: UUID
    unit: UnitCode
    name: str
    mode: Annotated[str, Word(*MODES)]
    until: datetime
    round: Annotated[int, Count(1)]
    households: Annotated[int, Count(1)]
    entrances: Entrances = field(default_factory=list)
    doors: list[DoorResponse]
    campaign: HeldCampaign | None
    topics: list[str]


@dataclass(frozen=True, kw_only=True)
class HeldAreasQuery:
    """Selects the volunteer whose areas are listed. The default is the token's subject."""

    assignee: Annotated[str | None, ImpersonalText(high=64)] = None
