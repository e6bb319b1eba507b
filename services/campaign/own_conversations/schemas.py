from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import Count, Day, NewId
from services.campaign.conversations.events import Arena
from services.campaign.fields import FIRST_DAY, Topics

MAX_PER_DAY = 100


@dataclass(frozen=True, kw_only=True)
class OwnConversationRequest:
    """Conversations of the last 14 days. `topics` appear only in counts, from the next day."""

    id: NewId = field(default_factory=new_id)
    arena: Arena
    held_on: Annotated[date, Day(FIRST_DAY)]
    count: Annotated[int, Count(1, MAX_PER_DAY)] = 1
    topics: Topics = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class OwnConversation:
    """A member's report. After 14 days, only an officer can void it."""

    id: UUID
    arena: Arena
    held_on: date
    count: Annotated[int, Count(1)]
    can_void: bool


@dataclass(frozen=True, kw_only=True)
class OwnVoidRequest:
    pass
