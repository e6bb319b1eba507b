from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.validation.fields import (
    ChoiceField,
    NewId,
    QueryBool,
    StrictInt,
    Text,
    UnitCode,
    check_distinct,
)
from infra.validation.query_strings import UnitPageQuery
from services.campaign.consultations.events import MAX_OPTIONS, MAX_UNITS
from services.campaign.fields import ImpersonalText

MAX_QUESTION_LENGTH = 500
MAX_OPTION_LENGTH = 200
MAX_STATEMENT_LENGTH = 300
MIN_STATEMENTS = 3
MAX_STATEMENTS = 40
MAX_BOARD_ANSWER_LENGTH = 2000
STATUSES = ("draft", "planned", "open", "closed", "withdrawn")
MAX_REASON_LENGTH = 200

Kind = Literal["options", "statements"]
QuestionText = Annotated[str, ImpersonalText(max_length=MAX_QUESTION_LENGTH)]
StatementText = Annotated[str, ImpersonalText(max_length=MAX_STATEMENT_LENGTH)]
AskedUnits = Annotated[list[UnitCode] | None, Length(1, MAX_UNITS), check_distinct]
Origin = Literal["board", "member", "meeting", "doors"]


@dataclass(frozen=True, kw_only=True)
class ConsultationRequest:
    """A request to plan a consultation, which has either 2 to 10 `options` or 3 to 40 `statements`.

    `units` selects the units whose members are asked. It defaults to `unit`. Without `opens_at` and
    `closes_at`, the consultation is a draft, whose statements can be added and changed later.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    question: QuestionText
    options: Annotated[
        list[Annotated[str, ImpersonalText(max_length=MAX_OPTION_LENGTH)]] | None,
        Length(2, MAX_OPTIONS),
        check_distinct,
    ] = None
    statements: Annotated[
        list[StatementText] | None, Length(max=MAX_STATEMENTS), check_distinct
    ] = None
    units: AskedUnits = None
    opens_at: datetime | None = None
    closes_at: datetime | None = None


@dataclass(frozen=True, kw_only=True)
class DraftChange:
    question: QuestionText


@dataclass(frozen=True, kw_only=True)
class StatementChange:
    text: StatementText


@dataclass(frozen=True, kw_only=True)
class StatementRequest(StatementChange):
    id: NewId = field(default_factory=new_id)
    index: Annotated[int | None, StrictInt(0, MAX_STATEMENTS)] = None
    """How many statements come before this one. By default, all do."""


@dataclass(frozen=True, kw_only=True)
class OpenConsultationRequest:
    """A request to fix a draft's statements, and set its times. `units` defaults to the draft's."""

    opens_at: datetime
    closes_at: datetime
    units: AskedUnits = None


@dataclass(frozen=True, kw_only=True)
class ExtendConsultationRequest:
    closes_at: datetime


@dataclass(frozen=True, kw_only=True)
class WithdrawConsultationRequest:
    """A request to withdraw a consultation.

    `reason` is visible to everyone who can read the consultation.
    """

    reason: Annotated[str, ImpersonalText(max_length=MAX_REASON_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class BoardAnswerRequest:
    """The board's answer to a result. It is mailed to members, and shown to volunteers."""

    text: Annotated[str, ImpersonalText(max_length=MAX_BOARD_ANSWER_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class BoardAnswer(BoardAnswerRequest):
    answered_on: date


@dataclass(frozen=True, kw_only=True)
class LatestBoardAnswer(BoardAnswer):
    question: QuestionText
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class LatestBoardAnswerResponse:
    latest: LatestBoardAnswer | None


@dataclass(frozen=True, kw_only=True)
class StatementResponse:
    """A statement, with where it came from. `origin_on` is the day of the meeting."""

    id: UUID
    text: StatementText
    origin: Origin
    origin_unit: UnitCode | None
    origin_unit_name: str | None
    origin_on: date | None


@dataclass(frozen=True, kw_only=True)
class StatementShares:
    """How people answered a statement, in whole percent, or null if fewer than 5 answered it.

    `group_agree` is the share that agrees in each opinion group, in steps of 5 from 5 (or less) to
    95 (or more). It is null without groups, and if fewer than 5 in either group answered.
    """

    statement_id: UUID
    agree: int | None
    disagree: int | None
    passed: int | None
    group_agree: list[int] | None


@dataclass(frozen=True, kw_only=True)
class StatementResult:
    """The result of a consultation with statements. Each list has its strongest statement first.

    `group_sizes` is null unless there are at least 100 ballots, and two opinion groups of at least
    20 that chance does not explain. With groups, a statement is `uniting` if a majority in each
    group agrees, and otherwise `dividing` if they are at least 20 points apart. Without groups, it
    is `dividing` if at least 25 % are on each side, and otherwise `uniting` if a majority agrees.
    A statement that passes such a limit by less than one standard error is in neither list.
    """

    group_sizes: list[int] | None
    shares: list[StatementShares]
    uniting: list[UUID]
    dividing: list[UUID]


@dataclass(frozen=True, kw_only=True)
class ConsultationContent:
    """What every view of a consultation shows. `answer_due_on` is set at the close."""

    question: Annotated[str, Text(max_length=MAX_QUESTION_LENGTH)]
    kind: Kind
    options: list[str]
    statements: list[StatementResponse]
    status: Annotated[str, ChoiceField(*STATUSES)]
    withdrawal_reason: str | None
    answer_due_on: date | None
    board_answer: BoardAnswer | None


@dataclass(frozen=True, kw_only=True)
class ConsultationResponse(ConsultationContent):
    """A consultation. In a draft, `opens_at` and `closes_at` are the time of its creation."""

    id: UUID
    unit: UnitCode
    units: list[UnitCode]
    opens_at: datetime
    closes_at: datetime
    extended_from: datetime | None


@dataclass(frozen=True, kw_only=True)
class StatementAnswer:
    statement_id: UUID
    answer: Literal["agree", "disagree", "pass"]


@dataclass(frozen=True, kw_only=True)
class ConsultationAnswerRequest:
    """A member's answer: an `option`, or a whole `ballot` if the consultation has statements.

    A ballot answers at least 7 statements, or all of them if there are fewer.
    """

    option: Annotated[int | None, StrictInt(0, MAX_OPTIONS - 1)] = None
    ballot: Annotated[list[StatementAnswer] | None, Length(max=MAX_STATEMENTS)] = None


@dataclass(frozen=True, kw_only=True)
class ConsultationAnswerResponse:
    """An empty object, so that the response cannot serve as proof of how the member answered."""


@dataclass(frozen=True, kw_only=True)
class QuestionResponse(ConsultationContent):
    """A consultation as a member sees it.

    `unit` and `unit_name` are the code and the name of the unit that asks the question.

    `answers` is the total number of answers, and `counts` holds the number for each option. Both
    are null until the results are published. If there are fewer than 5 answers, every item in
    `counts` is null. `has_answered` becomes false at closing, when the list of respondents is
    deleted. `has_imposed_address` is true if the member cannot answer, because somebody else
    changed their e-mail address after the opening.

    With statements, `answers` is also set before the close, and a ballot needs `min_answers`.
    """

    unit: str
    unit_name: str
    min_answers: int
    statement_result: StatementResult | None
    opens_at: datetime
    closes_at: datetime
    has_answered: bool
    has_imposed_address: bool
    answers: int | None
    counts: list[int | None] | None


@dataclass(frozen=True, kw_only=True)
class ConsultationsQuery(UnitPageQuery):
    """Filters for consultations. `local` selects those sent only to units below `unit`.

    `unanswered` selects the results to which the board of `unit` itself owes an answer.
    """

    local: QueryBool | None = None
    unanswered: QueryBool | None = None
    status: Annotated[str | None, ChoiceField(*STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class ResultsResponse(ConsultationContent):
    """A consultation's one result, for the unit that asked. `is_final` is true once it is counted.

    `counts` has the number of answers for each option. The counts are null until the consultation
    closes, and stay null if fewer than 5 members answered.
    """

    unit: UnitCode
    name: str
    answers: int
    counts: list[int | None]
    is_final: bool
    consultation_id: UUID
    statement_result: StatementResult | None


@dataclass(frozen=True, kw_only=True)
class OwnQuestionResponse(QuestionResponse):
    id: UUID


@dataclass(frozen=True, kw_only=True)
class OwnAnswerRequest(ConsultationAnswerRequest):
    consultation_id: UUID
