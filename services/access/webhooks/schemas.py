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
from infra.localisation.time_fields import DayOrInstant
from infra.validation.fields import ChoiceField, StrictInt, Text
from infra.validation.schema import UNSET
from services.access.connections.schemas import NewSecretRequest
from services.access.webhooks.models import CONTENT_TYPES

EVENT = OneOf(
    sorted({*PUBLIC_EVENTS, *(event_type.partition(".")[0] for event_type in PUBLIC_EVENTS)}),
    error="Name a public event type, such as campaign.conversation_logged.v1, or its service.",
)
Source = Annotated[str, ChoiceField(*SERVICES)]
ContentType = Annotated[str, ChoiceField(*CONTENT_TYPES)]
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
    content_type: ContentType = UNSET
    """Leave it out to keep it. A new webhook then gets `application/json`."""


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
    """A request to resume a webhook's deliveries, optionally from a feed position or a time."""

    source: Annotated[str | None, ChoiceField(*SERVICES)] = None
    after: Annotated[int | None, StrictInt(0, END_OF_FEED)] = None
    since: Annotated[datetime | None, DayOrInstant()] = None

    @property
    def moves_webhook(self) -> bool:
        return self.after is not None or self.since is not None


@dataclass(frozen=True, kw_only=True)
class FeedReplay:
    """How a replay has moved a webhook in one feed."""

    source: Source
    from_position: int
    to_position: int
    count: int
    """How many events are sent again, or skipped if the webhook has moved forward."""
    is_count_exact: bool
    """If false, there were too many events to read, and `count` is an upper limit."""


@dataclass(frozen=True, kw_only=True)
class ReplayResponse:
    moves: list[FeedReplay]


@dataclass(frozen=True, kw_only=True)
class WebhookSecret:
    """A webhook's signing secret. It is shown only once."""

    secret: str


@dataclass(frozen=True, kw_only=True)
class DeliveryAttempt:
    """An attempt to send an event to a webhook."""

    at: datetime
    """When the attempt ended."""
    position: int
    """The event's position in its feed."""
    event_id: UUID
    """The event's `id`, which is also the header `webhook-id`."""
    type: str
    """The event's type."""
    request_id: str
    """The id of the request that led to the event, by which the operator can search the log."""
    http_status: int | None
    """The receiver's HTTP status, or null if it did not answer."""
    error: str | None
    """Why the attempt failed, or null if the receiver accepted the event."""


@dataclass(frozen=True, kw_only=True)
class FeedDelivery:
    """The status of sending one service's events to a webhook."""

    source: Source
    """The service that publishes the events."""
    position: int
    """The feed position up to which the webhook has got its events."""
    delivered_at: datetime | None
    """When the receiver last accepted an event."""
    failures: int
    """How many attempts in a row have failed. A success or replay resets it, a retry makes it 1."""
    failing_since: datetime | None
    """When the first of those attempts failed."""
    error: str | None
    """Why the last of those attempts failed."""
    retry_at: datetime | None
    """When the failed event is sent again."""
    is_stopped: bool
    """Whether Samtal has given up, until somebody retries or resumes the webhook."""
    attempts: list[DeliveryAttempt]
    """The latest 20 attempts, newest first."""


@dataclass(frozen=True, kw_only=True)
class WebhookState:
    """How a connection's webhook is doing."""

    events: Sequence[str]
    """The event types that it gets. A service's name stands for that service's events."""
    suspended_at: datetime | None
    """When it was suspended. Its events then wait until it has a new secret."""
    feeds: list[FeedDelivery]
    """The deliveries from each service."""


@dataclass(frozen=True, kw_only=True)
class WebhookResponse:
    name: str
    url: str
    events: Sequence[str]
    content_type: ContentType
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
