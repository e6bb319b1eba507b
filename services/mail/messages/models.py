from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import JSON, LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable


class Message(Replayable):
    """Something to say to an audience. It holds no address.

    The id of an automatic message follows from its cause, so one cause gives one message. `source`
    is the service that knows the occasion or question `about_id`.

    `audience` is the request for the next page of recipients. Without one, a message goes to the
    participants of its occasion. `is_prepared` is true once every recipient has a delivery.

    `unit`, `subject` and `text` are an officer's. `digest` is a hash of the officer's request.
    In a message about security, `subject` is the post or the day that it concerns.
    `creator` is the officer's member id.
    """

    __tablename__ = "message"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(20))
    source: Mapped[str | None] = mapped_column(String(20))
    about_id: Mapped[UUID | None]
    unit: Mapped[str | None] = mapped_column(String(64))
    subject: Mapped[str | None] = mapped_column(String(200))
    text: Mapped[str | None] = mapped_column(Text)
    audience: Mapped[dict[str, Any] | None] = mapped_column(JSON(none_as_null=True))
    is_prepared: Mapped[bool]
    created_at: Mapped[datetime] = mapped_column(Instant)
    due_at: Mapped[datetime] = mapped_column(Instant)
    stopped_at: Mapped[datetime | None] = mapped_column(Instant)
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    creator: Mapped[UUID | None]
