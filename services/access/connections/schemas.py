from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length, NoneOf, OneOf, Regexp

from infra.contracts.public_events import PUBLIC_EVENTS
from infra.security.scopes import CONNECTION_SCOPES
from infra.security.system_names import NAME, RESERVED_NAMES
from infra.validation.fields import ChoiceField, Text, UnitCode

IS_NAME = Regexp(
    rf"^{NAME.pattern}\Z", error="Use small letters, digits and _. Begin with a letter."
)
# "forgotten" is reserved, because the logs of personal data use it for an erased reader.
IS_FREE = NoneOf((*RESERVED_NAMES, "forgotten"), error="The name is reserved. Use another.")
IS_SECRET = Regexp(r"^[A-Za-z0-9_-]+\Z", error="Use random letters and digits.")
IS_EVENT_TYPE = OneOf(
    PUBLIC_EVENTS,
    error="Name a public event type, such as campaign.conversation_logged.v1.",
)

EventTypes = Annotated[list[Annotated[str, Text(1, 100), IS_EVENT_TYPE]], Length(max=200)]
Scopes = Annotated[list[Annotated[str, ChoiceField(*CONNECTION_SCOPES)]], Length(max=50)]
Secret = Annotated[str, Text(32, 200), IS_SECRET]


@dataclass(frozen=True, kw_only=True)
class ConnectionRequest:
    """A request to give another system access."""

    name: Annotated[str, Text(1, 63), IS_NAME, IS_FREE]
    scopes: Scopes
    unit: UnitCode
    secret: Secret | None = None
    """The client secret, which only the operator's commands may supply. Samtal generates one."""
    events: EventTypes = field(default_factory=list)
    """The event types that the system may read. Ignored unless `scopes` has `events:read`."""
    secret_id: UUID | None = None
    """A random id. If the same caller repeats the request with it, they get the same secret."""


@dataclass(frozen=True, kw_only=True)
class ConnectionPatch:
    scopes: Scopes | None = None
    earlier_scopes: Scopes | None = None
    """The list that the user edited. With it, only the added and removed `scopes` change."""
    unit: UnitCode | None = None
    secret: Secret | None = None
    """A new client secret, which only the operator's commands may supply."""
    events: EventTypes | None = None


@dataclass(frozen=True, kw_only=True)
class NewSecretRequest:
    id: UUID | None = None
    """A random id. If the same caller repeats the request with it, they get the same secret."""


@dataclass(frozen=True, kw_only=True)
class ConnectionResponse:
    name: str
    scopes: Scopes
    events: list[str]
    """The event types that the system may read from the feeds."""
    unit: UnitCode
    unit_name: str
    created_at: datetime
    last_used_at: datetime | None
    """When the system last got a token."""
    owner_id: UUID | None
    """The chair who last saw the secret. It is null for the operator, and for an erased member."""
    suspended_at: datetime | None
    """When the owner lost the role. The system gets no tokens until it has a new secret."""


@dataclass(frozen=True, kw_only=True)
class NewConnection(ConnectionResponse):
    secret: str | None
    """The client secret, which is shown only once. It is null if the request supplied it."""


@dataclass(frozen=True, kw_only=True)
class ConnectionSecret:
    """A connection's new client secret. It is shown only once."""

    secret: str


@dataclass(frozen=True, kw_only=True)
class ClientHeaders:
    authorization: Annotated[str, Text(0, 2000, data_key="Authorization")] = ""
