"""Feeds a subscription from its sources' feeds, continuing where it stopped.

This is how events travel in embedded mode, and how a new subscription gets the events from before
its queue existed.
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
    """How far a subscription has read the feed of one source.

    `behind` is true until it has been read to its head. `names` are the routing keys that it was
    read for, separated by spaces.
    """

    __tablename__ = "cursor"

    subscription: Mapped[str] = mapped_column(String(80), primary_key=True)
    source: Mapped[str] = mapped_column(String(40), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    position: Mapped[int] = mapped_column(BigInteger)
    behind: Mapped[bool]
    names: Mapped[str] = mapped_column(Text)


# Built once, since every read of a feed begins with it.
STORED_CURSOR = select(Cursor).where(
    Cursor.subscription == bindparam("subscription"), Cursor.source == bindparam("source")
)


def cursor_of(session: Session, subscription: Subscription, source: str) -> Cursor:
    """The cursor of `subscription` in the feed of `source`.

    It is at the start if the subscription is new, or handles events of more names than before.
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
    """Moves a subscription along the feeds of its sources."""

    def __init__(
        self, subscription: Subscription, feeds: Mapping[str, Feed], batch_size: int = BATCH_SIZE
    ) -> None:
        self._batch_size = batch_size
        self._subscription = subscription
        self._feeds = feeds
        self._lock = Lock()

    def behind(self) -> list[str]:
        """The sources whose feed has not been read to its head."""
        return [source for source in self._subscription.sources if self._cursor(source).behind]

    def fall_behind(self) -> None:
        """Mark every feed as behind, so that it is read on from its cursor."""
        with self._lock:
            for source in self._subscription.sources:
                cursor = self._cursor(source)
                cursor.behind = True
                self._save(cursor)

    def run(self, source: str, should_continue: Callable[[], bool]) -> None:
        """Read a feed to the head that it has now, or until `should_continue` returns False.

        The feed stays behind if `should_continue` returns False in the end.
        """
        cursor, head = self._cursor(source), None
        limit = min(self._batch_size, self._subscription.batch_size)
        routing_keys = self._subscription.routing_keys(source)
        while should_continue():
            page = self._feeds[source].read(cursor.position, limit, routing_keys)
            if page.epoch != cursor.epoch:
                # Positions of another epoch say nothing about this one, so read from the start.
                cursor.position, cursor.epoch, head = 0, page.epoch, None
                continue
            # Later events are also delivered live; following them here might never end.
            head = page.head if head is None else head
            if page.entries:
                self._subscription.process_feed(source, page.entries)
            if page.next > cursor.position:
                cursor.position = page.next
                self._save(cursor)
            if cursor.position >= head:
                break
            # Lets requests run, which short transactions on SQLite do not.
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
