from calendar import FRIDAY
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Any, TypeVar
from uuid import UUID

import structlog
from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.contracts.mail_requests import MailRequest
from infra.contracts.recipients import AudienceRequest
from infra.contracts.weeks import Officer
from infra.core.errors import DecodeError
from infra.database import insert_ignore
from infra.domain.organisation.erasures import find_erased
from infra.domain.organisation.merges import follow_merges
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import ROOT
from services.mail.automatic.schemas import (
    ActivityData,
    ActivityReleaseData,
    ActivitySeatData,
    BoardAnswerData,
    DrawData,
    JoinedData,
    SessionData,
    SessionReleaseData,
)
from services.mail.choices.preferences import MergedPerson, lock_choices
from services.mail.messages.deliveries import MAX_WAIT, Delivery
from services.mail.messages.models import (
    Message,
    automatic_id,
    event_cutoff,
    morning_of,
    new_message,
    restored_at,
)
from services.mail.messages.priorities import OTHER_FORM
from services.mail.sending.queueing import new_delivery
from services.mail.texts import kinds
from services.mail.texts.kind_types import Kind, PersonKind

log = structlog.get_logger(__name__)

Data = TypeVar("Data")
OccasionData = ActivityData | SessionData

WELCOME_PERIOD = timedelta(days=30)
WEEKS = UUID("7c0e5f1a-3b52-4d86-9a47-e1d20c6b8f35")
"""The UUID namespace for the ids of the weekly mail that officers get on Mondays."""


def new_events(
    session: Session, events: Sequence[Event[Data]], max_age: timedelta = MAX_WAIT
) -> list[Event[Data]]:
    """Return the events that are recent enough to cause mail.

    They are at most `max_age` old, and happened after this database was created or restored.
    """
    cutoff = event_cutoff(session)
    oldest = clock.now() - max_age
    unsent = [event for event in events if datetime.fromisoformat(event.time) >= cutoff]
    recent = [event for event in unsent if datetime.fromisoformat(event.time) >= oldest]
    if count := len(unsent) - len(recent):
        log.warning("late_mail_dropped", count=count)
    return recent


def queue_welcomes(session: Session, events: Sequence[Event[JoinedData]]) -> None:
    """Queue a welcome message for each member who has recently joined.

    Events that only correct an earlier one are skipped. So are imported members, whom an earlier
    system may have welcomed.
    """
    welcomes = {}
    for event in new_events(session, events, WELCOME_PERIOD):
        join = event.data
        may_be_new = join.revision is None or join.previous_left_on is not None
        day = join.joined_on
        is_recent = isinstance(day, date) and day >= clock.today() - WELCOME_PERIOD
        if not (may_be_new and is_recent):
            continue
        message_id = automatic_id(join.member_id, f"welcome {join.previous_left_on}")
        message = _message_for(event, id=message_id, kind=kinds.WELCOME.name)
        if not join.imported:
            welcomes[message] = [join.member_id]
        elif join.previous_left_on is not None:
            # A return that is published again looks new, and lacks `imported`. A message without
            # recipients takes the id, so that no welcome is sent then either.
            welcomes[message] = []
    _queue(session, welcomes)


def notify_participant(
    session: Session, event: Event[OccasionData], kind: Kind, person_id: UUID | None
) -> None:
    """Queue a message to one participant of an activity or course session."""
    message = _occasion_message(event, kind)
    data = event.data
    if person_id is None or message is None:
        return
    if isinstance(data, ActivityReleaseData | SessionReleaseData):
        # Derive the id, because a restored service publishes the release again with a new event id.
        message.id = automatic_id(person_id, f"released {message.about_id} {data.seat_changes}")
    else:
        # Only a release names a merged member on purpose, which is when the merge is voided.
        lock_choices(session)
        person_id = follow_merges(session, MergedPerson, [person_id])[person_id].last_id
    # Anybody can sign up a guest with any e-mail address, so that is mail from a public form.
    is_guest = isinstance(data, ActivitySeatData) and data.member_id is None
    _queue(session, {message: [person_id]}, priority=OTHER_FORM if is_guest else kind.priority)


def notify_participants(session: Session, event: Event[OccasionData], kind: Kind) -> None:
    """Queue a message to all participants of an activity or course session."""
    if message := _occasion_message(event, kind):
        insert_ignore(session, Message, [message])


def _occasion_message(event: Event[OccasionData], kind: Kind) -> Message | None:
    """Build the message about an activity or course session. None for a series' later dates."""
    data = event.data
    if isinstance(data, SessionData):
        about_id = data.session_id
        about_ids = []
    else:
        about_id = data.activity_id
        about_ids = [str(activity_id) for activity_id in data.activity_ids or ()]
    if about_ids and about_ids[0] != str(about_id):
        return None
    return _message_for(
        event, kind=kind.name, source=event.source, about_id=about_id, about_ids=about_ids or None
    )


def queue_notice(
    session: Session,
    event: Event[object],
    kind: Kind,
    addressee_ids: Sequence[UUID],
    **columns: Any,
) -> None:
    """Queue a message to each addressee, dated at the time of the event."""
    happened_at = datetime.fromisoformat(event.time)
    message = _message_for(event, kind=kind.name, created_at=happened_at, **columns)
    _queue(session, {message: addressee_ids})


def queue_requested_mail(session: Session, event: Event[MailRequest]) -> None:
    """Queue the mail that a service asks for. Raises DecodeError, a dead letter, if it may not."""
    request = event.data
    kind = kinds.KINDS.get(request.kind)
    if kind is None or kind.requested_by != event.source:
        raise DecodeError(
            f"{event.source} may not request this `kind` of mail. See `requested_by` in kinds.py",
            event.type,
        )
    to_ids = request.to_ids
    # A merge may have been voided since, and must not divert a warning to another person.
    if isinstance(kind, PersonKind) and not kind.is_security:
        lock_choices(session)
        to_ids = [end.last_id for end in follow_merges(session, MergedPerson, to_ids).values()]
    about = {"source": event.source, "about_id": request.about_id}
    queue_notice(session, event, kind, to_ids, unit=request.unit, day=request.day, **about)


def invite_panel(session: Session, event: Event[DrawData]) -> None:
    draw = event.data
    message = new_message(
        AudienceRequest(units=[ROOT], draw_id=draw.draw_id),
        id=draw.draw_id,
        correlation_id=event.correlation_id,
        kind=kinds.PANEL.name,
        source=event.source,
        about_id=draw.wave_id,
        unit=ROOT,
    )
    insert_ignore(session, Message, [message])


def queue_board_answer(session: Session, event: Event[BoardAnswerData]) -> None:
    """Queue the board's answer to all who were asked, even if they have moved or did not vote."""
    answer = event.data
    audience = AudienceRequest(
        units=answer.units,
        only_confirmed=True,
        confirmed_by=answer.opened_at,
        in_units_since=clock.day_of(answer.opened_at),
    )
    message = new_message(
        audience,
        id=automatic_id(answer.consultation_id, "board answer"),
        correlation_id=event.correlation_id,
        kind=kinds.BOARD_ANSWER.name,
        source=event.source,
        about_id=answer.consultation_id,
        unit=answer.unit,
    )
    insert_ignore(session, Message, [message])


def reminder_day(session: Session) -> date | None:
    """Return tomorrow's date if it is time to send tomorrow's reminders, and otherwise None."""
    morning = morning_of(clock.today())
    restored = restored_at(session)
    if clock.now() < morning or (restored is not None and restored >= morning):
        return None
    return clock.today() + timedelta(days=1)


def queue_reminders(session: Session, source: str, occasion_ids: Sequence[UUID], day: date) -> None:
    """Queue a reminder to the participants of each activity or course session held on `day`."""
    messages = [
        new_message(
            id=automatic_id(occasion_id, f"reminder {day}"),
            kind=kinds.REMINDER.name,
            source=source,
            about_id=occasion_id,
        )
        for occasion_id in occasion_ids
    ]
    insert_ignore(session, Message, messages)


def is_monday_mail_due(session: Session) -> bool:
    """Whether it is time for the weekly mail to officers, which is sent on Mondays from 09:00.

    If the service was down all Monday, the mail is sent on the first weekday on which it runs.
    """
    today = clock.today()
    monday_morning = morning_of(clock.monday_of(today))
    queued_condition = exists().where(
        Message.kind == kinds.WEEK.name, Message.created_at >= monday_morning
    )
    is_time = today.weekday() <= FRIDAY and morning_of(today) <= clock.now()
    is_time = is_time and event_cutoff(session) < monday_morning
    return is_time and not session.scalar(select(queued_condition))


def queue_monday_mail(session: Session, officers: Sequence[Officer]) -> None:
    """Queue the weekly mail to each unit's officers. A second call that week adds nothing."""
    member_ids: dict[str, set[UUID]] = defaultdict(set)
    for officer in officers:
        member_ids[officer.unit].add(officer.member_id)
    recipients = {}
    for unit, ids in sorted(member_ids.items()):
        message_id = automatic_id(WEEKS, f"{unit} {clock.monday_of(clock.today())}")
        recipients[new_message(id=message_id, kind=kinds.WEEK.name, unit=unit)] = ids
    _queue(session, recipients)


def _message_for(event: Event[object], **columns: Any) -> Message:
    return new_message(correlation_id=event.correlation_id, **{"id": event.id} | columns)


def _queue(
    session: Session, recipients: Mapping[Message, Collection[UUID]], **delivery_columns: Any
) -> None:
    """Store the messages that are new, with a delivery to each recipient who is not erased."""
    if not recipients:
        return
    lock_choices(session)
    messages: dict[UUID, Message] = {}
    for message in recipients:
        message.is_prepared = True
        messages.setdefault(message.id, message)
    new = [messages[key] for key in insert_ignore(session, Message, [*messages.values()])]
    erased = find_erased(session, {person for message in new for person in recipients[message]})
    rows = [
        new_delivery(message, person) | delivery_columns
        for message in new
        for person in {*recipients[message]} - erased
    ]
    insert_ignore(session, Delivery, rows)
