from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Flag, Id, Items, Moment, NewId, Text, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import nested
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

    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    question: Annotated[str, ImpersonalText(high=MAX_QUESTION_LENGTH, required=True)]
    options: Annotated[
        list[str],
        Items(ImpersonalText(high=MAX_OPTION_LENGTH), MAX_OPTIONS, 2, distinct=True, required=True),
    ]
    units: Annotated[
        list[str] | None, Items(Code(), MAX_UNITS, 1, distinct=True, load_default=None)
    ]
    opens_at: Annotated[datetime, Moment(required=True)]
    closes_at: Annotated[datetime, Moment(required=True)]


@dataclass(frozen=True, kw_only=True)
class WithdrawConsultationRequest:
    """A request to withdraw a consultation.

    `reason` is visible to everyone who can read the consultation.
    """

    reason: Annotated[str, ImpersonalText(high=MAX_REASON_LENGTH, required=True)]


@dataclass(frozen=True, kw_only=True)
class ConsultationResponse(ConsultationRequest):
    status: Annotated[str, Word(*STATUSES)]
    withdrawal_reason: Annotated[str | None, Text(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class ConsultationAnswerRequest:
    """A member's answer. The token identifies the member."""

    id: Annotated[UUID, NewId()]
    option: Annotated[int, Count(0, MAX_OPTIONS - 1, required=True)]


@dataclass(frozen=True, kw_only=True)
class ConsultationAnswerResponse(ConsultationAnswerRequest):
    consultation_id: Annotated[UUID, Id()]
    answered_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class QuestionResponse:
    """A consultation as a member sees it.

    `unit_name` is the name of the unit that asks the question.

    `answers` is the total number of answers, and `counts` holds the number for each option. Both
    are null until the results are published. If there are fewer than 5 answers, every item in
    `counts` is null.
    """

    question: Annotated[str, Text(high=MAX_QUESTION_LENGTH)]
    options: Annotated[list[str], fields.List(Text())]
    unit_name: Annotated[str, Text()]
    status: Annotated[str, Word(*STATUSES)]
    withdrawal_reason: Annotated[str | None, Text(allow_none=True)]
    opens_at: Annotated[datetime, Moment()]
    closes_at: Annotated[datetime, Moment()]
    has_answered: Annotated[bool, Flag()]
    answers: Annotated[int | None, Count(allow_none=True)]
    counts: Annotated[list[int | None] | None, fields.List(Count(allow_none=True), allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class ConsultationsQuery(UnitPageQuery):
    status: Annotated[str | None, Word(*STATUSES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class UnitResult:
    """One unit's results. `counts` holds the number of answers for each option.

    The counts are null until the consultation closes. They stay null for a unit with fewer than 5
    answers. If those hidden counts could be worked out from the parent unit's totals, the counts of
    the smallest remaining unit are null too.
    """

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    answers: Annotated[int | None, Count(allow_none=True)]
    counts: Annotated[list[int | None], fields.List(Count(allow_none=True))]


@dataclass(frozen=True, kw_only=True)
class ResultsResponse(UnitResult):
    consultation_id: Annotated[UUID, Id()]
    status: Annotated[str, Word(*STATUSES)]
    withdrawal_reason: Annotated[str | None, Text(allow_none=True)]
    question: Annotated[str, Text(high=MAX_QUESTION_LENGTH)]
    options: Annotated[list[str], fields.List(Text())]
    children: Annotated[list[UnitResult], fields.List(nested(UnitResult))]
