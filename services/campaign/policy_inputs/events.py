from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.events.schema_hints import UnitCode, characters, one_of
from services.campaign.events import CampaignFact
from services.campaign.fields import MAX_TOPIC_LENGTH

ORIGINS = ("conversation", "meeting", "consultation", "member")
TopicWord = Annotated[str, characters(1, MAX_TOPIC_LENGTH, "skola", "trygghet")]
Origin = Annotated[str, one_of(ORIGINS)]


@dataclass(frozen=True)
class PolicyInputReceived(CampaignFact, subject="policy_input/{input_id}"):
    """A unit submitted a proposal or an opinion. The event does not include the text."""

    input_id: UUID
    unit: UnitCode
    topic: TopicWord
    from_: Origin


@dataclass(frozen=True)
class PolicyInputAnswered(CampaignFact, subject="policy_input/{input_id}"):
    """A policy proposal or opinion was answered. The submitting unit can read the answer."""

    input_id: UUID
    unit: UnitCode
    topic: TopicWord
    from_: Origin
    answered_on: date
