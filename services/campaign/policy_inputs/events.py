from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, UnitCode, Word
from services.campaign.events import CampaignFact
from services.campaign.fields import MAX_TOPIC_LENGTH

ORIGINS = ("conversation", "meeting", "consultation", "member")
TopicWord = Annotated[str, Text(1, MAX_TOPIC_LENGTH, metadata={"examples": ["skola", "trygghet"]})]
Origin = Annotated[str, Word(*ORIGINS)]


@dataclass(frozen=True, kw_only=True)
class PolicyInputReceived(CampaignFact, subject="policy_input/{input_id}"):
    """A unit submitted a proposal or an opinion. The event does not include the text."""

    input_id: UUID
    unit: UnitCode
    topic: TopicWord
    from_: Origin


@dataclass(frozen=True, kw_only=True)
class PolicyInputAnswered(CampaignFact, subject="policy_input/{input_id}"):
    """A policy proposal or opinion was answered. The submitting unit can read the answer."""

    input_id: UUID
    unit: UnitCode
    topic: TopicWord
    from_: Origin
    answered_on: date
