from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.validation.fields import UnitCode, Word
from services.campaign.activities.models import STATUSES

MAX_UNITS = 400


@dataclass(frozen=True, kw_only=True)
class ConferenceRequest:
    units: Annotated[list[UnitCode], Length(1, MAX_UNITS)]


@dataclass(frozen=True, kw_only=True)
class ConferenceAttendanceResponse(ConferenceRequest):
    activity_id: UUID
    held_on: date


@dataclass(frozen=True, kw_only=True)
class ConferenceResponse:
    """A year's conference, with the units that were present and absent.

    `wheels` lists the ids of the yearly plans that refer to the conference.
    """

    year: int
    activity_id: UUID
    held_on: date
    status: Annotated[str, Word(*STATUSES)]
    present: list[UnitCode]
    absent: list[UnitCode]
    wheels: list[UUID]
