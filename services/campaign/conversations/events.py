from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.domain.programme.vocabulary import ARENAS
from infra.validation.fields import Count, UnitCode, Word
from services.campaign.events import CampaignFact

MAX_COUNT = 500
Arena = Annotated[str, Word(*ARENAS)]
ConversationCount = Annotated[int, Count(1, MAX_COUNT)]


@dataclass(frozen=True, kw_only=True)
class ConversationFact(CampaignFact):
    conversation_id: UUID
    unit: UnitCode
    arena: Arena
    online: bool
    held_on: date
    count: ConversationCount
    campaign_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class ConversationLogged(ConversationFact, subject="conversation/{conversation_id}"):
    """A volunteer reported `count` conversations, held on one day in one unit."""


@dataclass(frozen=True, kw_only=True)
class ConversationVoided(ConversationFact, subject="conversation/{conversation_id}"):
    """A conversation report was voided. The fields repeat the report's values."""


@dataclass(frozen=True, kw_only=True)
class ConversationChanged(CampaignFact, subject="conversation/{conversation_id}"):
    """A conversation report was voided, or its workplace or reporter changed. Fetch it.

    A new report is announced only by `conversation_logged`, so a copy needs both events.
    """

    conversation_id: UUID
