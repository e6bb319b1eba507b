from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from sqlalchemy import LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from infra.validation import fields
from services.access.events import AccessFact

Change = Literal["created", "changed", "secret_replaced", "revoked"]


class Connection(Base):
    """Another system that may get access tokens. `name` is its client id and token subject."""

    __tablename__ = "connection"

    name: Mapped[str] = mapped_column(String(64), primary_key=True)
    scopes: Mapped[str] = mapped_column(Text)
    events: Mapped[str] = mapped_column(Text, default="")
    """The event types that the connected system may read, separated by spaces."""
    unit: Mapped[str] = mapped_column(String(64))
    secret_digest: Mapped[bytes] = mapped_column(LargeBinary)
    created_at: Mapped[datetime] = mapped_column(Instant)
    last_used_at: Mapped[datetime | None] = mapped_column(Instant)


@dataclass(frozen=True, kw_only=True)
class ConnectionChanged(AccessFact, subject="connection/{name}"):
    """A system's access was granted, changed or revoked. `actor_id` is null for the operator."""

    change_id: UUID
    name: Annotated[str, fields.Text(1, 64, metadata={"examples": ["fee_system"]})]
    change: Change
    actor_id: UUID | None = None
