"""Creates a Delivery row for each recipient of a message, one page of recipients at a time.

Each run of the job adds one page to each due message, and stores in `audience["after"]` where the
next page begins. After the last page, the message `is_prepared`.
"""

from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import AudiencePage, AudienceRequest, Question
from infra.core.errors import NotFound, Unavailable
from infra.database import Database
from infra.database.clock_leaps import before_leap_condition
from infra.database.job_records import not_skipped_condition, skip_failed_records
from infra.localisation import clock
from infra.validation.schema import load
from services.mail.lookups import Lookups
from services.mail.messages.deliveries import Delivery, settle_waiting
from services.mail.messages.models import Message, morning_of
from services.mail.messages.summoned import find_summoned
from services.mail.preferences.preferences import unsubscribed
from services.mail.preferences.reminder_limit import lock_reminded
from services.mail.sending.queueing import add_deliveries
from services.mail.sending.stopping import pause_if_unauthorised
from services.mail.texts.kinds import KINDS, choice_of

MAX_MESSAGES = 20


def prepare_messages(database: Database, lookups: Lookups) -> bool:
    """Create Delivery rows for a page of each due message. Returns whether any page was added."""
    with database.read_only() as session:
        messages = find_due_messages(session)
    has_progressed = False
    for message in skip_failed_records(messages, Message.id, lambda message: message.id):
        with suppress(Unavailable):  # A service is down. The next run tries this message again.
            if pause_if_unauthorised(database, lookups, message):
                continue
            if KINDS[message.kind].asks_question and _postpone(database, lookups, message):
                continue
            _add_page(database, message.id, _next_page(database, lookups, message))
            has_progressed = True
    return has_progressed


def find_due_messages(session: Session) -> Sequence[Message]:
    """Return the newest unprepared messages, so that old ones that are stuck hold up no others."""
    query = select(Message).where(~Message.is_prepared, Message.due_at <= clock.now())
    # A leap of the clock must not send a scheduled message early.
    query = query.where(
        not_skipped_condition(Message.id), ~before_leap_condition(session, Message.created_at)
    )
    return session.scalars(query.order_by(Message.due_at.desc()).limit(MAX_MESSAGES)).all()


def _postpone(database: Database, lookups: Lookups, message: Message) -> bool:
    """Postpone an invitation to a consultation or survey until it opens. Returns whether it did."""
    if not message.source or not message.about_id:
        return False
    try:
        question = lookups.question(message.source, message.about_id)
    except NotFound:
        return False  # It has been deleted, so the sender will drop the deliveries.
    if question.opens_at <= clock.now():
        return False
    with database.transaction() as session:
        session.get_one(Message, message.id).due_at = _invitation_time(question)
    return True


def _invitation_time(question: Question) -> datetime:
    """Return when the question opens, or 09:00 if it opens earlier that day and is still open."""
    morning = morning_of(clock.day_of(question.opens_at))
    return morning if question.opens_at < morning < question.closes_at else question.opens_at


def _next_page(database: Database, lookups: Lookups, message: Message) -> AudiencePage:
    """Fetch the next page of the message's audience, or without one, all its participants."""
    if message.audience is None:
        return _only_page(_find_participants(database, lookups, message))
    try:
        if message.is_to_debtors:
            request = {name: message.audience.get(name) for name in ("units", "after")}
            return lookups.debtor_page(load(AudienceRequest, request))
        return lookups.audience_page(load(AudienceRequest, message.audience))
    except NotFound:
        return _only_page([])


def _find_participants(database: Database, lookups: Lookups, message: Message) -> list[UUID]:
    people: list[UUID] = []
    with suppress(NotFound):  # The activity or course session has been deleted.
        for occasion_id in message.occasion_ids:
            participants = lookups.participants(message.source or "", occasion_id)
            people += participants.seated
            if not KINDS[message.kind].skips_waiting_list:
                people += participants.waiting
            if KINDS[message.kind].reaches_summoned:
                meeting = lookups.occasion(message.source or "", occasion_id)
                people += find_summoned(database, lookups, meeting, participants)
    return people


def _only_page(people: list[UUID]) -> AudiencePage:
    """Treat everybody as reachable. The sender finds those who are not, just before sending."""
    return AudiencePage(reachable=people, no_address=[], bounced_before=[], next=None)


def _add_page(database: Database, message_id: UUID, page: AudiencePage) -> None:
    """Add the deliveries for one page of recipients. Adding the same page twice is harmless."""
    with database.transaction() as session:
        message = session.get_one(Message, message_id, with_for_update=True)
        if message.is_prepared:
            return
        if message.audience is None:
            _supersede(session, message)
        # A delivery with an obstacle is stored as suppressed. Add those first, because a recipient
        # keeps the first delivery that is added.
        if KINDS[message.kind].has_reminder_limit:
            recently_reminded = lock_reminded(session, page.ids)
            add_deliveries(session, message, recently_reminded, obstacle="reminded")
        opted_out = unsubscribed(session, choice_of(message), page.reachable)
        add_deliveries(session, message, opted_out, obstacle="unsubscribed")
        add_deliveries(session, message, page.no_address, obstacle="no_address")
        add_deliveries(session, message, page.bounced_before, obstacle="bounced_before")
        add_deliveries(session, message, {*page.reachable} - opted_out)
        message.is_prepared = page.next is None
        if message.audience is not None and page.next is not None:
            message.audience = message.audience | {"after": str(page.next)}


def _supersede(session: Session, message: Message) -> None:
    """Cancel the unsent deliveries of other messages of this kind about the same dates.

    For example, an activity that is moved twice needs only one notice. It does not matter which of
    the two is sent, because a notice's content is read at the time of sending.
    """
    covered = set(message.occasion_ids)
    same_topic_condition = Message.about_id.in_(covered) & (Message.kind == message.kind)
    others = session.scalars(select(Message).where(same_topic_condition, Message.id != message.id))
    ids = [other.id for other in others if covered.issuperset(other.occasion_ids)]
    if ids:
        settle_waiting(session, Delivery.message_id.in_(ids), "suppressed", "outdated")
