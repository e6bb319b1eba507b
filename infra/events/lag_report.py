"""Reports how far a subscription is behind each of its sources."""

import time
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

import orjson
from sqlalchemy.orm import Session

from infra import clock
from infra.events import dead_letters, inbox, subscription, unroutable
from infra.events.feed import END_OF_FEED, Feed
from infra.events.feed_reader import cursor_of
from infra.events.feed_table import Entry, Page
from infra.events.subscription import Subscription
from infra.events.unroutable import UnroutableEvents

GAP_WINDOW = 2 * inbox.BLOCK_POSITIONS
"""How many positions to search backwards from the last handled event for gaps.

Gaps occur because replicas work in parallel and can handle events out of order.
"""

MAX_GAP = 2 * subscription.BATCH_SIZE
"""How many feed positions `handled_until` searches backwards for unhandled events."""

BATCH_SIZE = 1000
MAX_MISSING = 10_000
"""The most unhandled events that a lag report counts exactly.

Once it has found this many, it assumes that the rest of the feed is unhandled too.
"""


@dataclass(frozen=True)
class SourceLag:
    """How far a service is behind on one other service's events. Unknown values are null."""

    source: str
    head: int | None = None
    position: int | None = None
    behind_events: int | None = None
    behind_seconds: float | None = None


@dataclass(frozen=True)
class Lag:
    """How far a service is behind in handling the events of all other services.

    `kept` is the number of dead letters (events whose handler failed), and `set_aside` is how many
    of them have no retries left. `returned` lists events that this service published but the broker
    could not route.
    """

    current: bool
    kept: int
    set_aside: int
    sources: list[SourceLag]
    returned: list[UnroutableEvents]


@dataclass(frozen=True)
class LagReport:
    """Measures lag by comparing the sources' feeds with the events already handled."""

    subscription: Subscription
    feeds: Mapping[str, Feed]

    def report(self) -> Lag:
        sources = [self._measure(source) for source in self.subscription.sources]
        with self.subscription.database.read_only() as session:
            kept, set_aside = dead_letters.count(session, self.subscription.name)
            returned = unroutable.list_all(session)
        current = kept == 0 and all(source.behind_events == 0 for source in sources)
        return Lag(current, kept, set_aside, sources, returned)

    def seconds_behind(self, source: str) -> float:
        """Return the age in seconds of the next event to be handled, or 0 if there is none.

        Only positions after the last handled event are searched. This makes the call cheap enough
        to run every few seconds.
        """
        head = self.feeds[source].read(END_OF_FEED, 1)
        with self.subscription.database.read_only() as session:
            after = _last_handled(self._last_positions(session, source), head)
        while after < head.head:
            entries, after = self._read_missing(source, after, {})
            if entries:
                return _seconds_since(entries[0])
        return 0.0

    def handled_until(self, source: str, head: Page, after: int) -> int:
        """Return the position up to which all events of a feed are handled or are dead letters.

        `head` is the end of the feed. `after` is an earlier result in the same epoch, or 0.
        """
        with self.subscription.database.read_only() as session:
            cursor = cursor_of(session, self.subscription, source)
            after = max(after, cursor.position if cursor.epoch == head.epoch else 0)
            if cursor.behind or after >= head.head:
                return after
            positions = self._last_positions(session, source)
            after = max(after, _last_handled(positions, head) - MAX_GAP)
            markers = inbox.blocks_after(session, self.subscription.name, positions, after)
        while after < head.head:
            missing, after = self._read_missing(source, after, markers)
            if missing:
                return missing[0].position - 1
        return after

    def _measure(self, source: str) -> SourceLag:
        try:
            head = self.feeds[source].read(END_OF_FEED, 1)
            with self.subscription.database.read_only() as session:
                positions = self._last_positions(session, source)
                last = _last_handled(positions, head)
                start = max(0, last - GAP_WINDOW)
                markers = inbox.blocks_after(session, self.subscription.name, positions, start)
                unread = self._unread(session, source, head, start)
            count, oldest = self._count_missing(source, head, start, markers)
            if unread:
                oldest = self.feeds[source].read(unread.start, 1).entries
        except (OSError, KeyError):
            # A remote feed has logged its outage. A local one is missing until its service starts.
            return SourceLag(source)
        seconds = _seconds_since(oldest[0]) if oldest else 0.0
        return SourceLag(source, head.head, last, len(unread) + count + head.pending, seconds)

    def _last_positions(self, session: Session, source: str) -> dict[inbox.Feed, int]:
        positions = inbox.last_positions(session, self.subscription.name)
        return {feed: last for feed, last in positions.items() if feed[0] == source}

    def _unread(self, session: Session, source: str, head: Page, until: int) -> range:
        """Return the positions in a source's feed that the subscription has yet to catch up on.

        The broker may already have delivered some of those events.
        """
        cursor = cursor_of(session, self.subscription, source)
        start = cursor.position if cursor.epoch == head.epoch else 0
        return range(start, until if cursor.behind else 0)

    def _count_missing(
        self, source: str, head: Page, after: int, markers: Mapping[inbox.Key, bytes]
    ) -> tuple[int, list[Entry]]:
        """Count the unhandled events whose position is greater than `after`.

        Returns `(count, oldest)`. `oldest` is a list that holds the oldest unhandled event, or is
        empty if there is none.
        """
        count, oldest = 0, list[Entry]()
        while after < head.head and count < MAX_MISSING:
            entries, after = self._read_missing(source, after, markers)
            count += len(entries)
            oldest = oldest or entries[:1]
        return count + max(0, head.head - after), oldest

    def _read_missing(
        self, source: str, after: int, markers: Mapping[inbox.Key, bytes]
    ) -> tuple[list[Entry], int]:
        """Read one page of the feed, and return `(unhandled_events, resume_position)`.

        Dead letters are left out, because they do not block other events.
        """
        time.sleep(0)  # Lets other requests run between two pages of a local feed.
        page = self.feeds[source].read(after, BATCH_SIZE, self.subscription.routing_keys(source))
        entries = [
            e for e in page.entries if not inbox.is_processed(markers, source, e.epoch, e.position)
        ]
        if not entries:
            return [], page.next
        with self.subscription.database.read_only() as session:
            failed = dead_letters.stored_among(session, self.subscription.name, entries)
        return [entry for entry in entries if entry.position not in failed], page.next


def _last_handled(positions: Mapping[inbox.Feed, int], head: Page) -> int:
    """Return the feed position of the last event that has been handled.

    If the source's database was restored, and nothing has been handled since, the last position
    from before the restore is used.
    """
    earlier = 0
    for (_, epoch), last in positions.items():
        if epoch == head.epoch:
            return last
        earlier = max(earlier, min(head.head, last))
    return earlier


def _seconds_since(entry: Entry) -> float:
    time = datetime.fromisoformat(orjson.loads(entry.body)["time"])
    return round(max(0.0, (clock.now() - time).total_seconds()), 3)
