"""Adds deliveries to the queue, with the priority of their message's kind."""

from collections.abc import Collection
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.database import insert_ignore
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.texts.kinds import KINDS


def add_deliveries(
    session: Session,
    message: Message,
    addressee_ids: Collection[UUID],
    obstacle: str | None = None,
    **columns: Any,
) -> None:
    """Add a delivery for each addressee. `obstacle` is a reason not to send it, if any."""
    rows = [
        new_delivery(message, addressee_id, obstacle) | columns for addressee_id in addressee_ids
    ]
    insert_ignore(session, Delivery, rows)


def new_delivery(
    message: Message, addressee_id: UUID, obstacle: str | None = None
) -> dict[str, Any]:
    return {
        "id": uuid4(),
        "addressee_id": addressee_id,
        "message_id": message.id,
        "priority": KINDS[message.kind].priority,
        "state": "suppressed" if obstacle else "waiting",
        "reason": obstacle,
        "due_at": message.due_at,
        "attempts": 0,
    }
