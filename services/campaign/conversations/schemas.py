from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.core.ids import new_id
from infra.database.idempotent_create import CreateResult
from infra.domain.person_references import PersonReference
from infra.domain.revisions import Revised, derive_revision
from infra.events.changed_records import announce_changes
from infra.programme.vocabulary import ARENAS
from infra.validation.batch_results import BatchResponse, Result
from infra.validation.fields import (
    ChoiceField,
    IsoDate,
    NewId,
    QueryBool,
    StrictInt,
    UnitCode,
)
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from infra.validation.schema import UNSET, from_attributes
from services.campaign.conversations.events import MAX_COUNT, ConversationChanged
from services.campaign.conversations.models import VOID_REASONS, Conversation
from services.campaign.fields import FIRST_DAY, ImpersonalText, Topics


@dataclass(frozen=True, kw_only=True)
class ConversationFields:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    arena: Annotated[str, ChoiceField(*ARENAS)]
    """Where the conversations took place."""
    held_on: Annotated[date, IsoDate(FIRST_DAY)]
    """The day of the conversations."""
    count: Annotated[int, StrictInt(1, MAX_COUNT)] = 1
    """The number of conversations."""
    campaign_id: UUID | None = None
    """The campaign that the conversations count towards. It must be running on that day."""
    logged_by: Annotated[str | None, PersonReference()] = None
    """The volunteer: a UUID, a number that is no personal or phone number, or your own subject."""
    workplace: Annotated[str | None, ImpersonalText()] = None
    """The name of a workplace on the party's list."""


@dataclass(frozen=True, kw_only=True)
class ConversationRequest(ConversationFields):
    """A report of conversations."""

    topics: Topics = field(default_factory=list)
    """The topics discussed, from `GET /topics`. They appear only in totals, from the next day."""


@dataclass(frozen=True, kw_only=True)
class DoorConversations(ConversationRequest):
    """A conversation report that the server derives from a volunteer's door-knocking results."""

    area_id: UUID
    round: int
    door_report_id: UUID
    topic_group: UUID
    canvass_started_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class ConversationResponse(ConversationFields):
    """A stored report of conversations with voters."""

    online: bool
    """Whether the conversations took place online, which means that `arena` is `online`."""
    corrects: UUID | None
    """The id of the voided report that this one replaces."""
    corrected_by: UUID | None
    """The id of the report that replaces this one, which may itself have been corrected since."""
    logged_at: datetime
    """When the report arrived."""
    voided_at: datetime | None
    void_reason: str | None
    revision: str
    """Send this with a change, to have it refused if the record has changed meanwhile."""


derive_revision(Conversation, ConversationResponse)


# Publish ConversationChanged when a stored report changes. `inserts=False` leaves out new reports,
# because a second event besides ConversationLogged would double the busiest feed.
announce_changes(
    Conversation,
    lambda key: ConversationChanged(conversation_id=key),
    ConversationResponse,
    inserts=False,
)


@dataclass(frozen=True, kw_only=True)
class LoggedResponse(ConversationResponse):
    """A conversation report that has just been logged."""

    dropped_topics: list[str]
    """The topics that were ignored, because the party's or the campaign's topic list lacks them."""


@dataclass(frozen=True, kw_only=True)
class ConversationReportResult(Result):
    """The result for one report in a batch."""

    dropped_topics: list[str] = UNSET
    """The report's topics that were not counted."""


@dataclass(frozen=True, kw_only=True)
class ConversationReportsResponse(BatchResponse):
    """The result for each report, in request order, and the totals by status."""

    results: Sequence[ConversationReportResult]


@dataclass(frozen=True, kw_only=True)
class VoidReason:
    reason: Annotated[str | None, ChoiceField(*VOID_REASONS)] = None
    """Why the report no longer counts."""


@dataclass(frozen=True, kw_only=True)
class VoidRequest(VoidReason, Revised):
    pass


@dataclass(frozen=True, kw_only=True)
class CorrectionRequest(ConversationRequest, Revised):
    """A complete conversation report that replaces a mistaken one. It needs a new id."""

    id: UUID
    """A new id for the replacement. The mistaken report keeps its own."""
    logged_by: Annotated[str | None, ImpersonalText(max_length=64)] = None
    """The volunteer, as in a new report, or the same value as in the mistaken report."""


@dataclass(frozen=True, kw_only=True)
class ReportFilters(DaysQuery, UnitQuery):
    arena: Annotated[str | None, ChoiceField(*ARENAS)] = None
    """Only reports of conversations in this kind of setting, such as `door` or `phone`."""
    campaign_id: UUID | None = None
    """Only reports in this campaign."""
    workplace: Annotated[str | None, ImpersonalText()] = None
    """Only reports from the workplace of this name."""
    logged_from: Annotated[date | None, IsoDate()] = None
    """Only reports that arrived on this day or later, whichever day they are about."""
    logged_to: Annotated[date | None, IsoDate()] = None
    """Only reports that arrived on this day or earlier."""

    def __post_init__(self) -> None:
        super().__post_init__()
        if self.logged_from and self.logged_to and self.logged_to < self.logged_from:
            message = "The day is before `logged_from`. Use that day or a later one."
            raise ValidationError(message, "logged_to")


@dataclass(frozen=True, kw_only=True)
class ExportQuery(ReportFilters):
    voided: QueryBool = False
    """Export the voided reports instead of those that count."""


@dataclass(frozen=True, kw_only=True)
class ConversationsQuery(ReportFilters, Paging):
    voided: QueryBool | None = None
    """Only voided reports if true, and only those that count if false."""
    sent_by_me: QueryBool = False
    """If true, only the reports and corrections that your own connection has sent."""


def dropped_topics(request: ConversationRequest, stored: Conversation) -> list[str]:
    return [topic for topic in request.topics if topic not in stored.topics]


def dropped_by_id(
    requests: Iterable[ConversationRequest], outcomes: Iterable[CreateResult[Conversation]]
) -> dict[UUID, list[str]]:
    """Map each report id to the report's topics that were not counted.

    Rejected reports are left out, as are reports whose topics were all counted.
    """
    dropped = {}
    for request, outcome in zip(requests, outcomes, strict=True):
        if outcome.value is not None and (topics := dropped_topics(request, outcome.value)):
            dropped[outcome.id] = topics
    return dropped


def with_dropped_topics(
    response: BatchResponse, dropped: Mapping[UUID, list[str]]
) -> ConversationReportsResponse:
    """Return the batch response with `dropped_topics` added to the results."""
    results = []
    for result in response.results:
        topics = dropped.get(result.id, UNSET) if result.id else UNSET
        results.append(from_attributes(ConversationReportResult, result, dropped_topics=topics))
    return from_attributes(ConversationReportsResponse, response, results=results)
