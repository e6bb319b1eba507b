from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.database.idempotent_create import Outcome
from infra.validation.batch_results import BatchResponse, Result
from infra.validation.fields import Code, Count, Day, Flag, Id, Items, Moment, NewId, Text, Word
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from infra.validation.schema import UNSET, ListOf, from_attributes
from services.campaign.conversations.events import ARENAS, MAX_COUNT, MAX_TOPICS
from services.campaign.conversations.models import VOID_REASONS, Conversation
from services.campaign.fields import FIRST_DAY, ImpersonalText, TopicWord


@dataclass(frozen=True, kw_only=True)
class ConversationFields:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    arena: Annotated[str, Word(*ARENAS, required=True)]
    held_on: Annotated[date, Day(FIRST_DAY, required=True)]
    count: Annotated[int, Count(1, MAX_COUNT, load_default=1)]
    campaign_id: Annotated[UUID | None, Id(load_default=None)]
    logged_by: Annotated[str | None, ImpersonalText(high=64, load_default=None)]
    workplace: Annotated[str | None, ImpersonalText(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ConversationRequest(ConversationFields):
    """`topics` are only counted, from the next day on. No report shows them."""

    topics: Annotated[list[str], Items(TopicWord(), MAX_TOPICS, load_default=list)]


@dataclass(frozen=True, kw_only=True)
class DoorConversations(ConversationRequest):
    """Conversations from a visit or a tally. Requests cannot set these fields."""

    area_id: UUID
    round: int
    door_report_id: UUID
    topic_group: UUID


@dataclass(frozen=True, kw_only=True)
class ConversationResponse(ConversationFields):
    """`corrects` is the id of the voided report that this one replaces."""

    online: Annotated[bool, Flag()]
    corrects: Annotated[UUID | None, Id(allow_none=True)]
    logged_at: Annotated[datetime, Moment()]
    voided_at: Annotated[datetime | None, Moment(allow_none=True)]
    void_reason: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LoggedResponse(ConversationResponse):
    """`dropped_topics` are those that the party or the campaign lacks."""

    dropped_topics: Annotated[list[str], fields.List(Text())]


@dataclass(frozen=True, kw_only=True)
class ReportResult(Result):
    """As `Result`; `dropped_topics` are those of the report that are not counted."""

    dropped_topics: Annotated[list[str], fields.List(Text())] = UNSET


@dataclass(frozen=True, kw_only=True)
class ReportsResponse(BatchResponse):
    """The result of each report, in order, and how many have each status."""

    results: Annotated[Sequence[ReportResult], ListOf(ReportResult, required=True)]


@dataclass(frozen=True, kw_only=True)
class VoidRequest:
    reason: Annotated[str | None, Word(*VOID_REASONS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class CorrectionRequest(ConversationRequest):
    """The whole corrected report, with an id of its own."""

    id: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class ExportQuery(DaysQuery, UnitQuery):
    arena: Annotated[str | None, Word(*ARENAS, load_default=None)]
    campaign_id: Annotated[UUID | None, Id(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ConversationsQuery(ExportQuery, Paging):
    pass


def dropped_topics(request: ConversationRequest, stored: Conversation) -> list[str]:
    return [topic for topic in request.topics if topic not in stored.topics]


def dropped_by_id(
    requests: Iterable[ConversationRequest], outcomes: Iterable[Outcome[Conversation]]
) -> dict[UUID, list[str]]:
    """The dropped topics of the reports that were stored with fewer topics."""
    dropped = {}
    for request, outcome in zip(requests, outcomes, strict=True):
        if outcome.thing is not None and (topics := dropped_topics(request, outcome.thing)):
            dropped[outcome.id] = topics
    return dropped


def name_dropped(response: BatchResponse, dropped: Mapping[UUID, list[str]]) -> ReportsResponse:
    """The response to a batch, with the topics of each report that are not counted."""
    results = []
    for each in response.results:
        topics = dropped.get(each.id, UNSET) if each.id else UNSET
        results.append(from_attributes(ReportResult, each, dropped_topics=topics))
    return from_attributes(ReportsResponse, response, results=results)
