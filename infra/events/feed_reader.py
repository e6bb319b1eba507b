"""Advances a subscription's cursors through the producers' feeds, handling events on the way.

Embedded mode delivers all events this way. With RabbitMQ, `feed_repair.py` uses it for the events
that the queue has not delivered.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from infra.database import BACKGROUND, UNCHANGED, upsert_all
from infra.events.cursor import Cursor, cursor_of, pages_after
from infra.events.feed import END_OF_FEED, Feed
from infra.events.feed_table import Entry
from infra.events.subscription import Subscription

BATCH_SIZE = 1000


@dataclass(frozen=True)
class Gap:
    """The unhandled event at which a cursor has stopped, and the feed's last position then."""

    position: int
    head: int


class FeedReader:
    """Reads events from the sources' feeds and passes them to a subscription."""

    def __init__(
        self, subscription: Subscription, feeds: Mapping[str, Feed], batch_size: int = BATCH_SIZE
    ) -> None:
        self._batch_size = batch_size
        self._subscription = subscription
        self._database = subscription.database
        self._feeds = feeds
        self.epochs: dict[str, str] = {}
        """The epoch in which each source's feed was last read."""

    def behind(self) -> list[str]:
        """Return the sources whose history the subscription has yet to read."""
        with self._database.read_only() as session:
            return [
                source
                for source in self._subscription.sources
                if cursor_of(session, self._subscription, source).behind
            ]

    def fall_behind(self) -> None:
        """Mark every feed as having events that the queue will not deliver."""
        cursors = update(Cursor).filter_by(subscription=self._subscription.name)
        with self._database.transaction() as session:
            session.execute(cursors.values(behind=True))

    def run(self, source: str, should_continue: Callable[[], bool]) -> None:
        """Handle a feed's unhandled events, up to its current end."""
        self.advance(source, should_continue, self._subscription.process_feed, END_OF_FEED)

    def advance(
        self,
        source: str,
        should_continue: Callable[[], bool],
        handle: Callable[[str, Sequence[Entry]], object],
        handle_until: int,
    ) -> Gap | None:
        """Move the cursor towards the end of a feed, and return the gap that stopped it, if any.

        Unhandled events up to the position `handle_until` are passed to `handle`, and a later one
        stops the cursor. `should_continue` is asked before each page. Raises OSError if the feed is
        unreachable.
        """
        with self._database.read_only() as session:
            cursor = cursor_of(session, self._subscription, source)
            server = self._server(session)
        limit = min(self._batch_size, self._subscription.batch_size)
        for checked in pages_after(cursor, self._subscription, self._feeds[source], limit):
            if not should_continue():
                return None
            page = checked.page
            if due := [entry for entry in checked.unhandled if entry.position <= handle_until]:
                handle(source, due)
            awaited = checked.unhandled[len(due) :]
            position = awaited[0].position - 1 if awaited else page.next
            if (position, page.epoch) != (cursor.position, cursor.epoch):
                cursor.position = position
                cursor.epoch = page.epoch
                self._save(cursor, server)
            self.epochs[source] = page.epoch
            if awaited:
                return Gap(awaited[0].position, page.head)
        if cursor.behind:
            cursor.behind = False
            self._save(cursor, server)
        return None

    def _save(self, cursor: Cursor, server: datetime | None) -> None:
        cursor.names = " ".join(sorted(self._subscription.routing_keys(cursor.source)))
        with self._database.transaction() as session:
            session.info[BACKGROUND] = True
            session.info[UNCHANGED] = True
            # After a failover, the new server may lack events that the cursor has just passed.
            if self._server(session) == server:
                upsert_all(
                    session, Cursor, [cursor], overwrite=["epoch", "position", "behind", "names"]
                )

    def _server(self, session: Session) -> datetime | None:
        """Identify the PostgreSQL server by the time at which it started. SQLite gives None."""
        if self._database.is_sqlite:
            return None
        started_at: datetime = session.scalars(select(func.pg_postmaster_start_time())).one()
        return started_at
