"""A subscription's cursor in a feed, and the search for unhandled events beyond it."""

import time
from collections.abc import Iterator
from dataclasses import dataclass

from sqlalchemy import BigInteger, String, Text, bindparam, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.events import dead_letters, inbox
from infra.events.feed import END_OF_FEED, Feed
from infra.events.feed_table import Entry, Page
from infra.events.subscription import Subscription


class Cursor(Base):
    """The position in a source's feed up to which every event is handled or is a dead letter.

    That holds for the routing keys in `names`, which are separated by spaces. `behind` is true
    while the subscription has yet to read a part of the feed that its queue never held. `attempts`
    counts the processes that have begun the current repair without finishing it.
    """

    __tablename__ = "cursor"

    subscription: Mapped[str] = mapped_column(String(80), primary_key=True)
    source: Mapped[str] = mapped_column(String(40), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    position: Mapped[int] = mapped_column(BigInteger)
    behind: Mapped[bool]
    names: Mapped[str] = mapped_column(Text)
    attempts: Mapped[int]


# The statement is built once, because every feed read runs it.
STORED_CURSOR = select(Cursor).where(
    Cursor.subscription == bindparam("subscription"), Cursor.source == bindparam("source")
)


@dataclass(frozen=True)
class CheckedPage:
    """A page of a feed, and those of its events that are neither handled nor dead letters."""

    page: Page
    unhandled: list[Entry]

    @property
    def handled_until(self) -> int:
        """The position before the page's first unhandled event, or else the page's last one."""
        return self.unhandled[0].position - 1 if self.unhandled else self.page.next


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
        epoch="",
        position=0,
        behind=True,
        names=" ".join(sorted(routing_keys)),
        attempts=0,
    )


def pages_after(
    cursor: Cursor, subscription: Subscription, feed: Feed, limit: int
) -> Iterator[CheckedPage]:
    """Yield one or more pages of at most `limit` events, from the cursor to the feed's end.

    If the source has lost events that the cursor had passed, the pages start where its new epoch
    began. Raises OSError if the feed is unreachable.
    """
    name = subscription.name
    source = cursor.source
    position = cursor.position
    epoch = cursor.epoch
    end = END_OF_FEED
    while True:
        page = feed.read(position, limit, subscription.routing_keys(source), epoch or None)
        position = page.next
        epoch = page.epoch
        unhandled = page.entries
        if page.entries:
            with subscription.database.read_only() as session:
                # A dead letter turns into a marker when it is retried or discarded. Reading the
                # dead letters first ensures that the event is found in one of the two places.
                failed = dead_letters.stored_among(session, name, page.entries)
                unmarked = inbox.unprocessed(session, name, source, page.entries)
                unhandled = [entry for entry in unmarked if entry.position not in failed]
                if not unhandled:
                    # The events that follow need not be fetched as long as all have a marker.
                    position = inbox.marked_until(session, name, (source, epoch), position)
        yield CheckedPage(page, unhandled)
        # Stop at the first page's head, or a busy feed would keep the loop running.
        end = min(end, page.head)
        if page.next >= end:
            return
        # Let requests run. Short SQLite transactions never yield by themselves.
        time.sleep(0)
