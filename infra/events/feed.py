"""Reads a service's feed of published events, from the local database or over HTTP."""

from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple, Protocol
from uuid import UUID

import orjson
import requests

from infra.core.errors import Forbidden
from infra.database import Database
from infra.events import feed_table
from infra.events.event import routing_key
from infra.events.feed_table import Entry, Page
from infra.observability.outages import Dependency

STREAM_BATCH_SIZE = 1000
TIMEOUT_SECONDS = 10
END_OF_FEED = 2**53 - 1


class Feed(Protocol):
    """The log of all events that one service has published, in order."""

    def read(
        self, after: int, limit: int, names: Collection[str] | None = None, epoch: str | None = None
    ) -> Page:
        """Return the events after position `after`. Raises OSError if the service is unreachable.

        Pass the `epoch` of the last event read. After a failover or a restore, positions are reused
        under a new epoch, so events could otherwise be missed.
        """


def end_of_epoch(feed: Feed, epoch: str) -> int:
    """Return the last surviving position of an earlier epoch, or 0 if the feed does not know it."""
    # The feed moves a reader who is beyond the end of an epoch back to that end.
    page = feed.read(END_OF_FEED, 1, epoch=epoch)
    return page.next - len(page.entries)


@dataclass(frozen=True)
class LocalFeed:
    database: Database

    def read(
        self, after: int, limit: int, names: Collection[str] | None = None, epoch: str | None = None
    ) -> Page:
        with self.database.read_only() as session:
            return feed_table.read(session, after, limit, names, epoch)


class RemoteFeed:
    """Reads another service's feed over HTTP. `token` is called to get a valid token."""

    def __init__(self, url: str, token: Callable[[], str], dependency: Dependency) -> None:
        self._dependency = dependency
        self._url = f"{url}/events"
        self._token = token
        self._http = requests.Session()

    def read(
        self, after: int, limit: int, names: Collection[str] | None = None, epoch: str | None = None
    ) -> Page:
        query = {
            "after": after,
            "epoch": epoch,
            "limit": limit,
            "names": None if names is None else ",".join(sorted(names)),
        }
        headers = {"Authorization": f"Bearer {self._token()}"}
        try:
            response = self._http.get(
                self._url, params=query, headers=headers, timeout=TIMEOUT_SECONDS
            )
            # A 503 is not an outage of the feed: the service runs, and logs the cause itself.
            if response.status_code != requests.codes.service_unavailable:
                response.raise_for_status()
        except OSError as error:
            self._dependency.failed(error)
            raise
        self._dependency.succeeded()
        response.raise_for_status()
        return parse(response.content)

    def probe(self) -> None:
        """If the feed was unreachable, try it again, so that its recovery is logged."""
        if self._dependency.is_down:
            # A ValueError or KeyError means that another program answered.
            with suppress(OSError, ValueError, KeyError):
                self.read(END_OF_FEED, 1)


def parse(content: bytes) -> Page:
    """Parse the response body of `GET /events`."""
    page = orjson.loads(content)
    entries = [
        Entry(
            item["position"],
            UUID(item["id"]),
            routing_key(item["type"]),
            orjson.dumps(item),
            item["epoch"],
        )
        for item in page["items"]
    ]
    return Page(entries, page["next"], page["head"], page["epoch"], page["pending"])


def render(page: Page) -> bytes:
    """Build the response body of `GET /events`, reusing the events' stored JSON."""
    items = b",".join(entry.body for entry in page.entries)
    others = {
        "next": page.next,
        "has_more": page.next < page.head,
        "head": page.head,
        "epoch": page.epoch,
        "pending": page.pending,
    }
    return b'{"items":[' + items + b"]," + orjson.dumps(others)[1:]


def select_names(
    source: str, granted_types: Collection[str] | None, names: Collection[str] | None = None
) -> Collection[str] | None:
    """Return the routing keys by which to filter the feed of `source`, or None for no filter.

    `granted_types` are the event types that the caller's token grants, and None grants all. `names`
    are the routing keys that the caller asked for, if any. Raises Forbidden if one of these names
    is not granted, or if no event of `source` is granted.
    """
    if granted_types is None:
        return names
    granted = {
        routing_key(event_type)
        for event_type in granted_types
        if event_type.startswith(f"{source}.")
    }
    if not granted:
        raise Forbidden(f"The token grants no event of {source}. Ask the operator for access.")
    if not granted.issuperset(names or ()):
        raise Forbidden(
            "`names` has an event that the token does not grant. Leave out `names`, or choose "
            f"from: {', '.join(sorted(granted))}."
        )
    return names or granted


class Unread(NamedTuple):
    """The positions that a download has yet to send: those above `after`, up to `end`."""

    after: int
    epoch: str | None = None
    end: int = END_OF_FEED


def lines(
    database: Database, unread: Unread, names: Collection[str] | None = None
) -> tuple[bytes, Unread | None]:
    """Return a batch of events as JSON lines, and what remains unread, if anything.

    The first call sets `end` to the feed's last position, so that a slow reader gets no events
    published after its token was revoked. `names` filters the events by routing key.
    """
    after, epoch, end = unread
    with database.read_only() as session:
        page = feed_table.read(session, after, STREAM_BATCH_SIZE, names, epoch, counting=False)
    end = min(end, page.head)
    rest = Unread(page.next, page.epoch, end) if page.next < end else None
    return b"".join(entry.body + b"\n" for entry in page.entries if entry.position <= end), rest
