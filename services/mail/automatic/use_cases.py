from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any, TypeVar
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.recipients import AudienceRequest
from infra.correspondence.weeks import Officer
from infra.database import insert_ignore
from infra.events.event import Event
from infra.organisation.tree import ROOT
from services.mail.automatic.schemas import AlertData, DrawData, JoinedData
from services.mail.messages.deliveries import add_deliveries
from services.mail.messages.models import (
    Message,
    automatic_id,
    history_end,
    morning_of,
    new_message,
    restored_at,
)

Data = TypeVar("Data")

WELCOME_PERIOD = timedelta(days=30)
WEEKS = UUID("7c0e5f1a-3b52-4d86-9a47-e1d20c6b8f35")
"""The namespace of the ids of Monday's messages."""


def new_events(session: Session, events: Sequence[Event[Data]]) -> list[Event[Data]]:
    """Leave out the events from before this database, which may have been answered already."""
    end = history_end(session)
    return [event for event in events if datetime.fromisoformat(event.time) >= end]


def welcome(session: Session, events: Sequence[Event[JoinedData]]) -> None:
    """Welcome those who joined lately, once for each membership.

    A first join with a revision is a correction. A real rejoin has the member's earlier revision.
    An import welcomes nobody, since the other register may have done so.
    """
    for event in new_events(session, events):
        join = event.data
        may_be_new = join.revision is None or join.previous_left_on is not None
        if may_be_new and not join.imported and join.joined_on >= clock.today() - WELCOME_PERIOD:
            message_id = automatic_id(join.member_id, f"welcome {join.previous_left_on}")
            _write_to(session, new_message(id=message_id, kind="welcome"), join.member_id)


def notify_person(
    session: Session, event: Event[object], kind: str, about_id: UUID, person_id: UUID | None
) -> None:
    """Write to one participant of an occasion."""
    if person_id is not None:
        message = new_message(id=event.id, kind=kind, source=event.source, about_id=about_id)
        _write_to(session, message, person_id)


def notify_participants(session: Session, event: Event[object], kind: str, about_id: UUID) -> None:
    """Write to all participants of an occasion that was moved or cancelled."""
    message = new_message(id=event.id, kind=kind, source=event.source, about_id=about_id)
    insert_ignore(session, Message, [message])


def queue_notice(
    session: Session, event: Event[object], kind: str, person_ids: Sequence[UUID], **columns: Any
) -> None:
    """Queue a message to members or applicants, dated at the time of the event."""
    happened_at = datetime.fromisoformat(event.time)
    message = new_message(id=event.id, kind=kind, created_at=happened_at, **columns)
    _write_to(session, message, *person_ids)


def alert_recipients(session: Session, events: Sequence[Event[AlertData]]) -> None:
    """Tell the recipients that a harassment report waits. The events have only a day."""
    first_day = clock.day_of(history_end(session))
    for event in events:
        if clock.day_of(datetime.fromisoformat(event.time)) >= first_day:
            message = new_message(id=event.id, kind="report_waiting")
            _write_to(session, message, *event.data.member_ids)


def invite_panel(session: Session, event: Event[DrawData]) -> None:
    draw = event.data
    message = new_message(
        AudienceRequest(units=[ROOT], sender_unit=ROOT, draw_id=draw.draw_id),
        id=draw.draw_id,
        kind="panel",
        source=event.source,
        about_id=draw.wave_id,
        unit=ROOT,
    )
    insert_ignore(session, Message, [message])


def day_to_remind_of(session: Session) -> date | None:
    """Return tomorrow from the morning on, unless a restore hid what was sent today."""
    morning, restored = morning_of(clock.today()), restored_at(session)
    if clock.now() < morning or (restored is not None and restored >= morning):
        return None
    return clock.today() + timedelta(days=1)


def remind(session: Session, source: str, occasion_ids: Sequence[UUID], day: date) -> None:
    """Remind the participants of each occasion, once for each day on which it is planned."""
    messages = [
        new_message(
            id=automatic_id(each, f"reminder {day}"), kind="reminder", source=source, about_id=each
        )
        for each in occasion_ids
    ]
    insert_ignore(session, Message, messages)


def is_time_for_week(session: Session) -> bool:
    """Whether it is Monday from the morning on, and this database knows what was sent since."""
    today = clock.today()
    return today.weekday() == 0 and history_end(session) < morning_of(today) <= clock.now()


def write_to_officers(session: Session, officers: Sequence[Officer]) -> None:
    """Write about the week to each branch's officers, once a day."""
    member_ids: dict[str, set[UUID]] = defaultdict(set)
    for officer in officers:
        member_ids[officer.unit].add(officer.member_id)
    for unit, ids in sorted(member_ids.items()):
        message_id = automatic_id(WEEKS, f"{unit} {clock.today()}")
        _write_to(session, new_message(id=message_id, kind="week", unit=unit), *ids)


def _write_to(session: Session, message: Message, *person_ids: UUID) -> None:
    message.is_prepared = True
    if insert_ignore(session, Message, [message]):
        add_deliveries(session, message, person_ids)
