"""Reads another service's feed of published events.

A subscriber reads a `Feed`: a `RemoteFeed` over HTTP, or in embedded mode a `LocalFeed`, straight
from the publisher's database. The publisher's side is in `feed_responses.py`.
"""

from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Protocol
from uuid import UUID

import orjson
import requests

from infra.database import Database
from infra.events import feed_table
from infra.events.event import routing_key
from infra.events.feed_table import Entry, Page
from infra.localisation import clock
from infra.observability.outage_tracker import Dependency

TIMEOUT_SECONDS = 10
END_OF_FEED = 2**53 - 1
"""A position beyond every event. Reading after it gives an empty page, with the feed's head."""


class Feed(Protocol):
    """The log of all events that one service has published, in order."""

    def read(
        self,
        after: int,
        limit: int,
        names: Collection[str] | None = None,
        epoch: str | None = None,
        *,
        since: datetime | None = None,
    ) -> Page:
        """Return the events after position `after`. Raises OSError if the service is unreachable.

        `names` are the routing keys of the wanted events, or None for all.

        Pass the `epoch` of the last event read. After a failover or a restore, positions are reused
        under a new epoch, so events could otherwise be missed.

        With `since`, the page begins no earlier than at the first event of that time or later.
        """


def end_of_epoch(feed: Feed, epoch: str) -> int:
    """Return the last surviving position of an earlier epoch, or 0 if the feed does not know it."""
    # There is no request for this, so we claim to have read beyond the epoch's end. If the epoch
    # ended at 497, the feed resumes from there, and returns event 498 or, without one, no event.
    page = feed.read(END_OF_FEED, 1, epoch=epoch)
    if page.entries:
        return page.entries[0].position - 1
    return page.next


@dataclass(frozen=True)
class LocalFeed:
    database: Database

    def read(
        self,
        after: int,
        limit: int,
        names: Collection[str] | None = None,
        epoch: str | None = None,
        *,
        since: datetime | None = None,
    ) -> Page:
        with self.database.read_only() as session:
            return feed_table.read(session, after, limit, names, epoch, since=since)


class RemoteFeed:
    """Reads another service's feed over HTTP.

    `token` is called to get a valid token. `dependency` logs when the feed's outages begin and end.
    """

    def __init__(self, url: str, token: Callable[[], str], dependency: Dependency) -> None:
        self._dependency = dependency
        self._url = f"{url}/events"
        self._token = token
        self._http = requests.Session()
        self._http.trust_env = False  # A proxy from the environment would get the token.

    def read(
        self,
        after: int,
        limit: int,
        names: Collection[str] | None = None,
        epoch: str | None = None,
        *,
        since: datetime | None = None,
    ) -> Page:
        query = {
            "after": after,
            "epoch": epoch,
            "limit": limit,
            "names": None if names is None else ",".join(sorted(names)),
            "since": None if since is None else clock.rfc3339(since),
        }
        headers = {"Authorization": f"Bearer {self._token()}"}
        try:
            response = self._http.get(
                self._url, params=query, headers=headers, timeout=TIMEOUT_SECONDS
            )
            is_503 = response.status_code == requests.codes.service_unavailable
            if not is_503:
                response.raise_for_status()
        except OSError as error:
            self._dependency.failed(error)
            raise
        self._dependency.succeeded()
        if is_503:
            # This read fails, but we log no outage. The service runs, and logs the cause itself.
            response.raise_for_status()
        return parse(response.content)

    def probe(self) -> None:
        """If the feed was unreachable, try it again, so that its recovery is logged."""
        if self._dependency.is_down:
            # A ValueError or KeyError means that the answer is not a page of a feed.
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
            # This must give the publisher's exact bytes, by which dead letters are recognised.
            orjson.dumps(item),
            item["epoch"],
        )
        for item in page["items"]
    ]
    return Page(entries, page["next"], page["head"], page["epoch"], page["pending"])
