"""Reports how far a subscription is behind each of its sources.

Lag is measured from the subscription's cursor, so it cannot clear while an event is missing.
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
    """A cursor is past the head of a feed that has gone back, and has not yet begun an epoch."""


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
        """Return the age in seconds of the oldest unhandled event, or 0 if there is none."""
        pages = self._pages(self._cursor(source))
        return self._age_of_next(source, _first_with_gap(pages))

    def handled_until(self, source: str, head: Page, after: int) -> int:
        """Return the position up to which all events of a feed are handled or are dead letters.

        `head` is the end of the feed. `after` is an earlier result in the same epoch, or 0.
        """
        cursor = self._cursor(source)
        if cursor.epoch == head.epoch:
            cursor.position = max(cursor.position, after)
            if cursor.position == head.head:
                return cursor.position
        return _first_with_gap(self._pages(cursor)).handled_until

    def _measure(self, source: str) -> SourceLag:
        try:
            pages = list(self._pages(self._cursor(source)))
            first = _first_with_gap(pages)
            last = pages[-1].page
            seconds = self._age_of_next(source, first)
        except (OSError, KeyError, AheadOfFeed):
            # A remote feed has logged its outage. A local one is missing until its service starts.
            return SourceLag(source)
        unread = max(0, last.head - last.next)
        count = sum(len(page.unhandled) for page in pages) + unread + last.pending
        return SourceLag(source, last.head, first.handled_until, count, seconds)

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
            entries = self.feeds[source].read(checked.page.next, 1).entries
        return _seconds_since(entries[0]) if entries else 0.0


def _first_with_gap(pages: Iterable[CheckedPage]) -> CheckedPage:
    """Return the first page that has an unhandled event, or else the last page."""
    for checked in pages:
        if checked.unhandled:
            break
    return checked


def _seconds_since(entry: Entry) -> float:
    # Measured from midnight, an anonymous event would show as hours of lag.
    time = _first_seen(entry.event_id) if entry.has_only_day else entry.time
    return round(max(0.0, (clock.now() - time).total_seconds()), 3)


@lru_cache
def _first_seen(_event_id: UUID) -> datetime:
    """Return when this process first found the event waiting."""
    return clock.now()
