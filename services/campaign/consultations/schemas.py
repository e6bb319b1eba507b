from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.ids import new_id
from infra.validation.fields import (
    Count,
    NewId,
    QueryFlag,
    Text,
    UnitCode,
    Word,
    check_distinct,
)
from infra.validation.query_strings import UnitPageQuery
from services.campaign.consultations.events import MAX_OPTIONS
from services.campaign.fields import ImpersonalText

MAX_UNITS = 400
MAX_QUESTION_LENGTH = 500
MAX_OPTION_LENGTH = 200
STATUSES = ("planned", "open", "closed", "withdrawn")
MAX_REASON_LENGTH = 200


@dataclass(frozen=True, kw_only=True)
class ConsultationRequest:
    """A request to plan a consultation, which is a multiple-choice question to members.

    `units` selects the units whose members are asked. It defaults to `unit`.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    question: Annotated[str, ImpersonalText(high=MAX_QUESTION_LENGTH)]
    options: Annotated[
        list[Annotated[str, ImpersonalText(high=MAX_OPTION_LENGTH)]],
        Length(2, MAX_OPTIONS),
        check_distinct,
    ]
    units: Annotated[list[UnitCode] | None, Length(1, MAX_UNITS), check_distinct] = None
    opens_at: datetime
    closes_at: datetime


@dataclass(frozen=True, kw_only=True)
class WithdrawConsultationRequest:
    """A request to withdraw a consultation.

    `reason` is visible to everyone who can read the consultation.
    """

    reason: Annotated[str, ImpersonalText(high=MAX_REASON_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class CloseConsultationRequest:
    """A request to close a consultation early. It has no fields."""


@dataclass(frozen=True, kw_only=True)
class ConsultationResponse(ConsultationRequest):
    status: Annotated[str, Word(*STATUSES)]
    withdrawal_reason: str | None


@dataclass(frozen=True, kw_only=True)
class ConsultationAnswerRequest:
    """A member's answer to a consultation. `token` is from the member's personal link."""

    option: Annotated[int, Count(0, MAX_OPTIONS - 1)]


@dataclass(frozen=True, kw_only=True)
class ConsultationAnswerResponse:
    """An empty object, so that the response cannot serve as proof of how the member answered."""


@dataclass(frozen=True, kw_only=True)
class QuestionResponse:
    """A consultation as a member sees it.

    `unit` and `unit_name` are the code and the name of the unit that asks the question.

    `answers` is the total number of answers, and `counts` holds the number for each option. Both
    are null until the results are published. If there are fewer than 5 answers, every item in
    `counts` is null. `has_answered` becomes false at closing, when the list of respondents is
    deleted. `has_imposed_address` is true if the member cannot answer, because somebody else
    changed their e-mail address after the opening.
    """

    question: Annotated[str, Text(high=MAX_QUESTION_LENGTH)]
    options: list[str]
    unit: str
    unit_name: str
    status: Annotated[str, Word(*STATUSES)]
    withdrawal_reason: str | None
    opens_at: datetime
    closes_at: datetime
    has_answered: bool
    has_imposed_address: bool
    answers: int | None
    counts: list[int | None] | None


@dataclass(frozen=True, kw_only=True)
class ConsultationsQuery(UnitPageQuery):
    """Filters for consultations. `local` selects those sent only to units below `unit`."""

    local: QueryFlag | None = None
    status: Annotated[str | None, Word(*STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class UnitResult:
    """One unit's results in a consultation. `counts` is the number of answers for each option.

    The counts are null until the consultation closes. They stay null for a unit with fewer than 5
    answers. If subtracting from the parent unit's totals would reveal those hidden counts, the
    counts of the smallest other unit are null too.
    """

    unit: UnitCode
    name: str
    answers: int | None
    counts: list[int | None]


@dataclass(frozen=True, kw_only=True)
class ResultsResponse(UnitResult):
    """A consultation's results. `is_final` is true once it has closed and been counted."""

    is_final: bool
    consultation_id: UUID
    status: Annotated[str, Word(*STATUSES)]
    withdrawal_reason: str | None
    question: Annotated[str, Text(high=MAX_QUESTION_LENGTH)]
    options: list[str]
    children: list[UnitResult]


@dataclass(frozen=True, kw_only=True)
class OwnQuestionResponse(QuestionResponse):
    id: UUID


@dataclass(frozen=True, kw_only=True)
class OwnAnswerRequest(ConsultationAnswerRequest):
    consultation_id: UUID
