from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import Count, Day, NewId, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.campaign.campaigns.models import MAX_TARGET, MAX_TEXT_LENGTH, METHODS
from services.campaign.fields import FIRST_DAY, ImpersonalText, Topics

OwnTopics = Topics
"""The topics allowed in the campaign's conversations. An empty list allows all topics."""


@dataclass(frozen=True, kw_only=True)
class CampaignRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText()]
    method: Annotated[str, Word(*METHODS)]
    starts_on: Annotated[date, Day(FIRST_DAY)]
    ends_on: Annotated[date | None, Day(FIRST_DAY)] = None
    topics: OwnTopics = field(default_factory=list)
    text: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH)] = None


@dataclass(frozen=True, kw_only=True)
class CampaignChange:
    name: Annotated[str, ImpersonalText()] = UNSET
    ends_on: Annotated[date | None, Day(FIRST_DAY)] = UNSET
    topics: OwnTopics = UNSET
    text: Annotated[str | None, ImpersonalText(high=MAX_TEXT_LENGTH)] = UNSET


@dataclass(frozen=True, kw_only=True)
class CampaignResponse(CampaignRequest):
    ended_on: date | None


@dataclass(frozen=True, kw_only=True)
class CampaignsQuery(UnitPageQuery):
    method: Annotated[str | None, Word(*METHODS)] = None


@dataclass(frozen=True, kw_only=True)
class CampaignEndRequest:
    ended_on: Annotated[date, Day(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalRequest:
    """A `target` of null removes the goal."""

    target: Annotated[int | None, Count(1, MAX_TARGET)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalResponse(CampaignGoalRequest):
    campaign_id: UUID
    unit: UnitCode
