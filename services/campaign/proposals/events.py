from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.validation.fields import UnitCode, Word
from services.campaign.events import CampaignFact

MAX_IDS = 100
ProposalIds = Annotated[list[UUID], Length(1, MAX_IDS)]
Source = Annotated[str, Word("member", "meeting", "doors")]


@dataclass(frozen=True, kw_only=True)
class ProposalReceived(CampaignFact, subject="unit/{unit}", anonymous=True):
    """A unit received a proposal. To protect the author, the event does not say which."""

    unit: UnitCode
    source: Source


@dataclass(frozen=True, kw_only=True)
class ProposalAnswered(CampaignFact, subject="proposal/{proposal_id}"):
    """A proposal from `unit` was answered or declined, or a consultation with it has opened."""

    proposal_id: UUID
    unit: UnitCode
    source: Source
    answered_on: date


@dataclass(frozen=True, kw_only=True)
class ProposalAuthorsAlerted(CampaignFact, subject="unit/{unit}"):
    """Members' proposals got an outcome, or were passed to `unit`, so their authors are mailed."""

    unit: UnitCode
    proposal_ids: ProposalIds
