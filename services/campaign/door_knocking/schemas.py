from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, validate

from infra.core.ids import new_id
from infra.localisation import clock
from infra.validation.fields import ChoiceField, IsoDate, IsoDateTime, NewId, StrictInt, UnitCode
from services.campaign.areas.models import OUTCOMES
from services.campaign.areas.schemas import MAX_REFERENCE_LENGTH
from services.campaign.conversations.schemas import VoidRequest
from services.campaign.fields import (
    FIRST_DAY,
    FIRST_INSTANT,
    ImpersonalText,
    Topics,
)

# Timestamps close to `datetime.max` cannot be converted to UTC.
LAST_INSTANT = datetime(9000, 1, 1, tzinfo=UTC)

MAX_DOORS_PER_OUTCOME = 10_000


ReportTopics = Topics
"""The conversation topics in a door-knocking report.

Topics are never stored with the report. They appear only in totals per area and day, from the next
day onwards.
"""


@dataclass(frozen=True, kw_only=True)
class VisitFields:
    id: NewId = field(default_factory=new_id)
    area_id: UUID
    assignment_id: UUID | None = None
    door: Annotated[str, ImpersonalText(max_length=MAX_REFERENCE_LENGTH)]
    visited_at: Annotated[
        datetime,
        IsoDateTime(
            validate=validate.Range(FIRST_INSTANT, LAST_INSTANT, error="Not between 2015 and now.")
        ),
    ]
    outcome: Annotated[str, ChoiceField(*OUTCOMES)]


@dataclass(frozen=True, kw_only=True)
class VisitRequest(VisitFields):
    topics: ReportTopics = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class VisitResponse(VisitFields):
    round: Annotated[int, StrictInt(1)]
    voided_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class TallyFields:
    id: NewId = field(default_factory=new_id)
    assignment_id: UUID | None = None
    on: Annotated[date, IsoDate(FIRST_DAY)]
    no_answer: Annotated[int, StrictInt(0, MAX_DOORS_PER_OUTCOME)]
    declined: Annotated[int, StrictInt(0, MAX_DOORS_PER_OUTCOME)]
    return_later: Annotated[int, StrictInt(0, MAX_DOORS_PER_OUTCOME)]
    conversation: Annotated[int, StrictInt(0, MAX_DOORS_PER_OUTCOME)]


@dataclass(frozen=True, kw_only=True)
class TallyRequest(TallyFields):
    """The number of doors with each outcome, for one area and day.

    `assignment_id` defaults to the area's last assignment on that day.
    """

    topics: ReportTopics = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class TallyResponse(TallyFields):
    area_id: UUID
    assignment_id: UUID
    round: Annotated[int, StrictInt(1)]
    voided_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class LoggedTallyResponse(TallyResponse):
    """A tally (one area's door-knocking totals for a day) that has just been logged.

    `dropped_topics` lists the topics that were ignored because they are not on the party's or the
    campaign's topic list.
    """

    dropped_topics: list[str]


@dataclass(frozen=True, kw_only=True)
class DeviceVoidRequest(VoidRequest):
    """A request to void (cancel) one phone's reports in a unit and the units below it.

    `logged_by` identifies the phone. A door-knocking report counts as the phone's if the area was
    assigned with that value as its `assignee`.
    """

    unit: UnitCode
    logged_by: Annotated[str, ImpersonalText(max_length=64)]
    reported_on: Annotated[date, IsoDate(FIRST_DAY)]

    def __post_init__(self) -> None:
        if self.reported_on > clock.today():
            raise ValidationError(
                "The day is in the future. Use today's date or an earlier one.", "reported_on"
            )


@dataclass(frozen=True, kw_only=True)
class DeviceVoidResponse:
    """The number of voided reports of each kind.

    `visits` are reports of single doors, and `tallies` are an area's totals for a day.
    `conversations` excludes the conversation reports that were created from either of these.
    """

    visits: int
    tallies: int
    conversations: int
