"""Lets a member get one reminder of the fee in 30 days, by e-mail or letter, whoever sends it."""

from collections.abc import Collection
from datetime import datetime, timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra.contracts.recipients import DebtorPage
from infra.database import AdvisoryLock, advisory_lock
from infra.domain.organisation.merges import follow_merges, with_duplicates
from infra.localisation import clock
from services.mail.messages.deliveries import ADDRESS_FAULTS, BEGUN, Delivery, settle_waiting
from services.mail.messages.models import TO_DEBTORS_CONDITION, Message
from services.mail.preferences.preferences import MergedPerson, unsubscribed

FEE_REMINDER_CHOICE = "reminders"
INTERVAL = timedelta(days=30)
POSSIBLY_SENT_CONDITION = Delivery.state.in_(("sent", *BEGUN)) | Delivery.reason.in_(ADDRESS_FAULTS)
ORDERED_CONDITION = POSSIBLY_SENT_CONDITION | (Delivery.state == "waiting")
_AT = func.coalesce(Delivery.sent_at, Delivery.due_at)


def last_reminded(
    session: Session,
    ids: Collection[UUID],
    counted_condition: ColumnElement[bool] = ORDERED_CONDITION,
) -> dict[UUID, datetime]:
    """Return the time of each member's last reminder, including those to merged duplicates."""
    ends = follow_merges(session, MergedPerson, with_duplicates(session, MergedPerson, ids))
    query = select(Delivery.addressee_id, _AT).join(Message).where(TO_DEBTORS_CONDITION)
    rows = session.execute(
        query.where(Delivery.addressee_id.in_(ends), counted_condition).order_by(_AT)
    )
    return {ends[person_id].last_id: time for person_id, time in rows if person_id}


def count_unwarned(session: Session, page: DebtorPage) -> int:
    """Count the lapsed who can be reminded, but have not had 30 days to answer a last reminder.

    Further reminders do not restart the wait, or a diligent treasurer would prolong it for ever.
    """
    # A server that refuses every reminder would otherwise hold up its member's whole branch.
    tried_condition = POSSIBLY_SENT_CONDITION | Delivery.reason.in_(("refused", "blocked"))
    times = last_reminded(session, page.to_end, tried_condition & (clock.now() - INTERVAL >= _AT))
    warned = {
        person_id
        for person_id, at in times.items()
        if clock.day_of(at) >= page.due_on[str(person_id)]
    }
    opted_out = unsubscribed(session, FEE_REMINDER_CHOICE, page.reachable)
    return len(set(page.to_end) - warned - opted_out)


def lock_reminded(
    session: Session,
    ids: Collection[UUID],
    counted_condition: ColumnElement[bool] = ORDERED_CONDITION,
) -> set[UUID]:
    """Return those who were reminded too recently. Other senders wait for this transaction."""
    advisory_lock(session, AdvisoryLock.FEE_REMINDERS)
    times = last_reminded(session, ids, counted_condition)
    return {person_id for person_id, at in times.items() if at + INTERVAL > clock.now()}


def claim_reminder(session: Session, delivery_id: UUID, member_id: UUID) -> bool:
    """Return whether to send the reminder. If so, call `deliveries.begin` in this transaction."""
    if reminded := lock_reminded(session, [member_id], POSSIBLY_SENT_CONDITION):
        settle_waiting(session, Delivery.id == delivery_id, "suppressed", "reminded")
    return not reminded
