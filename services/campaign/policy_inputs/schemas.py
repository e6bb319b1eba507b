from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Day, Moment, NewId, Text, Word
from infra.validation.query_strings import UnitPageQuery
from services.campaign.fields import FIRST_DAY, MAX_TOPIC_LENGTH, ImpersonalText
from services.campaign.policy_inputs.events import ORIGINS
from services.campaign.policy_inputs.models import STATUSES

MAX_TEXT_LENGTH = 2000


@dataclass(frozen=True, kw_only=True)
class PolicyInputRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    topic: Annotated[str, Text(high=MAX_TOPIC_LENGTH, required=True)]
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH, required=True)]
    origin: Annotated[str, Word(*ORIGINS, data_key="from", required=True)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputResponse(PolicyInputRequest):
    status: Annotated[str, Word(*STATUSES)]
    received_at: Annotated[datetime, Moment()]
    taken_up_at: Annotated[datetime | None, Moment(allow_none=True)]
    answer: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH, allow_none=True)]
    answered_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class TakeUpRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class PolicyAnswerRequest:
    text: Annotated[str, ImpersonalText(high=MAX_TEXT_LENGTH, required=True)]
    answered_on: Annotated[date, Day(FIRST_DAY, required=True)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputsQuery(UnitPageQuery):
    status: Annotated[str | None, Word(*STATUSES, load_default=None)]
    topic: Annotated[str | None, Text(high=MAX_TOPIC_LENGTH, load_default=None)]
