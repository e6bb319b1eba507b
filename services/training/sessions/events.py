from dataclasses import dataclass
from uuid import UUID

from infra.validation.fields import Version
from services.training.events import TrainingFact


@dataclass(frozen=True, kw_only=True)
class SessionFact(TrainingFact):
    session_id: UUID
    version: Version


@dataclass(frozen=True, kw_only=True)
class SessionMoved(SessionFact, subject="session/{session_id}"):
    """A course session got another day, time, place or link."""


@dataclass(frozen=True, kw_only=True)
class SessionCancelled(SessionFact, subject="session/{session_id}"):
    """A course session was cancelled."""
