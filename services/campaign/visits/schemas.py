from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, fields, validate

from infra import clock
from infra.validation.fields import Code, Count, Day, Id, Items, Moment, NewId, Text, Word
from services.campaign.areas.household_schemas import MAX_REFERENCE_LENGTH
from services.campaign.areas.models import OUTCOMES
from services.campaign.conversations.schemas import VoidRequest
from services.campaign.fields import FIRST_DAY, FIRST_INSTANT, MAX_TOPICS, ImpersonalText, TopicWord

# Timestamps close to `datetime.max` cannot be converted to UTC.
LAST_INSTANT = datetime(9000, 1, 1, tzinfo=UTC)

MAX_DOORS_PER_OUTCOME = 10_000


class ReportTopics(Items):
    """The conversation topics of a visit or a tally.

    Topics are never stored with the report. They appear only in totals per area and day, from the
    next day onwards.
    """

    def __init__(self) -> None:
        super().__init__(TopicWord(), MAX_TOPICS, load_default=list)


@dataclass(frozen=True, kw_only=True)
class VisitFields:
    id: Annotated[UUID, NewId()]
    area_id: Annotated[UUID, Id(required=True)]
    assignment_id: Annotated[UUID | None, Id(load_default=None)]
    household: Annotated[str, ImpersonalText(high=MAX_REFERENCE_LENGTH, required=True)]
    visited_at: Annotated[
        datetime,
        Moment(
            required=True,
            validate=validate.Range(FIRST_INSTANT, LAST_INSTANT, error="Not between 2015 and now."),
        ),
    ]
    outcome: Annotated[str, Word(*OUTCOMES, required=True)]


@dataclass(frozen=True, kw_only=True)
class VisitRequest(VisitFields):
    topics: Annotated[list[str], ReportTopics()]


@dataclass(frozen=True, kw_only=True)
class VisitResponse(VisitFields):
    round: Annotated[int, Count(1)]
    voided_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LoggedVisitResponse(VisitResponse):
    """The logged visit.

    `dropped_topics` lists the topics that were ignored because they are not on the party's or the
    campaign's topic list. If the visit had no conversation, all topics are dropped.
    """

    dropped_topics: Annotated[list[str], fields.List(Text())]


@dataclass(frozen=True, kw_only=True)
class TallyFields:
    id: Annotated[UUID, NewId()]
    assignment_id: Annotated[UUID | None, Id(load_default=None)]
    on: Annotated[date, Day(FIRST_DAY, required=True)]
    no_answer: Annotated[int, Count(0, MAX_DOORS_PER_OUTCOME, required=True)]
    declined: Annotated[int, Count(0, MAX_DOORS_PER_OUTCOME, required=True)]
    return_later: Annotated[int, Count(0, MAX_DOORS_PER_OUTCOME, required=True)]
    conversation: Annotated[int, Count(0, MAX_DOORS_PER_OUTCOME, required=True)]


@dataclass(frozen=True, kw_only=True)
class TallyRequest(TallyFields):
    """The number of doors with each outcome, for one area and day.

    `assignment_id` defaults to the area's last assignment on that day.
    """

    topics: Annotated[list[str], ReportTopics()]


@dataclass(frozen=True, kw_only=True)
class TallyResponse(TallyFields):
    area_id: Annotated[UUID, Id()]
    assignment_id: Annotated[UUID, Id()]
    round: Annotated[int, Count(1)]
    voided_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LoggedTallyResponse(TallyResponse):
    """The logged report.

    `dropped_topics` lists the topics that were ignored because they are not on the party's or the
    campaign's topic list.
    """

    dropped_topics: Annotated[list[str], fields.List(Text())]


@dataclass(frozen=True, kw_only=True)
class DeviceVoidRequest(VoidRequest):
    """A request to void one device's reports in a unit and the units below it.

    `logged_by` identifies the device. A visit or tally belongs to the device if the `assignee` of
    its area assignment equals `logged_by`.
    """

    unit: Annotated[str, Code(required=True)]
    logged_by: Annotated[str, ImpersonalText(high=64, required=True)]
    reported_on: Annotated[date, Day(FIRST_DAY, required=True)]

    def __post_init__(self) -> None:
        if self.reported_on > clock.today():
            raise ValidationError(
                "The day is in the future. Use today's date or an earlier one.", "reported_on"
            )


@dataclass(frozen=True, kw_only=True)
class DeviceVoidResponse:
    """The number of voided reports of each kind.

    `conversations` counts only the reports that did not come from a visit or a tally.
    """

    visits: Annotated[int, Count()]
    tallies: Annotated[int, Count()]
    conversations: Annotated[int, Count()]
