from dataclasses import dataclass
from typing import Annotated

from infra.events.schema_hints import characters
from services.campaign.events import CampaignFact
from services.campaign.fields import MAX_TOPIC_LENGTH


@dataclass(frozen=True)
class TopicAdded(CampaignFact, subject="topic/{word}"):
    """A topic was added to the party's topic list."""

    word: Annotated[str, characters(1, MAX_TOPIC_LENGTH, "skola")]
