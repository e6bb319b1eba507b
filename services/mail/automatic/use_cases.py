"""Queues the mail that follows from an event, or from the time of day.

Each function stores a `Message`, in one of two ways. If the recipients are known, `_queue` also
stores their deliveries. Otherwise only the message is stored, and `sending/preparation.py` later
looks up its audience, or the participants of the activity or course session in `about_id`.

A message whose id is already stored is ignored. The id is therefore the event's id, or is derived
from the message's cause with `automatic_id`, so that one cause never gives two messages.
"""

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
    after_cutoff = [event for event in events if datetime.fromisoformat(event.time) >= cutoff]
    recent = [event for event in after_cutoff if datetime.fromisoformat(event.time) >= oldest]
    late_count = len(after_cutoff) - len(recent)
    if late_count:
        log.warning("late_mail_dropped", count=late_count)
    return recent


def queue_welcomes(session: Session, events: Sequence[Event[JoinedData]]) -> None:
    """Queue a welcome for each member who has recently joined or rejoined.

    Imported members get none, because an earlier system may have welcomed them.
    """
    recipients: dict[Message, list[UUID]] = {}
    for event in new_events(session, events, WELCOME_PERIOD):
        join = event.data
        if not _may_need_welcome(join):
            continue
        # Each of a member's memberships has its own `previous_left_on`, and so its own welcome.
        message_id = automatic_id(join.member_id, f"welcome {join.previous_left_on}")
        message = _message_for(event, id=message_id, kind=kinds.WELCOME.name)
        if not join.imported:
            recipients[message] = [join.member_id]
        elif join.is_rejoining:
            # An import says that Anna has rejoined. If that event is later published again, it
            # lacks `imported`, and she would be welcomed. Prevent that by storing the message now,
            # without recipients.
            recipients[message] = []
    _queue(session, recipients)


def _may_need_welcome(join: JoinedData) -> bool:
    """Whether the membership is recent, and this event may be the first news of it.

    Membership publishes a member's joins again when it corrects their history, for example after a
    merge is voided. A repeated first join is no news. A rejoining always passes, and the message's
    id then prevents a second welcome.
    """
    if join.is_republished and not join.is_rejoining:
        return False
    if not isinstance(join.joined_on, date):
        return False  # The day is unknown, or only its month or year is known.
    return join.joined_on >= clock.today() - WELCOME_PERIOD


def notify_participant(
    session: Session, event: Event[OccasionData], kind: Kind, person_id: UUID | None
) -> None:
    """Queue a message to one participant of an activity or course session."""
    message = _occasion_message(event, kind)
    data = event.data
    if person_id is None or message is None:
        return
    if isinstance(data, ActivityReleaseData | SessionReleaseData):
        # The person has lost a seat. A service that is restored from a backup can publish that
        # again with a new event id, but with the same value of its counter `seat_changes`.
        message.id = automatic_id(person_id, f"released {message.about_id} {data.seat_changes}")
        # Don't follow merges. Voiding a merge can release a seat, and the event then names the one
        # of the two members who lost it, whom this service may still believe to be merged.
        addressee_id = person_id
    else:
        [addressee_id] = _surviving_ids(session, [person_id])
    # Anybody can sign up a guest with any e-mail address, so that is mail from a public form.
    is_guest = isinstance(data, ActivitySeatData) and data.member_id is None
    _queue(session, {message: [addressee_id]}, priority=OTHER_FORM if is_guest else kind.priority)


def _surviving_ids(session: Session, person_ids: Collection[UUID]) -> list[UUID]:
    """Replace the id of each merged duplicate by that of the member who remains."""
    lock_choices(session)
    return [end.last_id for end in follow_merges(session, MergedPerson, person_ids).values()]


def notify_participants(session: Session, event: Event[OccasionData], kind: Kind) -> None:
    """Queue a message to all participants of an activity or course session."""
    if message := _occasion_message(event, kind):
        insert_ignore(session, Message, [message])


def _occasion_message(event: Event[OccasionData], kind: Kind) -> Message | None:
    """Build the message about an activity or course session, or return None if none is needed.

    Cancelling three dates of a series publishes three events, each with all three ids in
    `activity_ids`. Only the first date's event gives a message, which covers all three dates.
    """
    data = event.data
    if isinstance(data, SessionData):
        about_id = data.session_id
        about_ids = []
    else:
        about_id = data.activity_id
        about_ids = [str(activity_id) for activity_id in data.activity_ids or ()]
    is_later_date = bool(about_ids) and about_ids[0] != str(about_id)
    if is_later_date:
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
    # A security notice goes only to the id that was named. If this service has not yet heard that a
    # merge was voided, following the merge would send the warning to another person.
    if isinstance(kind, PersonKind) and not kind.is_security:
        to_ids = _surviving_ids(session, to_ids)
    about = {"source": event.source, "about_id": request.about_id}
    queue_notice(session, event, kind, to_ids, unit=request.unit, day=request.day, **about)


def invite_panel(session: Session, event: Event[DrawData]) -> None:
    """Queue the member panel's survey to the random sample of members that has been drawn."""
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
    if clock.now() < morning:
        return None
    if restored is not None and restored >= morning:
        # Today's reminders may have been sent already, and be missing from the restored backup.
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
    if today.weekday() > FRIDAY or clock.now() < morning_of(today):
        return False
    if event_cutoff(session) >= monday_morning:
        # The database was created or restored since then, so it cannot tell if the mail was sent.
        return False
    queued_condition = exists().where(
        Message.kind == kinds.WEEK.name, Message.created_at >= monday_morning
    )
    return not session.scalar(select(queued_condition))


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
    columns.setdefault("id", event.id)
    return new_message(correlation_id=event.correlation_id, **columns)


def _queue(
    session: Session, recipients: Mapping[Message, Collection[UUID]], **delivery_columns: Any
) -> None:
    """Store the messages that are new, with a delivery to each recipient who is not erased."""
    if not recipients:
        return
    lock_choices(session)
    messages: dict[UUID, Message] = {}
    for message in recipients:
        message.is_prepared = True  # No recipients remain to be looked up.
        messages.setdefault(message.id, message)
    inserted_ids = insert_ignore(session, Message, [*messages.values()])
    new = [messages[message_id] for message_id in inserted_ids]
    erased = find_erased(session, {person for message in new for person in recipients[message]})
    rows = [
        new_delivery(message, person) | delivery_columns
        for message in new
        for person in set(recipients[message]) - erased
    ]
    insert_ignore(session, Delivery, rows)
