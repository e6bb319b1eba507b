from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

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
    """A webhook's settings. A service's name in `events` omits its operator-only events."""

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
    """Resumes delivery, optionally `after` a given position in order to resend or skip events."""

    source: Annotated[str | None, Word(*SERVICES)] = None
    after: Annotated[int | None, Count(0, END_OF_FEED)] = None


@dataclass(frozen=True, kw_only=True)
class WebhookSecret:
    """The signing secret, which cannot be read again."""

    secret: str


@dataclass(frozen=True, kw_only=True)
class FeedDelivery:
    """The delivery status of one service's events. `failures` counts attempts at the next event."""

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
    events: list[str]
    has_operator_events: bool
    """Whether it has operator-only events, in which case only the operator can change it."""
    feeds: list[FeedDelivery]


@dataclass(frozen=True, kw_only=True)
class WebhookList:
    items: list[WebhookResponse]
