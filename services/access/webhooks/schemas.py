from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length, Regexp

from infra.config import SERVICES
from infra.events.feed import END_OF_FEED
from infra.validation.fields import Count, Text, Word

EVENT = Regexp(
    rf"(?:{'|'.join(SERVICES)})(?:\.[a-z_]+\.v[0-9]+)?\Z",
    error="Name a service, or an event type such as campaign.conversation_logged.v1.",
)
Source = Annotated[str, Word(*SERVICES)]


@dataclass(frozen=True, kw_only=True)
class WebhookChange:
    """A webhook's URL and the events to send to it.

    `events` lists event types or service names. A service name selects all that service's events,
    except those that only the operator may subscribe to.
    """

    url: Annotated[str, Text(high=500)]
    events: Annotated[list[Annotated[str, Text(), EVENT]], Length(1, 200)]


@dataclass(frozen=True, kw_only=True)
class WebhookRequest(WebhookChange):
    from_start: bool = False


@dataclass(frozen=True, kw_only=True)
class RotationRequest:
    overlap_seconds: Annotated[int, Count(0, 366 * 86400)]


@dataclass(frozen=True, kw_only=True)
class ReplayRequest:
    """A request to resume a webhook's deliveries, optionally from the feed position `after`."""

    source: Annotated[str | None, Word(*SERVICES)] = None
    after: Annotated[int | None, Count(0, END_OF_FEED)] = None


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
