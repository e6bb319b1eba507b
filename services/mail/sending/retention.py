"""Deletes old messages and their deliveries."""

from sqlalchemy import ColumnElement, delete, exists, select
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.mail.messages.deliveries import SENDING, Delivery
from services.mail.messages.models import Message
from services.mail.texts.kind_types import Retention
from services.mail.texts.kinds import names_where

BATCH_SIZE = 500


def delete_old_messages(session: Session, limit: int = BATCH_SIZE) -> bool:
    """Delete up to `limit` old deliveries or messages. Returns whether any were deleted."""
    old_condition = Message.created_at < clock.now() - RETENTION.mail
    form_condition = _retention_condition(Retention.AS_FORMS)
    unsent_delivery_condition = exists().where(
        Delivery.message_id == Message.id, Delivery.state.in_(("waiting", SENDING))
    )
    sent_condition = _retention_condition(Retention.AS_FORMS_ONCE_SENT) & ~unsent_delivery_condition
    short_lived_condition = form_condition | sent_condition
    old_condition |= short_lived_condition & (Message.created_at < clock.now() - RETENTION.forms)
    oldest = select(Message.id).where(old_condition).order_by(Message.created_at).limit(limit)
    message_ids = take_batch(session, oldest, id_column=Message.id)
    deliveries = select(Delivery.id).where(Delivery.message_id.in_(message_ids)).limit(limit)
    if delivery_ids := session.scalars(deliveries).all():
        session.execute(delete(Delivery).where(Delivery.id.in_(delivery_ids)))
    elif message_ids:
        session.execute(delete(Message).where(Message.id.in_(message_ids)))
    return bool(message_ids)


def _retention_condition(retention: Retention) -> ColumnElement[bool]:
    return Message.kind.in_(names_where(lambda kind: kind.retention is retention))
