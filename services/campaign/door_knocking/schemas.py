from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.core.ids import new_id
from infra.localisation import clock
from infra.validation.fields import IsoDate, UnitCode
from infra.validation.schema import UNSET
from services.campaign.conversations.schemas import VoidReason
from services.campaign.fields import (
    FIRST_DAY,
    ImpersonalText,
)

MAX_PHONES = 5000
"""How many phones one request can name."""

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
class DeviceVoidRequest(VoidReason):
    """A request to void (cancel) one row of `GET /door-results`, with that response's values.

    The row has what the phone `logged_by` has reported for the day `on`, in a unit and the units
    below it. With `as_of`, the reports that arrived after that instant stay.
    """

    unit: UnitCode
    logged_by: PhoneSubject
    on: Annotated[date, IsoDate(FIRST_DAY)]
    as_of: datetime | None = None
    canvass_started_at: datetime | None = UNSET
    """The row's value, even if it is null. Without the field, all the phone's rows are voided."""

    def __post_init__(self) -> None:
        if self.on > clock.today():
            raise ValidationError("The day is in the future. Use today or an earlier day.", "on")


@dataclass(frozen=True, kw_only=True)
class DeviceVoidResponse:
    """How many conversations the request has voided. A repeated request gets the same number.

    Without `as_of`, it includes those that were voided earlier for the same reason.
    """

    conversations: int
