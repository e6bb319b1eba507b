from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.observability.record_log import Outcome, Record
from infra.programme.vocabulary import ARENAS
from infra.validation.fields import ChoiceField, StrictInt, UnitCode
from services.campaign.events import CampaignEvent

MAX_COUNT = 500
Arena = Annotated[str, ChoiceField(*ARENAS)]
ConversationCount = Annotated[int, StrictInt(1, MAX_COUNT)]


@dataclass(frozen=True, kw_only=True)
class ConversationEvent(CampaignEvent):
    conversation_id: UUID
    unit: UnitCode
    arena: Arena
    online: bool
    held_on: date
    count: ConversationCount
    campaign_id: UUID | None = None

    def _as_record(self, outcome: Outcome) -> Record:
        return Record(
            "conversation", outcome, self.unit, self.conversation_id, self.held_on, self.count
        )


@dataclass(frozen=True, kw_only=True)
class ConversationLogged(ConversationEvent, subject="conversation/{conversation_id}"):
    """A volunteer reported `count` conversations, held on one day in one unit."""

    corrects: UUID | None = None

    def log_record(self) -> Record:
        return replace(self._as_record("counted"), corrects=self.corrects)


@dataclass(frozen=True, kw_only=True)
class ConversationVoided(ConversationEvent, subject="conversation/{conversation_id}"):
    """A conversation report was voided. The fields repeat the report's values."""

    def log_record(self) -> Record:
        return self._as_record("voided")


@dataclass(frozen=True, kw_only=True)
class ConversationChanged(CampaignEvent, subject="conversation/{conversation_id}"):
    """A conversation report was voided, or its workplace or reporter changed. Fetch it.

    A new report is announced only by `conversation_logged`, so a copy needs both events.
    """

    conversation_id: UUID
