"""Queues the mail that follows from an event: welcomes, notices, surveys and a board's answers.

If the recipients are known, `queue_with_deliveries` stores the `Message` and their deliveries.
Otherwise only the message is stored, and `sending/preparation.py` later looks up its audience.

A message whose id is already stored is ignored. The id is therefore the event's id, or is derived
from the message's cause with `automatic_id`, so that one cause never gives two messages.
"""

from collections.abc import Callable, Sequence
from datetime import date, datetime, timedelta
from typing import Any, TypeVar
from uuid import UUID

import structlog
from sqlalchemy.orm import Session

from infra.contracts.mail_requests import MailRequest
from infra.contracts.recipients import AudienceRequest
from infra.core.errors import DecodeError
from infra.database import insert_ignore
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import ROOT
from services.mail.automatic.schemas import (
    BoardAnswerData,
    DrawData,
    JoinedData,
)
from services.mail.automatic.storing import (
    lock_and_follow_merges,
    message_for,
    queue_with_deliveries,
)
from services.mail.messages.deliveries import MAX_WAIT
from services.mail.messages.models import (
    Message,
    automatic_id,
    event_cutoff,
)
from services.mail.texts import kinds
from services.mail.texts.kind_types import Kind, PersonKind, RecordMailKind

log = structlog.get_logger(__name__)

Data = TypeVar("Data")

WELCOME_PERIOD = timedelta(days=30)


def new_events(
    session: Session,
    events: Sequence[Event[Data]],
    max_age: timedelta = MAX_WAIT,
    *,
    is_notice: Callable[[Data], bool] = lambda _: False,
) -> list[Event[Data]]:
    """Return the events that are recent enough to cause mail.

    They happened after this database was created or restored, and are at most `max_age` old. An
    event that causes a notice, which is mail that `must_arrive`, may be older.
    """
    cutoff = event_cutoff(session)
    after_cutoff = [event for event in events if datetime.fromisoformat(event.time) >= cutoff]
    # A stored message keeps its event from causing a second notice, but only until it is deleted.
    recent = [
        event
        for event in after_cutoff
        if _age_of(event) <= (RETENTION.mail if is_notice(event.data) else max_age)
    ]
    late_count = len(after_cutoff) - len(recent)
    if late_count:
        log.warning("late_mail_dropped", count=late_count)
    return recent


def notice_events(session: Session, events: Sequence[Event[Data]]) -> list[Event[Data]]:
    """Return the `new_events` among events that all cause notices."""
    return new_events(session, events, is_notice=lambda _: True)


def is_request_for_notice(request: MailRequest) -> bool:
    kind = kinds.KINDS.get(request.kind)
    return kind is not None and kind.must_arrive


def _age_of(event: Event[object]) -> timedelta:
    return clock.now() - datetime.fromisoformat(event.time)


def queue_welcomes(session: Session, events: Sequence[Event[JoinedData]]) -> None:
    """Queue a welcome for each member who has recently joined or rejoined.

    Imported members get none, because an earlier system may have welcomed them.
    """
    to_confirmed: dict[Message, list[UUID]] = {}
    to_unconfirmed: dict[Message, list[UUID]] = {}
    for event in new_events(session, events, WELCOME_PERIOD):
        join = event.data
        if not _may_need_welcome(join):
            continue
        # Each of a member's memberships has its own `previous_left_on`, and so its own welcome.
        message_id = automatic_id(join.member_id, f"welcome {join.previous_left_on}")
        message = message_for(event, id=message_id, kind=kinds.WELCOME.name)
        recipients = to_confirmed if join.confirmed_at else to_unconfirmed
        if not join.imported:
            recipients[message] = [join.member_id]
        elif join.is_rejoining:
            # An import says that Anna has rejoined. If that event is later published again, it
            # lacks `imported`, and she would be welcomed. Prevent that by storing the message now,
            # without recipients.
            recipients[message] = []
    queue_with_deliveries(session, to_confirmed)
    # Screening would set this priority too, but only once the quota has room for mailings.
    queue_with_deliveries(session, to_unconfirmed, priority=kinds.WELCOME.visitor_priority)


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


def queue_notice(
    session: Session,
    event: Event[object],
    kind: Kind,
    addressee_ids: Sequence[UUID],
    **columns: Any,
) -> None:
    """Queue a message to each addressee, dated at the time of the event."""
    happened_at = datetime.fromisoformat(event.time)
    message = message_for(event, kind=kind.name, created_at=happened_at, **columns)
    if isinstance(kind, RecordMailKind) and _age_of(event) > MAX_WAIT:
        # Its record may be gone. Let it expire, which the doctor counts, and not seem outdated.
        message.due_at = happened_at
    queue_with_deliveries(session, {message: addressee_ids})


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
        to_ids = lock_and_follow_merges(session, to_ids)
    about = {"source": event.source, "about_id": request.about_id}
    queue_notice(session, event, kind, to_ids, unit=request.unit, day=request.day, **about)


def invite_panel(session: Session, event: Event[DrawData]) -> None:
    """Queue the member panel's survey to the random sample of members that has been drawn."""
    draw = event.data
    message = message_for(
        event,
        audience=AudienceRequest(units=[ROOT], draw_id=draw.draw_id),
        id=draw.draw_id,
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
    message = message_for(
        event,
        audience=audience,
        id=automatic_id(answer.consultation_id, "board answer"),
        kind=kinds.BOARD_ANSWER.name,
        source=event.source,
        about_id=answer.consultation_id,
        unit=answer.unit,
    )
    insert_ignore(session, Message, [message])
