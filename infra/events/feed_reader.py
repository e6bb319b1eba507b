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
from infra.events.cursor import CheckedPage, Cursor, cursor_of, pages_after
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
        """Return the sources with old events that must be fetched, as the queue never had them."""
        with self._database.read_only() as session:
            return [
                source
                for source in self._subscription.sources
                if cursor_of(session, self._subscription, source).behind
            ]

    def mark_behind(self) -> None:
        """Make `behind` return every source. Call this when the queue is newly created."""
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
        stops the cursor. For example, if 8 and 15 are unhandled and `handle_until` is 10, event 8
        is handled, the cursor moves to 14, and the gap is at 15.

        Returns None if no gap was met: either the cursor reached the end, or `should_continue`,
        which is asked before each page, said no. Raises OSError if the feed is unreachable.
        """
        with self._database.read_only() as session:
            cursor = cursor_of(session, self._subscription, source)
            server_started_at = self._server_started_at(session)
        limit = min(self._batch_size, self._subscription.batch_size)
        for checked in pages_after(cursor, self._subscription, self._feeds[source], limit):
            if not should_continue():
                return None
            page = checked.page
            to_handle = [entry for entry in checked.unhandled if entry.position <= handle_until]
            to_leave = [entry for entry in checked.unhandled if entry.position > handle_until]
            if to_handle:
                handle(source, to_handle)
            position = CheckedPage(page, unhandled=to_leave).handled_until
            if position != cursor.position or page.epoch != cursor.epoch:
                cursor.position = position
                cursor.epoch = page.epoch
                self._save(cursor, server_started_at)
            self.epochs[source] = page.epoch
            if to_leave:
                return Gap(to_leave[0].position, page.head)
        if cursor.behind:
            cursor.behind = False
            self._save(cursor, server_started_at)
        return None

    def _save(self, cursor: Cursor, server_started_at: datetime | None) -> None:
        """Store the cursor, unless our own database server has changed since it was loaded.

        After a failover, the new server may lack what our handlers have just committed. The cursor
        must not pass those events, so we keep the stored one, and the next call checks them again.
        """
        cursor.names = " ".join(sorted(self._subscription.routing_keys(cursor.source)))
        with self._database.transaction() as session:
            # A cursor is only bookkeeping, so saving it must not make the service look active.
            session.info[BACKGROUND] = True
            session.info[UNCHANGED] = True
            is_same_server = self._server_started_at(session) == server_started_at
            if is_same_server:
                upsert_all(
                    session, Cursor, [cursor], overwrite=["epoch", "position", "behind", "names"]
                )

    def _server_started_at(self, session: Session) -> datetime | None:
        """Return when the PostgreSQL server started, which identifies it. SQLite gives None."""
        if self._database.is_sqlite:
            return None
        started_at: datetime = session.scalars(select(func.pg_postmaster_start_time())).one()
        return started_at
