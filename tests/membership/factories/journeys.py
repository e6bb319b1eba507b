"""Test helpers that build and apply events from the training service."""

from dataclasses import replace
from datetime import date
from typing import Any, TypeVar
from uuid import UUID, uuid4

from infra.database import Database
from infra.events.event import Event
from services.membership.welcome.onboarding_events import CompletedData, apply_completions
from services.membership.welcome.owed_training import ObligationData, apply_obligations

OPENED = "training.obligation_opened.v1"
MET = "training.obligation_met.v1"
COMPLETED = "training.course_completed.v1"


Data = TypeVar("Data")


def training_event(event_type: str, data: Data) -> Event[Data]:
    """Build a training event with only the fields that the membership service reads."""
    return Event(uuid4(), "training", event_type, "2024-05-06T10:00:00Z", data, 1, "epoch")


def obligation_opened(
    member_id: UUID, kind: str = "digital_introduction", **changes: Any
) -> Event[ObligationData]:
    """Build an `obligation_opened` event for the member."""
    data = ObligationData(
        obligation_id=uuid4(),
        member_id=member_id,
        kind=kind,
        opened_on=date(2024, 5, 6),
        version=1,
        due_on=date(2024, 6, 6),
    )
    return training_event(OPENED, replace(data, **changes))


def obligation_met(before: Event[ObligationData], offered_on: date) -> Event[ObligationData]:
    """Build an `obligation_met` event that follows the given obligation event."""
    later = replace(before.data, version=before.data.version + 1, offered_on=offered_on)
    return training_event(MET, later)


def course_completed(
    member_id: UUID, on: date, kind: str = "digital_introduction"
) -> Event[CompletedData]:
    """Build a `course_completed` event for the member."""
    return training_event(
        COMPLETED, CompletedData(member_id=member_id, unit="0001", kind=kind, completed_on=on)
    )


def handle_obligations(database: Database, *events: Event[ObligationData]) -> None:
    """Apply obligation events in one transaction."""
    with database.transaction() as session:
        apply_obligations(session, events)


def handle_completions(database: Database, *events: Event[CompletedData], change: int = 1) -> None:
    """Apply course completion events. Pass `change=-1` to undo the completions instead."""
    with database.transaction() as session:
        apply_completions(session, events, change)
