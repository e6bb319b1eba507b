from datetime import UTC, date, datetime, time
from typing import Any
from uuid import UUID, uuid3

import orjson
from sqlalchemy import JSON, LargeBinary, String, Text, false, select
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

    `about_id` is the record that the message concerns, such as an activity, and `source` is the
    service that owns it. For several dates of a series, `about_ids` has all their ids.

    `audience` is the query for the next page of recipients. Without it, the message goes to the
    participants of `about_id`. `is_prepared` is true once every recipient has a delivery.

    An officer's message has `unit`, `subject`, `text`, and the officer's member id in `creator`.
    `send_at` is the time that the officer chose. `board_only` marks mail from a unit's board to
    itself. `is_summons` marks an invitation of members to a meeting that takes decisions.

    `role`, `day` and `connection_name` are the role, the day and the connected system that an
    automatic message concerns.

    `ordered_by` is the token subject that last sent, resent or confirmed it. A message with
    `paused_at` was stopped because that author lost the right to send it, and waits for a chair.

    `files` has each attachment's name and size, and `encoded_files` has their MIME parts.
    """

    __tablename__ = "message"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(MAX_KIND_LENGTH))
    source: Mapped[str | None] = mapped_column(String(20))
    about_id: Mapped[UUID | None]
    about_ids: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))
    unit: Mapped[str | None] = mapped_column(String(64))
    subject: Mapped[str | None] = mapped_column(String(200))
    text: Mapped[str | None] = mapped_column(Text)
    role: Mapped[str | None] = mapped_column(String(200))
    day: Mapped[date | None]
    connection_name: Mapped[str | None] = mapped_column(String(64))
    audience: Mapped[dict[str, Any] | None] = mapped_column(JSON(none_as_null=True))
    is_prepared: Mapped[bool]
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    due_at: Mapped[datetime] = mapped_column(UtcDateTime)
    stopped_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    creator: Mapped[UUID | None]
    ordered_by: Mapped[str | None] = mapped_column(Text)
    paused_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    board_only: Mapped[bool] = mapped_column(default=False, server_default=false())
    is_summons: Mapped[bool] = mapped_column(default=False, server_default=false())
    send_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    files: Mapped[list[dict[str, Any]] | None] = mapped_column(JSON(none_as_null=True))
    correlation_id: Mapped[str | None] = mapped_column(String(64))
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
    request = orjson.loads(orjson.dumps(audience)) if audience else None
    defaults = {"audience": request, "is_prepared": False, "created_at": now, "due_at": now}
    return Message(**defaults | {"correlation_id": context.current().correlation_id} | values)


def automatic_id(about_id: UUID, cause: str) -> UUID:
    """Derive an automatic message's id from its cause, so that one cause gives one message."""
    return uuid3(about_id, cause)


def is_automatic_id(message_id: UUID) -> bool:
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
    return restored_at(session) or session.scalars(select(FeedHead.created_at)).one()
