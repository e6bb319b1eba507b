from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.validation.fields import ChoiceField, UnitCode
from services.campaign.events import CampaignEvent

MAX_IDS = 100
ProposalIds = Annotated[list[UUID], Length(1, MAX_IDS)]
Source = Annotated[str, ChoiceField("member", "meeting", "doors")]


@dataclass(frozen=True, kw_only=True)
class ProposalReceived(CampaignEvent, subject="unit/{unit}", anonymous=True):
    """A unit received a policy proposal. Its id is left out to protect the author."""

    unit: UnitCode
    source: Source


@dataclass(frozen=True, kw_only=True)
class ProposalAnswered(CampaignEvent, subject="proposal/{proposal_id}"):
    """A policy proposal from `unit` was answered, declined, or put to members in a poll."""

    proposal_id: UUID
    unit: UnitCode
    source: Source
    answered_on: date
