import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length, OneOf, Regexp

from infra.config import SERVICES
from infra.contracts.public_events import PUBLIC_EVENTS
from infra.events.feed import END_OF_FEED
from infra.validation.fields import ChoiceField, StrictInt, Text
from infra.validation.schema import UNSET
from services.access.connections.schemas import NewSecretRequest

EVENT = OneOf(
    sorted({*PUBLIC_EVENTS, *(event_type.partition(".")[0] for event_type in PUBLIC_EVENTS)}),
    error="Name a public event type, such as campaign.conversation_logged.v1, or its service.",
)
Source = Annotated[str, ChoiceField(*SERVICES)]
HEADER_NAME = Regexp(r"[A-Za-z0-9_-]+\Z", error="Use only letters, digits, - and _.")
HEADER_VALUE = Regexp(r"[!-~](?:[ -~]*[!-~])?\Z", error="Use one line of ASCII, without padding.")
RESERVED_HEADER = re.compile(
    "(webhook|content|ce|proxy|x-forwarded)-.*|host|user-agent|accept-encoding|transfer-encoding"
    "|connection|keep-alive|upgrade|expect|te|trailer|forwarded"
)
"""The headers that Samtal sets itself, or that decide how a request is routed and read."""


def _check_not_reserved(name: str) -> None:
    if RESERVED_HEADER.fullmatch(name.lower().replace("_", "-")):
        raise ValidationError("This header is reserved. Use another, such as Authorization.")


@dataclass(frozen=True, kw_only=True)
class SecretHeader:
    name: Annotated[str, Text(), HEADER_NAME, _check_not_reserved]
    value: Annotated[str, Text(max_length=4000), HEADER_VALUE] = field(repr=False)


@dataclass(frozen=True, kw_only=True)
class WebhookChange:
    """A webhook's URL and the events to send to it.

    `events` lists event types or service names. A service name selects the service's public events,
    except those that only the operator may subscribe to.
    """

    url: Annotated[str, Text(max_length=500)]
    events: Annotated[list[Annotated[str, Text(), EVENT]], Length(1, 200)]
    header: SecretHeader | None = UNSET
    """A key that the receiver requires. Leave it out to keep it, or send null to remove it."""


@dataclass(frozen=True, kw_only=True)
class WebhookRequest(WebhookChange):
    from_start: bool = False
    secret_id: UUID | None = None
    """A random id. If the same caller repeats the request with it, they get the same secret."""


@dataclass(frozen=True, kw_only=True)
class KnownWebhook:
    """A webhook as the caller read it."""

    url: Annotated[str, Text(max_length=500)]
    events: Annotated[list[str], Length(max=200)]


@dataclass(frozen=True, kw_only=True)
class WebhookEdit(WebhookChange):
    earlier: KnownWebhook | None = None
    """If somebody else has changed the URL or the events since, the response is 409."""


@dataclass(frozen=True, kw_only=True)
class RotationRequest(NewSecretRequest):
    overlap_seconds: Annotated[int, StrictInt(0, 366 * 86400)]


@dataclass(frozen=True, kw_only=True)
class ReplayRequest:
    """A request to resume a webhook's deliveries, optionally from the feed position `after`."""

    source: Annotated[str | None, ChoiceField(*SERVICES)] = None
    after: Annotated[int | None, StrictInt(0, END_OF_FEED)] = None


@dataclass(frozen=True, kw_only=True)
class WebhookSecret:
    """A webhook's signing secret. It is shown only once."""

    secret: str


@dataclass(frozen=True, kw_only=True)
class FeedDelivery:
    """The status of sending one service's events to a webhook. A success resets `failures`."""

    source: Source
    position: int
    delivered_at: datetime | None
    failures: int
    error: str | None
    retry_at: datetime | None
    is_stopped: bool


@dataclass(frozen=True, kw_only=True)
class WebhookResponse:
    name: str
    url: str
    events: Sequence[str]
    header_name: str | None
    has_operator_events: bool
    """Whether the webhook gets sensitive events. If so, only the operator can change it."""
    owner_id: UUID | None
    """The chair who last saw the secret. It is null for the operator, and for an erased member."""
    suspended_at: datetime | None
    """When the owner lost the role. The events wait until the webhook has a new secret."""
    feeds: list[FeedDelivery]


@dataclass(frozen=True, kw_only=True)
class WebhookList:
    items: list[WebhookResponse]


@dataclass(frozen=True, kw_only=True)
class WebhookTestResult:
    """The receiver's HTTP status, if it answered. `error` is null if it accepted the event."""

    status: int | None
    error: str | None
