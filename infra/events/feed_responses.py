"""Builds a service's responses to those who read its feed of published events.

The routes use `select_names` to limit what the caller may read, `render` to answer `GET /events`,
and `lines` to answer `GET /events.jsonl`.
"""

from collections.abc import Collection
from datetime import datetime
from typing import NamedTuple

import orjson

from infra.core.errors import Forbidden, invalid
from infra.database import Database
from infra.events import feed_table
from infra.events.event import routing_key, routing_keys_of
from infra.events.feed import END_OF_FEED
from infra.events.feed_table import Page

STREAM_BATCH_SIZE = 1000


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


def check_names_exist(source: str, names: Collection[str] | None) -> None:
    """Raise Invalid if `source` has no event of one of these names, which would match nothing."""
    known = routing_keys_of(source)
    if not known.issuperset(names or ()):
        text = f"One of these is no event of {source}. Choose from: {', '.join(sorted(known))}."
        raise invalid("names", text)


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
    others_without_opening_brace = orjson.dumps(others).removeprefix(b"{")
    return b'{"items":[' + items + b"]," + others_without_opening_brace


class Unread(NamedTuple):
    """What `GET /events.jsonl` has yet to stream: the positions above `after`, up to `end`."""

    after: int
    epoch: str | None = None
    end: int = END_OF_FEED
    since: datetime | None = None
    """The time from which to begin. Only the first batch needs it."""


def lines(
    database: Database, unread: Unread, names: Collection[str] | None = None
) -> tuple[bytes, Unread | None]:
    """Return the next batch of events, one on each line, and the `unread` for the next call.

    The latter is None after the last batch. `names` filters the events by routing key.

    The stream ends where the feed ended at the first call. The token is checked only at the start,
    so a slow reader could otherwise get events that were published after it was revoked.
    """
    after, epoch, end, since = unread
    with database.read_only() as session:
        page = feed_table.read(
            session, after, STREAM_BATCH_SIZE, names, epoch, since=since, counting=False
        )
    end = min(end, page.head)
    batch = b"".join(entry.body + b"\n" for entry in page.entries if entry.position <= end)
    rest = Unread(page.next, page.epoch, end) if page.next < end else None
    return batch, rest
