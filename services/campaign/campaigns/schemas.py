from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from infra.validation.fields import Code, Count, Day, Id, Items, NewId, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.campaign.campaigns.models import MAX_TARGET, MAX_TEXT_LENGTH, METHODS
from services.campaign.fields import FIRST_DAY, MAX_TOPICS, ImpersonalText, TopicWord


class OwnTopics(Items):
    """The topics allowed in the campaign's conversations. An empty list allows all topics."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(TopicWord(), MAX_TOPICS, **kwargs)


@dataclass(frozen=True, kw_only=True)
class CampaignRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    name: Annotated[str, ImpersonalText(required=True)]
    method: Annotated[str, Word(*METHODS, required=True)]
    starts_on: Annotated[date, Day(FIRST_DAY, required=True)]
    ends_on: Annotated[date | None, Day(FIRST_DAY, load_default=None)]
    topics: Annotated[list[str], OwnTopics(load_default=list)]
    text: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class CampaignChange:
    name: Annotated[str, ImpersonalText()] = UNSET
    ends_on: Annotated[date | None, Day(FIRST_DAY, allow_none=True)] = UNSET
    topics: Annotated[list[str], OwnTopics()] = UNSET
    text: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH, allow_none=True)] = UNSET


@dataclass(frozen=True, kw_only=True)
class CampaignResponse(CampaignRequest):
    ended_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CampaignsQuery(UnitPageQuery):
    method: Annotated[str | None, Word(*METHODS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class CampaignEndRequest:
    ended_on: Annotated[date, Day(FIRST_DAY, required=True)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalRequest:
    target: Annotated[int, Count(1, MAX_TARGET, required=True)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalResponse(CampaignGoalRequest):
    campaign_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
