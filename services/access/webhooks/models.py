from collections.abc import Sequence
from datetime import datetime
from typing import TypedDict

from sqlalchemy import JSON, BigInteger, ForeignKey, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.contracts.public_events import PUBLIC_EVENTS
from infra.database import Base, UtcDateTime
from infra.events.event import routing_key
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

NO_FAILURE = {"failures": 0, "retry_at": None, "error": None, "failing_since": None}

PLAIN_JSON = "application/json"
CONTENT_TYPES = (PLAIN_JSON, "application/cloudevents+json")
"""Web frameworks expect the first, and CloudEvents' SDKs the second. The body is the same."""

KEPT_ATTEMPTS = 20


class StoredAttempt(TypedDict):
    """One attempt to send an event. The response's body is left out, since it could name people."""

    at: str
    position: int
    event_id: str
    type: str
    request_id: str
    http_status: int | None
    error: str | None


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
    content_type: Mapped[str] = mapped_column(String(40), server_default=PLAIN_JSON)

    def subscribes_to(self, event_type: str) -> bool:
        if event_type not in PUBLIC_EVENTS:
            return False
        has_source = event_type.partition(".")[0] in self.events
        return event_type in self.events or (
            has_source and not event_type.startswith(OPERATOR_EVENTS)
        )

    def routing_keys(self, source: str) -> list[str]:
        """Return the names of the events that the webhook gets from the service `source`."""
        return [
            routing_key(event_type)
            for event_type in PUBLIC_EVENTS
            if event_type.startswith(f"{source}.") and self.subscribes_to(event_type)
        ]


class FeedPosition(Base):
    """How far a webhook has read one event feed, and when to retry a failure.

    While a replica sends the next event, `leased_until` keeps the other replicas from doing so.
    `start_position` and `started_at` say where and when the webhook began to follow the feed.
    `attempts` are the latest KEPT_ATTEMPTS, newest first.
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
    failing_since: Mapped[datetime | None] = mapped_column(UtcDateTime)
    retry_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    error: Mapped[str | None] = mapped_column(String(200))
    delivered_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    leased_until: Mapped[datetime | None] = mapped_column(UtcDateTime)
    attempts: Mapped[Sequence[StoredAttempt]] = mapped_column(JSON, server_default="[]")

    @property
    def is_stopped(self) -> bool:
        """Whether delivery has been given up, and must be resumed by hand."""
        return self.failures > 0 and self.retry_at is None
