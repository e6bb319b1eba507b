"""The stage "claim": leases the next due deliveries, as far as the quota and the relay allow."""

from collections.abc import Collection

from sqlalchemy.orm import Session

from infra.config.mail_settings import MailSettings, Quota
from infra.database.queries import rows_by_id
from services.mail.messages import deliveries
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.sending import relay_pauses
from services.mail.sending.batch import BATCH_SECONDS, Attempt, Batch, RelayState
from services.mail.sending.quota import count_remaining, reserve

BATCH_SIZE = 25


def next_priority(session: Session, quota: Quota | None, priorities: Collection[int]) -> int | None:
    """Return the most urgent of `priorities` that has mail which may be sent now, or None."""
    if quota:
        remaining = count_remaining(session, quota)
        priorities = [priority for priority in priorities if remaining[priority]]
    sendable_condition = relay_pauses.sendable_condition(relay_pauses.read_relay(session))
    return deliveries.first_due_priority(session, priorities, sendable_condition)


def claim_batch(session: Session, mail: MailSettings, priorities: Collection[int]) -> Batch | None:
    """Lease the next deliveries of these priorities. Returns None if none may be sent now."""
    # The row exists only while the SMTP relay has refused mail since it last accepted any.
    relay_row = relay_pauses.read_relay(session)
    if mail.quota or relay_row:
        # All replicas share the quota and the pause, so only one of them may decide at a time.
        relay_row = relay_pauses.lock_relay(session)

    limit = min(BATCH_SIZE, mail.rate * BATCH_SECONDS)
    if mail.quota:
        # Each priority has its own room in the quota, so the batch takes only one priority.
        priority = next_priority(session, mail.quota, priorities)
        if priority is None:
            return None
        priorities = [priority]
        limit = min(limit, count_remaining(session, mail.quota)[priority])

    if relay_row and relay_row.paused_until:
        claimed = relay_pauses.claim_probe(session, relay_row, priorities)
    else:
        claimed = deliveries.claim(session, priorities, limit)
    if not claimed:
        return None

    reservation_id = None
    if mail.quota:
        reservation_id = reserve(session, len(claimed), claimed[0].priority)
    return Batch(
        attempts=_new_attempts(session, claimed),
        relay=RelayState.REFUSING if relay_row else RelayState.ACCEPTING,
        reservation_id=reservation_id,
    )


def _new_attempts(session: Session, claimed: list[Delivery]) -> list[Attempt]:
    messages = rows_by_id(session, Message, {delivery.message_id for delivery in claimed})
    return [Attempt(delivery, messages[delivery.message_id]) for delivery in claimed]
