"""Stops officers' messages, and pauses those whose author may no longer send them.

Authority is checked before every batch, and by a job so that a chair is told in good time.
"""

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.contracts.recipients import GET_AUTHORITY, Authority, AuthorityRequest
from infra.database import Database, insert_ignore
from infra.database.clock_leaps import before_leap_condition
from infra.database.job_records import skip_failed_records
from infra.localisation import clock
from infra.security import context
from services.mail.lookups import Lookups
from services.mail.messages.deliveries import Delivery, settle_waiting
from services.mail.messages.models import Message, automatic_id, new_message, restored_at
from services.mail.sending.queueing import add_deliveries
from services.mail.texts.kinds import KINDS, MAILINGS_PAUSED, names_where

BY_OFFICERS_CONDITION = Message.kind.in_(names_where(lambda kind: kind.sent_by_officers))


def stop_message(session: Session, message: Message) -> None:
    """Stop sending a message, unless it is finished. The caller must hold its row lock."""
    message.paused_at = None
    waiting_condition = (Delivery.message_id == message.id) & (Delivery.state == "waiting")
    first_waiting = select(Delivery.id).where(waiting_condition).limit(1)
    if not message.is_prepared or session.scalar(first_waiting):
        message.stopped_at = clock.now()
        message.is_prepared = True
        settle_waiting(session, Delivery.message_id == message.id, "suppressed", "stopped")


def pause_messages(database: Database, lookups: Lookups) -> None:
    waiting = select(Delivery.message_id).filter_by(state="waiting")
    query = select(Message).where(~Message.is_prepared | Message.id.in_(waiting))
    with database.read_only() as session:
        # After a leap of the clock, every author's term would seem to have expired.
        query = query.where(~before_leap_condition(session, Message.created_at))
        messages = session.scalars(query.where(BY_OFFICERS_CONDITION)).all()
    for message in skip_failed_records(messages, Message.id, lambda message: message.id):
        pause_if_unauthorised(database, lookups, message)


def pause_if_unauthorised(database: Database, lookups: Lookups, message: Message) -> bool:
    """Pause the message if its author is unknown or lacks the authority. Returns whether so."""
    rules = KINDS[message.kind].sent_by_officers
    if rules is None or message.sender is None or message.unit is None:
        return False
    is_to_chosen = (message.audience or {}).get("member_ids") and not message.send_at
    needed = [*rules.responsibilities]
    if is_to_chosen:
        needed += rules.responsibilities_for_chosen
    request = AuthorityRequest(
        author=message.ordered_by, unit=message.unit, responsibilities=needed
    )
    authority = lookups.ask(GET_AUTHORITY, request)
    if not authority.is_held:
        with database.transaction() as session:
            locked = session.get_one(Message, message.id, with_for_update=True)
            if locked.ordered_by == message.ordered_by and locked.stopped_at is None:
                _pause(session, locked, authority)
    return not authority.is_held


def _pause(session: Session, message: Message, authority: Authority) -> None:
    stop_message(session, message)
    # A message that was due before a restore may have been sent, so no chair is asked to repeat it.
    if message.stopped_at is None or message.due_at < (restored_at(session) or message.due_at):
        return
    message.paused_at = message.stopped_at
    if message.board_only and authority.chair_unit != message.unit:
        return  # A chair above the board may not see its mail.
    for chair_id in authority.chair_ids:
        # The derived id gives a chair one mail about all of an author's messages.
        cause = f"paused {authority.chair_unit} {message.ordered_by} {clock.today()}"
        alert = new_message(
            id=automatic_id(chair_id, cause),
            kind=MAILINGS_PAUSED.name,
            unit=authority.chair_unit,
            is_prepared=True,
        )
        if insert_ignore(session, Message, [alert]):
            add_deliveries(session, alert, [chair_id])


def confirm_message(session: Session, message: Message) -> None:
    """Resume a locked message on the caller's authority, if it is paused."""
    if message.paused_at:
        session.execute(delete(Delivery).filter_by(message_id=message.id, reason="stopped"))
        # Starting again is harmless, because a recipient gets only one delivery.
        message.audience = (message.audience or {}) | {"after": None}
        message.is_prepared = message.audience.get("member_ids") == []
        message.due_at = max(message.due_at, clock.now())
        message.paused_at = None
        message.stopped_at = None
        message.ordered_by = context.current().caller
