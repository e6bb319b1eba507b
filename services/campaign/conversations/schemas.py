from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.database.idempotent_create import Outcome
from infra.ids import new_id
from infra.validation.batch_results import BatchResponse, Result
from infra.validation.fields import (
    Count,
    Day,
    NewId,
    UnitCode,
    Word,
)
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from infra.validation.schema import UNSET, from_attributes
from services.campaign.conversations.events import ARENAS, MAX_COUNT
from services.campaign.conversations.models import VOID_REASONS, Conversation
from services.campaign.fields import FIRST_DAY, ImpersonalText, Topics


@dataclass(frozen=True, kw_only=True)
class ConversationFields:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    arena: Annotated[str, Word(*ARENAS)]
    held_on: Annotated[date, Day(FIRST_DAY)]
    count: Annotated[int, Count(1, MAX_COUNT)] = 1
    campaign_id: UUID | None = None
    logged_by: Annotated[str | None, ImpersonalText(high=64)] = None
    workplace: Annotated[str | None, ImpersonalText()] = None


@dataclass(frozen=True, kw_only=True)
class ConversationRequest(ConversationFields):
    """A report of conversations.

    `topics` appear only in aggregate counts, starting the next day. They are never shown on a
    report.
    """

    topics: Topics = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class DoorConversations(ConversationRequest):
    """A conversation report that the server builds from a door visit or a tally."""

    area_id: UUID
    round: int
    door_report_id: UUID
    topic_group: UUID


@dataclass(frozen=True, kw_only=True)
class ConversationResponse(ConversationFields):
    """A stored report. `corrects` is the id of the voided report that it replaces."""

    online: bool
    corrects: UUID | None
    logged_at: datetime
    voided_at: datetime | None
    void_reason: str | None


@dataclass(frozen=True, kw_only=True)
class LoggedResponse(ConversationResponse):
    """The logged report.

    `dropped_topics` lists the topics that were ignored because they are not on the party's or the
    campaign's topic list.
    """

    dropped_topics: list[str]


@dataclass(frozen=True, kw_only=True)
class ReportResult(Result):
    """The result for one report in a batch.

    `dropped_topics` lists the report's topics that were not counted.
    """

    dropped_topics: list[str] = UNSET


@dataclass(frozen=True, kw_only=True)
class ReportsResponse(BatchResponse):
    """The result for each report, in request order, and the totals by status."""

    results: Sequence[ReportResult]


@dataclass(frozen=True, kw_only=True)
class VoidRequest:
    reason: Annotated[str | None, Word(*VOID_REASONS)] = None


@dataclass(frozen=True, kw_only=True)
class CorrectionRequest(ConversationRequest):
    """The complete replacement report. It needs a new id."""

    id: UUID


@dataclass(frozen=True, kw_only=True)
class ExportQuery(DaysQuery, UnitQuery):
    arena: Annotated[str | None, Word(*ARENAS)] = None
    campaign_id: UUID | None = None
    workplace: Annotated[str | None, ImpersonalText()] = None


@dataclass(frozen=True, kw_only=True)
class ConversationsQuery(ExportQuery, Paging):
    pass


def dropped_topics(request: ConversationRequest, stored: Conversation) -> list[str]:
    return [topic for topic in request.topics if topic not in stored.topics]


def dropped_by_id(
    requests: Iterable[ConversationRequest], outcomes: Iterable[Outcome[Conversation]]
) -> dict[UUID, list[str]]:
    """Map each report id to the report's topics that were not counted.

    Rejected reports are left out, as are reports whose topics were all counted.
    """
    dropped = {}
    for request, outcome in zip(requests, outcomes, strict=True):
        if outcome.thing is not None and (topics := dropped_topics(request, outcome.thing)):
            dropped[outcome.id] = topics
    return dropped


def name_dropped(response: BatchResponse, dropped: Mapping[UUID, list[str]]) -> ReportsResponse:
    """Return the batch response with `dropped_topics` added to the results."""
    results = []
    for each in response.results:
        topics = dropped.get(each.id, UNSET) if each.id else UNSET
        results.append(from_attributes(ReportResult, each, dropped_topics=topics))
    return from_attributes(ReportsResponse, response, results=results)
