"""The table of messages, with the ids and times that are needed to queue a message."""

from datetime import UTC, date, datetime, time
from typing import Any
from uuid import UUID, uuid3

import orjson
from sqlalchemy import JSON, LargeBinary, String, Text, false, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.recipients import AudienceRequest
from infra.database import UtcDateTime
from infra.database.idempotent_create import Replayable
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.security import context

MAX_KIND_LENGTH = 60


class Message(Replayable):
    """A message to one or many recipients. It stores no e-mail address.

    An officer writes it, or Samtal sends it automatically. Each recipient then gets a `Delivery`.
    """

    __tablename__ = "message"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(MAX_KIND_LENGTH))
    # The record that the message concerns, such as an activity, and the service that owns it. For
    # several dates of a series, `about_ids` has all their ids.
    source: Mapped[str | None] = mapped_column(String(20))
    about_id: Mapped[UUID | None]
    about_ids: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))
    # An officer's message has these three.
    unit: Mapped[str | None] = mapped_column(String(64))
    subject: Mapped[str | None] = mapped_column(String(200))
    text: Mapped[str | None] = mapped_column(Text)
    # The role, the day and the connected system that an automatic message concerns.
    role: Mapped[str | None] = mapped_column(String(200))
    day: Mapped[date | None]
    connection_name: Mapped[str | None] = mapped_column(String(64))
    # The query for the recipients, or None for the participants of `about_id`. Recipients are
    # fetched a page at a time, and the query's "after" is the cursor of the next page.
    audience: Mapped[dict[str, Any] | None] = mapped_column(JSON(none_as_null=True))
    # True once every recipient has a delivery.
    is_prepared: Mapped[bool]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    # When sending may start. It is `send_at` at first, if that is set, and a resend moves it.
    due_at: Mapped[datetime] = mapped_column(UtcDateTime)
    # When sending was stopped, by an officer or by a pause (see `paused_at`).
    stopped_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    # A hash of the officer's request, by which a retry of the request is recognised.
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    # The member id of the officer who wrote the message.
    creator: Mapped[UUID | None]
    # The subject of the token that last sent, resent or confirmed the message.
    ordered_by: Mapped[str | None] = mapped_column(Text)
    # Set with `stopped_at` if `ordered_by` has lost the right to send. It then waits for a chair.
    paused_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    # Whether it is from a unit's board to itself.
    board_only: Mapped[bool] = mapped_column(default=False, server_default=false())
    # Whether it invites members to a meeting that takes decisions.
    is_summons: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The time that the officer chose, or None for at once.
    send_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    # Each attachment's name and size. `encoded_files` has their MIME parts.
    files: Mapped[list[dict[str, Any]] | None] = mapped_column(JSON(none_as_null=True))
    correlation_id: Mapped[str | None] = mapped_column(String(64))
    traceparent: Mapped[str | None] = mapped_column(String(55))
    encoded_files: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)

    @property
    def occasion_ids(self) -> list[UUID]:
        if self.about_ids:
            return [UUID(about_id) for about_id in self.about_ids]
        return [self.about_id] if self.about_id else []

    @property
    def is_to_prospects(self) -> bool:
        return (self.audience or {}).get("member_list") == "prospects"

    @property
    def is_to_debtors(self) -> bool:
        return bool((self.audience or {}).get("is_to_debtors"))


TO_DEBTORS_CONDITION = Message.audience["is_to_debtors"].as_boolean().is_(True)


MORNING = time(9, tzinfo=clock.TIME_ZONE)


def new_message(audience: AudienceRequest | None = None, **values: Any) -> Message:
    """Build a message that is due now and has no deliveries yet. `values` are its columns."""
    now = clock.now()
    # The column holds JSON, so the request's ids and dates have to become text.
    audience_json = orjson.loads(orjson.dumps(audience)) if audience else None
    defaults = {
        "audience": audience_json,
        "is_prepared": False,
        "created_at": now,
        "due_at": now,
        "correlation_id": context.current().correlation_id,
        "traceparent": context.current().traceparent,
    }
    return Message(**(defaults | values))


def automatic_id(about_id: UUID, cause: str) -> UUID:
    """Derive an automatic message's id from its cause, so that one cause gives one message."""
    return uuid3(about_id, cause)


def is_automatic_id(message_id: UUID) -> bool:
    """Whether the id is of the version that `automatic_id` makes. Clients may not use such ids."""
    return message_id.version == 3


def morning_of(day: date) -> datetime:
    return datetime.combine(day, MORNING).astimezone(UTC)


def restored_at(session: Session) -> datetime | None:
    """Return when the database was last restored from a backup, or None.

    Mail that was due before then may already have been sent, even if it is stored as waiting.
    """
    return session.scalar(select(FeedHead.restored_at))


def event_cutoff(session: Session) -> datetime:
    """Return when this database was created or restored. No mail is sent about earlier events."""
    return session.scalars(select(func.coalesce(FeedHead.restored_at, FeedHead.created_at))).one()
