from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant

SENDING = "sending"
"""The stored state while the mail server takes the message. Callers see it as waiting."""

STATES = ("waiting", "sent", "unknown", "bounced", "suppressed", "failed")
REASONS = {
    "waiting": ("deferred",),
    "sent": ("local_mailbox",),
    "unknown": ("interrupted", "restored"),
    "bounced": ("no_such_address", "returned"),
    "suppressed": (
        *("no_address", "bounced_before", "not_member", "unsubscribed"),
        *("left_unit", "outdated", "stopped"),
    ),
    "failed": ("refused", "expired", "unsupported_address", "error"),
}
"""Why a delivery is in each state. A waiting or sent delivery usually has no reason."""


class Delivery(Base):
    """One message to one member or prospect.

    The id is random, because it is the return address. `person_id` is None after an erasure.
    `due_at` is the earliest time of the next attempt. `offered_id` is the course session that the
    message offered. `key_digest` is the hash of the key in the message's unsubscribe link.

    `secret` is an encrypted code or invitation. It is deleted when the delivery stops waiting, and
    never sent after `expires_at`.
    """

    __tablename__ = "delivery"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    message_id: Mapped[UUID] = mapped_column(ForeignKey("message.id"))
    person_id: Mapped[UUID | None]
    priority: Mapped[int]
    state: Mapped[str] = mapped_column(String(20))
    reason: Mapped[str | None] = mapped_column(String(20))
    due_at: Mapped[datetime] = mapped_column(Instant)
    attempts: Mapped[int]
    sent_at: Mapped[datetime | None] = mapped_column(Instant)
    address_id: Mapped[UUID | None]
    offered_id: Mapped[UUID | None]
    key_digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    secret: Mapped[bytes | None] = mapped_column(LargeBinary)
    expires_at: Mapped[datetime | None] = mapped_column(Instant)
