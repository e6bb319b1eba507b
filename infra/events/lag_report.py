"""Reports how far a subscription is behind each of its sources.

The measurement reads each feed from the subscription's cursor, and looks for events that are
neither handled nor dead letters. If event 8 is missing, it therefore shows as lag even when all
later events are handled.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import lru_cache
from itertools import islice
from uuid import UUID

from infra.events import dead_letters, losses
from infra.events.cursor import CheckedPage, Cursor, cursor_of, pages_after
from infra.events.feed import Feed
from infra.events.feed_table import Entry, Page
from infra.events.losses import Loss
from infra.events.subscription import Subscription
from infra.localisation import clock

BATCH_SIZE = 1000
MAX_PAGES = 10
"""The most pages of a feed that one measurement reads. All later events count as unhandled."""


class AheadOfFeed(Exception):
    """The cursor is beyond the feed's end, so the lag is unknown.

    This happens briefly after the source has lost events in a failover or a restore, until it
    begins a new epoch, which moves the cursor back.
    """


@dataclass(frozen=True)
class SourceLag:
    """How far a service is behind on one other service's events. Unknown values are null.

    Every event up to `position` is handled or is a dead letter. `head` is the feed's last position.
    """

    source: str
    head: int | None = None
    position: int | None = None
    behind_events: int | None = None
    behind_seconds: float | None = None


@dataclass(frozen=True)
class Lag:
    """How far a service is behind in handling the events of all other services.

    `dead_letters` is the number of events whose handler failed, and `exhausted` is how many
    of them have no retries left. `lost` lists events that this service handled before their
    publisher lost them.
    """

    # True if every event of every source is handled, and there are no dead letters.
    current: bool
    dead_letters: int
    exhausted: int
    sources: list[SourceLag]
    lost: list[Loss]


@dataclass(frozen=True)
class LagReport:
    """Measures lag by comparing the sources' feeds with the events already handled."""

    subscription: Subscription
    feeds: Mapping[str, Feed]

    def report(self) -> Lag:
        sources = [self._measure(source) for source in self.subscription.sources]
        with self.subscription.database.read_only() as session:
            dead_letter_count, exhausted = dead_letters.count(session, self.subscription.name)
            lost = losses.unacknowledged(session)
        current = dead_letter_count == 0 and all(source.behind_events == 0 for source in sources)
        return Lag(current, dead_letter_count, exhausted, sources, lost)

    def seconds_behind(self, source: str) -> float:
        """Return the age in seconds of the oldest unhandled event, or 0 if there is none.

        Raises OSError if the feed is unreachable, and AheadOfFeed.
        """
        pages = self._pages(self._cursor(source))
        return self._age_of_next(source, _first_with_gap(pages))

    def handled_until(self, source: str, feed_end: Page, known_until: int) -> int:
        """Return the position up to which all events of a feed are handled or are dead letters.

        `FeedProgress` calls this many times a second while a request waits for events, so it passes
        what it knows: `feed_end` is a page that it has just read, and `known_until` is its previous
        result in that epoch, or 0. Raises OSError if the feed is unreachable, and AheadOfFeed.
        """
        cursor = self._cursor(source)
        if cursor.epoch == feed_end.epoch:
            # Search only from what is already known. This copy of the cursor is never saved.
            cursor.position = max(cursor.position, known_until)
            if cursor.position == feed_end.head:
                return cursor.position
        return _first_with_gap(self._pages(cursor)).handled_until

    def _measure(self, source: str) -> SourceLag:
        try:
            pages = list(self._pages(self._cursor(source)))
            page_with_gap = _first_with_gap(pages)
            seconds = self._age_of_next(source, page_with_gap)
        except (OSError, KeyError, AheadOfFeed):
            # The lag is unknown. An unreachable feed has logged its own outage. KeyError comes from
            # `self.feeds`, which in embedded mode lacks a source until that service has started.
            return SourceLag(source)
        last_page = pages[-1].page
        unhandled_count = sum(len(checked.unhandled) for checked in pages)
        beyond_pages_count = max(0, last_page.head - last_page.next)
        in_outbox_count = last_page.pending
        return SourceLag(
            source,
            head=last_page.head,
            position=page_with_gap.handled_until,
            behind_events=unhandled_count + beyond_pages_count + in_outbox_count,
            behind_seconds=seconds,
        )

    def _cursor(self, source: str) -> Cursor:
        with self.subscription.database.read_only() as session:
            return cursor_of(session, self.subscription, source)

    def _pages(self, cursor: Cursor) -> Iterator[CheckedPage]:
        feed = self.feeds[cursor.source]
        for checked in islice(pages_after(cursor, self.subscription, feed, BATCH_SIZE), MAX_PAGES):
            if checked.page.next > checked.page.head:
                raise AheadOfFeed
            yield checked

    def _age_of_next(self, source: str, checked: CheckedPage) -> float:
        """Return the age in seconds of the first event that is not known to be handled."""
        entries = checked.unhandled
        if not entries and checked.page.next < checked.page.head:
            # The search stopped at MAX_PAGES, so take the first event that it did not reach.
            entries = self.feeds[source].read(checked.page.next, 1).entries
        return _seconds_since(entries[0]) if entries else 0.0


def _first_with_gap(pages: Iterable[CheckedPage]) -> CheckedPage:
    """Return the first page that has an unhandled event, or else the last page."""
    for checked in pages:
        if checked.unhandled:
            break
    return checked


def _seconds_since(entry: Entry) -> float:
    # An anonymous event has midnight as its time, which would show as hours of lag.
    time = _first_seen(entry.event_id) if entry.has_only_day else entry.time
    return round(max(0.0, (clock.now() - time).total_seconds()), 3)


@lru_cache
def _first_seen(_event_id: UUID) -> datetime:
    """Return when this process first found the event waiting.

    The cache does the remembering: it keeps the time of the first call with each id.
    """
    return clock.now()
