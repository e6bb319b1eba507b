from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import Code, Count, Id, Moment, NewId, Word
from services.campaign.area_assignments.events import END_REASONS, MODES
from services.campaign.area_assignments.models import RELEASE_REASONS
from services.campaign.fields import ImpersonalText


@dataclass(frozen=True, kw_only=True)
class AreaAssignmentRequest:
    """`assigned_at` defaults to now and can be backdated by up to seven days.

    `mode` defaults to the area's mode.
    """

    id: Annotated[UUID, NewId()]
    assignee: Annotated[str, ImpersonalText(high=64, required=True)]
    until: Annotated[datetime, Moment(required=True)]
    mode: Annotated[str | None, Word(*MODES, load_default=None)]
    assigned_at: Annotated[datetime | None, Moment(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class HandOutRequest(AreaAssignmentRequest):
    """A request for the next free area, either of a unit or of an activity."""

    unit: Annotated[str | None, Code(load_default=None)]
    activity_id: Annotated[UUID | None, Id(load_default=None)]

    def __post_init__(self) -> None:
        if (self.unit is None) == (self.activity_id is None):
            raise ValidationError("Name a unit or an activity.", "unit")


@dataclass(frozen=True, kw_only=True)
class AreaAssignmentResponse(AreaAssignmentRequest):
    area_id: Annotated[UUID, Id()]
    activity_id: Annotated[UUID | None, Id(allow_none=True)]
    campaign_id: Annotated[UUID | None, Id(allow_none=True)]
    unit: Annotated[str, Code()]
    round: Annotated[int, Count(1)]
    assigned_at: Annotated[datetime, Moment()]
    ended_at: Annotated[datetime | None, Moment(allow_none=True)]
    end_reason: Annotated[str | None, Word(*END_REASONS, allow_none=True)]
    release_reason: Annotated[str | None, Word(*RELEASE_REASONS, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class ReleaseRequest:
    """Without `assignment_id`, the area's latest assignment is released."""

    assignment_id: Annotated[UUID | None, Id(load_default=None)]
    reason: Annotated[str | None, Word(*RELEASE_REASONS, load_default=None)]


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
