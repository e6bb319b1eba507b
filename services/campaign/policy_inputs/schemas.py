from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated

from infra.ids import new_id
from infra.validation.fields import Day, NewId, Text, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from services.campaign.fields import FIRST_DAY, MAX_TOPIC_LENGTH, ImpersonalText
from services.campaign.policy_inputs.events import ORIGINS
from services.campaign.policy_inputs.models import STATUSES

MAX_TEXT_LENGTH = 2000


@dataclass(frozen=True, kw_only=True)
class PolicyInputRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    topic: Annotated[str, Text(high=MAX_TOPIC_LENGTH)]
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH)]
    origin: Annotated[str, Word(*ORIGINS, data_key="from")]


@dataclass(frozen=True, kw_only=True)
class PolicyInputResponse(PolicyInputRequest):
    status: Annotated[str, Word(*STATUSES)]
    received_at: datetime
    taken_up_at: datetime | None
    answer: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH)]
    answered_on: date | None


@dataclass(frozen=True, kw_only=True)
class TakeUpRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class PolicyAnswerRequest:
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH)]
    answered_on: Annotated[date, Day(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputsQuery(UnitPageQuery):
    status: Annotated[str | None, Word(*STATUSES)] = None
    topic: Annotated[str | None, Text(high=MAX_TOPIC_LENGTH)] = None
