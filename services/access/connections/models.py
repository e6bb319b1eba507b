from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from sqlalchemy import LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, UtcDateTime
from infra.validation import fields
from services.access.events import AccessEvent

Change = Literal["created", "changed", "secret_replaced", "suspended", "revoked"]


class Owned:
    """Mixin for a connection or webhook, which works only while its owner is a party chair.

    The owner is the chair who last saw the secret. `owner_id` is None if that was the operator, or
    if the owner has been erased. Only a new secret lifts a suspension that is final.
    """

    owner_id: Mapped[UUID | None]
    suspended_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    is_suspension_final: Mapped[bool] = mapped_column(default=False)


class Connection(Owned, Base):
    """Another system that may get access tokens. `name` is its client id and token subject."""

    __tablename__ = "connection"

    name: Mapped[str] = mapped_column(String(64), primary_key=True)
    scopes: Mapped[str] = mapped_column(Text)
    events: Mapped[str] = mapped_column(Text, default="")
    """The event types that the connected system may read, separated by spaces."""
    unit: Mapped[str] = mapped_column(String(64))
    secret_digest: Mapped[bytes] = mapped_column(LargeBinary)
    created_at: Mapped[datetime] = mapped_column(UtcDateTime)
    last_used_at: Mapped[datetime | None] = mapped_column(UtcDateTime)


@dataclass(frozen=True, kw_only=True)
class ConnectionChanged(AccessEvent, subject="connection/{name}"):
    """An external system's access to Samtal was granted, changed, suspended or revoked.

    `actor_id` is the member who made the change. It is omitted for the operator's changes and for
    suspensions. `chair_ids` are the chairs to notify, because the connection or its webhook has a
    new owner or is suspended.
    """

    change_id: UUID
    name: Annotated[str, fields.Text(1, 64, metadata={"examples": ["fee_system"]})]
    change: Change
    actor_id: UUID | None = None
    chair_ids: list[UUID]


@dataclass(frozen=True, kw_only=True)
class ConnectionTokensRevoked(AccessEvent, subject="connection/{name}"):
    """All tokens issued to the external system `name` before `revoked_at` were revoked."""

    name: Annotated[str, fields.Text(1, 64, metadata={"examples": ["fee_system"]})]
    revoked_at: datetime
