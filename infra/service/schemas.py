"""The responses of the routes that all services share."""

from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal
from uuid import UUID

from infra.observability.outage_tracker import Outage
from infra.observability.overload import Overload
from infra.validation.schema import UNSET


@dataclass(frozen=True, kw_only=True)
class Liveness:
    status: Literal["live"] = "live"


@dataclass(frozen=True, kw_only=True)
class Readiness:
    status: Literal["ready"] = "ready"
    units: int
    demo: bool
    programme: str
    """A hash of the programme (the organisation's configuration) that the service started with."""


@dataclass(frozen=True, kw_only=True)
class OutagesReport:
    outages: list[Outage]
    overload: Overload | None


@dataclass(frozen=True, kw_only=True)
class FeedEvent:
    """A CloudEvent."""

    specversion: str
    """The version of CloudEvents."""
    id: UUID
    """The event's id. Use it to detect duplicates."""
    source: str
    """The service that published the event."""
    type: str
    """The event's type, which consists of the service, the event name and the version."""
    subject: str
    """The id or code of the record that the event is about."""
    time: datetime
    """When the event was stored."""
    datacontenttype: str
    """The media type of `data`."""
    dataschema: str
    """Names the JSON Schema of `data`."""
    correlationid: str = UNSET
    """An id that is shared by all events caused by the same request."""
    causationid: UUID = UNSET
    """The id of the event that caused this one."""
    traceparent: str = UNSET
    """The W3C trace context."""
    data: dict[str, Any]
    """The event's payload, whose fields depend on its type."""
    position: int
    """The event's position in the feed."""
    epoch: str
    """The id of the feed's generation, which changes when the service is restored from a backup."""


@dataclass(frozen=True, kw_only=True)
class FeedPage:
    items: list[FeedEvent]
    """The events, in order of position."""
    next: int
    """Send this as `after` to get the next page."""
    has_more: bool
    """False at the end of the feed. It can be true although `items` is empty."""
    head: int
    """The last position of the feed."""
    epoch: str
    """The feed's epoch, which a restart or restore changes. Send it to get the next page."""
    pending: int
    """The number of events that are stored but not yet in the feed."""
