"""The requests and responses for campaigns and their goals."""

from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import validate

from infra.core.ids import new_id
from infra.programme.vocabulary import CAMPAIGN_METHODS
from infra.validation.fields import ChoiceField, IsoDate, NewId, StrictInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.campaign.fields import FIRST_DAY, ImpersonalText, Topics

MAX_TARGET = 1_000_000_000
MAX_TEXT_LENGTH = 2000
MAX_ONLINE_TEXTS = 5
Target = Annotated[int | None, StrictInt(1, MAX_TARGET)]
OwnTopics = Topics
"""The topics allowed in the campaign's conversations. An empty list allows all topics."""
OnlineTexts = Annotated[
    list[Annotated[str, ImpersonalText(max_length=500)]], validate.Length(max=MAX_ONLINE_TEXTS)
]


@dataclass(frozen=True, kw_only=True)
class CampaignRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText()]
    """The name that volunteers see."""
    method: Annotated[str, ChoiceField(*CAMPAIGN_METHODS)]
    """How the campaign reaches voters."""
    starts_on: Annotated[date, IsoDate(FIRST_DAY)]
    """The first day."""
    ends_on: Annotated[date | None, IsoDate(FIRST_DAY)] = None
    """The planned last day, if there is one."""
    topics: OwnTopics = field(default_factory=list)
    """The campaign's topics."""
    text: Annotated[str | None, ImpersonalText(max_length=MAX_TEXT_LENGTH)] = None
    """What volunteers are told about the campaign."""


@dataclass(frozen=True, kw_only=True)
class NewCampaignRequest(CampaignRequest):
    target: Target = None
    """The goal of the campaign's own unit, as a number of conversations."""


@dataclass(frozen=True, kw_only=True)
class CampaignLists:
    topics: OwnTopics = UNSET
    share_texts: OnlineTexts = UNSET
    arguments: OnlineTexts = UNSET


@dataclass(frozen=True, kw_only=True)
class CampaignChange(CampaignLists):
    name: Annotated[str, ImpersonalText()] = UNSET
    ends_on: Annotated[date | None, IsoDate(FIRST_DAY)] = UNSET
    text: Annotated[str | None, ImpersonalText(max_length=MAX_TEXT_LENGTH)] = UNSET
    target: Target = UNSET
    """The goal of the campaign's own unit. Null removes it."""
    earlier: CampaignLists | None = None
    """The lists as the caller read them. What others have added or removed since then is kept."""


@dataclass(frozen=True, kw_only=True)
class CampaignResponse(CampaignRequest):
    ended_on: date | None
    """The last day, if an officer ended the campaign. It takes precedence over `ends_on`."""
    share_texts: list[str]
    """Texts that members can share online."""
    arguments: list[str]
    """Arguments that members can use online."""


@dataclass(frozen=True, kw_only=True)
class OwnCampaign:
    id: UUID
    name: str
    share_texts: list[str]
    arguments: list[str]


@dataclass(frozen=True, kw_only=True)
class CampaignsQuery(UnitPageQuery):
    method: Annotated[str | None, ChoiceField(*CAMPAIGN_METHODS)] = None
    """Only campaigns with this method."""


@dataclass(frozen=True, kw_only=True)
class CampaignEndRequest:
    ended_on: Annotated[date, IsoDate(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class CampaignGoalRequest:
    """Sets a unit's target number of conversations in a campaign. Null removes the target."""

    target: Target


@dataclass(frozen=True, kw_only=True)
class CampaignGoalResponse(CampaignGoalRequest):
    campaign_id: UUID
    unit: UnitCode
