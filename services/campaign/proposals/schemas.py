from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID, uuid4, uuid5

from infra.core.ids import new_id
from infra.validation.fields import ChoiceField, NewId, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from services.campaign.consultations.schemas import (
    MAX_STATEMENT_LENGTH,
    QuestionText,
    StatementText,
)
from services.campaign.fields import MAX_TOPIC_LENGTH, ImpersonalText
from services.campaign.proposals.events import ProposalIds, Source

MAX_ANSWER_LENGTH = 2000


def derive_proposal_id(retry_id: UUID) -> UUID:
    """Hash a client's id, which may be a UUIDv7 that shows when the proposal was written.

    Others see only the hash, so only that client can repeat the request.
    """
    return uuid5(retry_id, "proposal")


@dataclass(frozen=True, kw_only=True)
class ProposalRequest:
    """A new proposal: a short statement that others can agree or disagree with."""

    retry_id: NewId = field(default_factory=uuid4)
    """Makes a repeated request harmless. The proposal gets another id, and this is not stored."""
    topic: Annotated[str, Text(max_length=MAX_TOPIC_LENGTH)]
    text: Annotated[str, ImpersonalText(max_length=MAX_STATEMENT_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class DoorProposalRequest(ProposalRequest):
    unit: UnitCode
    topic: Annotated[str, Text(min_length=0, max_length=MAX_TOPIC_LENGTH)] = ""
    """Empty if an officer is to choose the topic."""


@dataclass(frozen=True, kw_only=True)
class ProposalReceipt:
    id: UUID


@dataclass(frozen=True, kw_only=True)
class ProposalSummary:
    """A proposal and its origin. `week` is the Monday of the week in which it arrived."""

    id: UUID
    topic: Annotated[str, Text(min_length=0, max_length=MAX_TOPIC_LENGTH)]
    text: Annotated[str, Text(max_length=MAX_STATEMENT_LENGTH)]
    source: Source
    unit: UnitCode
    unit_name: str
    week: date
    meeting_on: date | None


@dataclass(frozen=True, kw_only=True)
class ProposalResponse(ProposalSummary):
    """A proposal with its outcome, which `to_unit` gives.

    `wording` is the text of the statement that the proposal became. Until the consultation opens,
    only `to_unit` sees the wording and the ids. `duplicates` is filled only in a unit's inbox.
    """

    to_unit: UnitCode
    to_unit_name: str
    status: Annotated[str, ChoiceField("waiting", "included", "answered", "declined")]
    answer: Annotated[str | None, Text(max_length=MAX_ANSWER_LENGTH)]
    handled_on: date | None
    consultation_id: UUID | None
    statement_id: UUID | None
    wording: Annotated[str | None, Text(max_length=MAX_STATEMENT_LENGTH)]
    duplicates: list[ProposalSummary]


@dataclass(frozen=True, kw_only=True)
class ProposalsQuery(UnitPageQuery):
    view: Annotated[str, ChoiceField("waiting", "handled")] = "waiting"
    """`waiting` is the unit's inbox. `handled` has those that got an outcome or were passed up."""
    topic: Annotated[str | None, Text(max_length=MAX_TOPIC_LENGTH)] = None


@dataclass(frozen=True, kw_only=True)
class ProposalCount:
    count: int


@dataclass(frozen=True, kw_only=True)
class ProposalSelection:
    """Proposals to handle together. If one of them cannot be handled, none is."""

    ids: ProposalIds


@dataclass(frozen=True, kw_only=True)
class ProposalAnswerRequest(ProposalSelection):
    """An answer to the proposals or, with `is_declined`, the reason for declining them."""

    text: Annotated[str, ImpersonalText(max_length=MAX_ANSWER_LENGTH)]
    is_declined: bool = False


@dataclass(frozen=True, kw_only=True)
class ProposalTopicRequest(ProposalSelection):
    topic: Annotated[str, Text(max_length=MAX_TOPIC_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class ProposalPassRequest(ProposalSelection):
    to_unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class ProposalJoinRequest(ProposalSelection):
    """Makes the proposals duplicates of `original_id`. Null makes them separate proposals again."""

    original_id: UUID | None


@dataclass(frozen=True, kw_only=True)
class ProposalInclusionRequest(ProposalSelection):
    """Makes each proposal a statement or, with `text`, all of them one statement in those words."""

    consultation_id: UUID
    text: StatementText | None = None


@dataclass(frozen=True, kw_only=True)
class ProposalDraftRequest(ProposalSelection):
    """A new draft consultation, whose statements are the proposals, or `text` for all of them."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    question: QuestionText
    text: StatementText | None = None
