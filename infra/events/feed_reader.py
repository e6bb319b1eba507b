"""Delivers events from producers' feeds to a subscription, resuming at a cursor.

Embedded mode delivers all events this way. A new subscription also uses it to get the events
published before its queue existed.
"""

import time
from collections.abc import Callable, Mapping
from threading import Lock

import structlog
from sqlalchemy import BigInteger, String, Text, bindparam, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.events.feed import Feed
from infra.events.subscription import Subscription

log = structlog.get_logger(__name__)

BATCH_SIZE = 1000


class Cursor(Base):
    """A subscription's read position in the feed of one source.

    The `behind` flag is true while the subscription still has to catch up with the feed. The
    `names` column lists the subscribed routing keys, separated by spaces.
    """

    __tablename__ = "cursor"

    subscription: Mapped[str] = mapped_column(String(80), primary_key=True)
    source: Mapped[str] = mapped_column(String(40), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    position: Mapped[int] = mapped_column(BigInteger)
    behind: Mapped[bool]
    names: Mapped[str] = mapped_column(Text)


# The statement is built once, because every feed read runs it.
STORED_CURSOR = select(Cursor).where(
    Cursor.subscription == bindparam("subscription"), Cursor.source == bindparam("source")
)


def cursor_of(session: Session, subscription: Subscription, source: str) -> Cursor:
    """Return the cursor of `subscription` in the feed of `source`.

    The cursor is reset to the start if the subscription is new or has added routing keys.
    """
    stored = session.scalar(STORED_CURSOR, {"subscription": subscription.name, "source": source})
    routing_keys = subscription.routing_keys(source)
    if stored is not None and routing_keys <= {*stored.names.split()}:
        return stored
    return Cursor(
        subscription=subscription.name,
        source=source,
        epoch=stored.epoch if stored else "",
        position=0,
        behind=True,
        names=" ".join(sorted(routing_keys)),
    )


class FeedReader:
    """Reads events from the sources' feeds and passes them to a subscription."""

    def __init__(
        self, subscription: Subscription, feeds: Mapping[str, Feed], batch_size: int = BATCH_SIZE
    ) -> None:
        self._batch_size = batch_size
        self._subscription = subscription
        self._feeds = feeds
        self._lock = Lock()

    def behind(self) -> list[str]:
        """Return the sources whose feeds have not been read to the end."""
        return [source for source in self._subscription.sources if self._cursor(source).behind]

    def fall_behind(self) -> None:
        """Mark every event feed as having unread events, so that reading resumes at its cursor."""
        with self._lock:
            for source in self._subscription.sources:
                cursor = self._cursor(source)
                cursor.behind = True
                self._save(cursor)

    def run_all(self, should_continue: Callable[[], bool]) -> bool:
        """Read all event feeds that have unread events, and return whether all were reachable.

        A source that is down does not hold up the others.
        """
        have_answered = True
        for source in self.behind():
            try:
                self.run(source, should_continue)
            except OSError:
                # The feed has logged its outage.
                have_answered = False
        return have_answered

    def run(self, source: str, should_continue: Callable[[], bool]) -> None:
        """Pass a feed's unread events to the subscription, up to the feed's current end.

        Stops early if `should_continue` returns False.
        """
        cursor, head = self._cursor(source), None
        limit = min(self._batch_size, self._subscription.batch_size)
        routing_keys = self._subscription.routing_keys(source)
        while should_continue():
            page = self._feeds[source].read(cursor.position, limit, routing_keys)
            if page.epoch != cursor.epoch:
                # Positions are not comparable across epochs, so read from the start.
                cursor.position, cursor.epoch, head = 0, page.epoch, None
                continue
            # Stop at the head position from the first page, or a busy feed would keep the loop
            # running. Later events are delivered normally.
            head = page.head if head is None else head
            if page.entries:
                self._subscription.process_feed(source, page.entries)
            if page.next > cursor.position:
                cursor.position = page.next
                self._save(cursor)
            if cursor.position >= head:
                break
            # Let requests run. Short SQLite transactions never yield by themselves.
            time.sleep(0)
        with self._lock:
            if cursor.behind and should_continue():
                cursor.behind = False
                self._save(cursor)

    def _cursor(self, source: str) -> Cursor:
        with self._subscription.database.read_only() as session:
            return cursor_of(session, self._subscription, source)

    def _save(self, cursor: Cursor) -> None:
        cursor.names = " ".join(sorted(self._subscription.routing_keys(cursor.source)))
        with self._subscription.database.transaction() as session:
            upsert_all(session, Cursor, [cursor], "epoch", "position", "behind", "names")
