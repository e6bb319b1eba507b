"""Makes the mail due that a wrong clock has dated far ahead, once that clock has been put right."""

from sqlalchemy import case, delete, select, update
from sqlalchemy.orm import Session

from infra.database.clock_leaps import misdated_condition
from infra.database.job_records import take_batch
from infra.localisation import clock
from services.mail.messages.deliveries import BEGUN, Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import BULK, CODE
from services.mail.sending.quota import QuotaUse

BATCH_SIZE = 500


def redate_mail(session: Session) -> bool:
    """Date a batch of misdated, unsent mail now. Returns whether there was any."""
    now = clock.now()
    # Naming every priority lets the index of the queue find the rows.
    unsent = select(Delivery).where(
        Delivery.state.in_(("waiting", *BEGUN)),
        Delivery.priority.in_(range(CODE, BULK + 1)),
        misdated_condition(Delivery.due_at),
    )
    batch = unsent.limit(BATCH_SIZE).with_for_update(skip_locked=True)
    deliveries = take_batch(session, batch, id_column=Delivery.id)
    for delivery in deliveries:
        delivery.due_at = now
    message_ids = {delivery.message_id for delivery in deliveries}
    # A scheduled message is rightly due far ahead, so its `created_at` tells.
    unprepared = select(Message.id).filter_by(is_prepared=False)
    unprepared = unprepared.where(misdated_condition(Message.created_at))
    message_ids.update(session.scalars(unprepared.limit(BATCH_SIZE)))
    if message_ids:
        created_at = case((Message.created_at > now, now), else_=Message.created_at)
        # An officer has chosen `send_at`, so a message that has not begun still waits for that.
        is_scheduled = ~Message.is_prepared & Message.send_at.is_not(None)
        due_at = case((is_scheduled | (Message.due_at < now), Message.due_at), else_=now)
        messages = update(Message).where(Message.id.in_(message_ids))
        session.execute(messages.values(created_at=created_at, due_at=due_at))
    session.execute(delete(QuotaUse).where(misdated_condition(QuotaUse.used_at)))
    return bool(message_ids)
