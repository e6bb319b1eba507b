from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated

from infra.ids import new_id
from infra.validation.fields import Day, NewId, QueryFlag, Text, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from services.campaign.fields import FIRST_DAY, MAX_TOPIC_LENGTH, ImpersonalText
from services.campaign.policy_inputs.events import ORIGINS
from services.campaign.policy_inputs.models import STATUSES

MAX_TEXT_LENGTH = 2000


@dataclass(frozen=True, kw_only=True)
class OwnInputRequest:
    id: NewId = field(default_factory=new_id)
    topic: Annotated[str, Text(high=MAX_TOPIC_LENGTH)]
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputRequest(OwnInputRequest):
    """`to_unit` is to answer. It is `unit`, which is the default, or a unit above."""

    unit: UnitCode
    to_unit: UnitCode | None = None
    origin: Annotated[str, Word(*ORIGINS, data_key="from")]


@dataclass(frozen=True, kw_only=True)
class PolicyInputResponse(PolicyInputRequest):
    unit_name: str
    to_unit: UnitCode
    to_unit_name: str
    status: Annotated[str, Word(*STATUSES)]
    received_at: datetime
    taken_up_at: datetime | None
    answer: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH)]
    answered_on: date | None


@dataclass(frozen=True, kw_only=True)
class TakeUpRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class PassRequest:
    to_unit: UnitCode


@dataclass(frozen=True, kw_only=True)
class PolicyAnswerRequest:
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH)]
    answered_on: Annotated[date, Day(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputsQuery(UnitPageQuery):
    """`waiting` selects the inputs that `unit` itself has yet to answer."""

    waiting: QueryFlag | None = None
    status: Annotated[str | None, Word(*STATUSES)] = None
    topic: Annotated[str | None, Text(high=MAX_TOPIC_LENGTH)] = None
