from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Day, Id, Items, Word
from services.campaign.activities.models import STATUSES

MAX_UNITS = 400


@dataclass(frozen=True, kw_only=True)
class ConferenceRequest:
    units: Annotated[list[str], Items(Code(), MAX_UNITS, 1, required=True)]


@dataclass(frozen=True, kw_only=True)
class ConferenceAttendanceResponse(ConferenceRequest):
    activity_id: Annotated[UUID, Id()]
    held_on: Annotated[date, Day()]


@dataclass(frozen=True, kw_only=True)
class ConferenceResponse:
    """A year's conference, with the units that were present and absent.

    `wheels` lists the ids of the yearly plans that refer to the conference.
    """

    year: Annotated[int, Count()]
    activity_id: Annotated[UUID, Id()]
    held_on: Annotated[date, Day()]
    status: Annotated[str, Word(*STATUSES)]
    present: Annotated[list[str], fields.List(Code())]
    absent: Annotated[list[str], fields.List(Code())]
    wheels: Annotated[list[UUID], fields.List(Id())]
