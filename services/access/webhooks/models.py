from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import JSON, BigInteger, ForeignKey, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.contracts.public_events import PUBLIC_EVENTS
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from services.access.connections.models import Connection, Owned

OPERATOR_EVENTS = (
    "membership.member_left.",
    "membership.member_merged.",
    "membership.membership_voided.",
)
"""Prefixes of the event types that reveal why a member left.

Only the server's operator can subscribe a webhook to them, and must name each type in full.
"""

NO_FAILURE = {"failures": 0, "retry_at": None, "error": None}


class Webhook(Owned, Base):
    """The URL to which a connection's events are sent, until the connection is revoked.

    `events` lists event types and names of services. `secret` holds the signing secrets, encrypted.
    A suspended webhook keeps its feed positions, so it gets every event when it is taken over.
    """

    __tablename__ = "webhook"

    name: Mapped[str] = mapped_column(
        ForeignKey(Connection.name, ondelete="CASCADE"), primary_key=True
    )
    url: Mapped[str] = mapped_column(String(500))
    secret: Mapped[bytes] = mapped_column(LargeBinary)
    events: Mapped[Sequence[str]] = mapped_column(JSON)

    def subscribes_to(self, event_type: str) -> bool:
        if event_type not in PUBLIC_EVENTS:
            return False
        has_source = event_type.partition(".")[0] in self.events
        return event_type in self.events or (
            has_source and not event_type.startswith(OPERATOR_EVENTS)
        )


class FeedPosition(Base):
    """How far a webhook has read one event feed, and when to retry a failure.

    While a replica sends the next event, `leased_until` keeps the other replicas from doing so.
    `start_position` and `started_at` say where and when the webhook began to follow the feed.
    """

    __tablename__ = "webhook_position"

    webhook: Mapped[str] = mapped_column(
        ForeignKey(Webhook.name, ondelete="CASCADE"), primary_key=True
    )
    source: Mapped[str] = mapped_column(String(20), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    position: Mapped[int] = mapped_column(BigInteger)
    start_position: Mapped[int] = mapped_column(BigInteger, default=0)
    started_at: Mapped[datetime] = mapped_column(UtcDateTime, default=clock.now)
    failures: Mapped[int] = mapped_column(default=0)
    retry_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    error: Mapped[str | None] = mapped_column(String(200))
    delivered_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    leased_until: Mapped[datetime | None] = mapped_column(UtcDateTime)

    @property
    def is_stopped(self) -> bool:
        """Whether delivery has been given up, and must be resumed by hand."""
        return self.failures > 0 and self.retry_at is None
