"""The events about course sessions. Those about their seats are in `enrolments/events.py`."""

from dataclasses import dataclass
from uuid import UUID

from infra.validation.fields import Version
from services.training.events import TrainingEvent


@dataclass(frozen=True, kw_only=True)
class SessionEvent(TrainingEvent):
    session_id: UUID
    version: Version


@dataclass(frozen=True, kw_only=True)
class SessionMoved(SessionEvent, subject="session/{session_id}"):
    """A course session got another day, time, mode, place or link."""


@dataclass(frozen=True, kw_only=True)
class SessionCancelled(SessionEvent, subject="session/{session_id}"):
    """A course session was cancelled."""


@dataclass(frozen=True, kw_only=True)
class SessionChanged(TrainingEvent, subject="session/{session_id}"):
    """A course session was added, or its details or numbers of participants changed. Fetch it."""

    session_id: UUID
