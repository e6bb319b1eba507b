from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Text
from services.campaign.events import CampaignFact
from services.campaign.fields import MAX_TOPIC_LENGTH


@dataclass(frozen=True, kw_only=True)
class TopicAdded(CampaignFact, subject="topic/{word}"):
    """A topic was added to the party's topic list."""

    word: Annotated[str, Text(1, MAX_TOPIC_LENGTH, metadata={"examples": ["skola"]})]
