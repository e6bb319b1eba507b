"""The responses of the routes that all services share."""

from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal
from uuid import UUID

from infra.validation.schema import UNSET


@dataclass(frozen=True, kw_only=True)
class Liveness:
    status: Literal["live"] = "live"


@dataclass(frozen=True, kw_only=True)
class Readiness:
    status: Literal["ready"] = "ready"
    units: int
    demo: bool


@dataclass(frozen=True, kw_only=True)
class FeedEvent:
    """A CloudEvent. `dataschema` names the JSON Schema of `data`."""

    specversion: str
    id: UUID
    source: str
    type: str
    subject: str
    time: datetime
    datacontenttype: str
    dataschema: str
    correlationid: str = UNSET
    causationid: UUID = UNSET
    traceparent: str = UNSET
    data: dict[str, Any]
    position: int
    epoch: str


@dataclass(frozen=True, kw_only=True)
class FeedPage:
    """Send `next` as `after` to read on. `head` is the last position of the feed."""

    items: list[FeedEvent]
    next: int
    head: int
    epoch: str
    pending: int
