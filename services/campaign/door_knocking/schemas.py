from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.localisation import clock
from infra.validation.fields import IsoDate, UnitCode
from services.campaign.conversations.schemas import VoidRequest
from services.campaign.fields import (
    FIRST_DAY,
    ImpersonalText,
)

MAX_PHONES = 5000
"""How many phones one request can name."""
MAX_DAYS = 100

PhoneSubject = Annotated[str, ImpersonalText(max_length=64)]


@dataclass(frozen=True, kw_only=True)
class VisitRequest:
    """A visit to one door.

    The topics are never stored with a visit or a tally. They appear only in totals per area and
    day, from the next day onwards.
    """

    id: UUID = field(default_factory=new_id)
    area_id: UUID
    assignment_id: UUID | None = None
    door: str
    visited_at: datetime
    outcome: str
    topics: list[str] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class TallyRequest:
    """The number of doors with each outcome, for one area and day.

    `assignment_id` defaults to the area's last assignment on that day.
    """

    id: UUID = field(default_factory=new_id)
    assignment_id: UUID | None = None
    on: date
    no_answer: int
    declined: int
    return_later: int
    conversation: int
    topics: list[str] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class DeviceVoidRequest(VoidRequest):
    """A request to void (cancel) one phone's reports in a unit and the units below it.

    `logged_by` identifies the phone. A door-knocking report counts as the phone's if the area was
    assigned with that value as its `assignee`. `reported_on` lists the days on which the reports
    arrived.
    """

    unit: UnitCode
    logged_by: PhoneSubject
    reported_on: Annotated[list[Annotated[date, IsoDate(FIRST_DAY)]], Length(1, MAX_DAYS)]

    def __post_init__(self) -> None:
        if max(self.reported_on) > clock.today():
            raise ValidationError(
                "A day is in the future. Use today's date or an earlier one.", "reported_on"
            )


@dataclass(frozen=True, kw_only=True)
class DeviceVoidResponse:
    """How many of the conversations that the request covers are voided for its reason."""

    conversations: int
