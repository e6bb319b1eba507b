"""A subscription's cursor in a feed, and the search for unhandled events beyond it.

RabbitMQ's queue delivers events in any order, and the inbox marks each one that is handled. The
cursor follows behind, and remembers up to which position nothing is missing. For example, if the
events 1 to 7, 9 and 10 are handled, the cursor can move to 7, and `pages_after` reports 8 as
unhandled. `feed_reader.py` moves the cursor, and `lag_report.py` measures the lag from it.
"""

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

NO_EPOCH = ""
"""The epoch of a cursor that has not yet read from its feed."""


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
    # A queue receives only what is published after it was created. The subscription must fetch
    # earlier events from the feed, and is behind until it has.
    behind: Mapped[bool]
    names: Mapped[str] = mapped_column(Text)
    # A repair handles events that the queue failed to deliver. If one of them crashes the process,
    # this number grows with each restart, until `feed_repair.py` isolates that event.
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

    A subscription that is new, or that wants a new event type, must read the feed from its start.
    It gets a new cursor at position 0, which this function does not store.
    """
    stored = session.scalar(STORED_CURSOR, {"subscription": subscription.name, "source": source})
    routing_keys = subscription.routing_keys(source)
    if stored is not None and routing_keys.issubset(stored.names.split()):
        return stored
    return Cursor(
        subscription=subscription.name,
        source=source,
        epoch=NO_EPOCH,
        position=0,
        behind=True,
        names=" ".join(sorted(routing_keys)),
        attempts=0,
    )


def pages_after(
    cursor: Cursor, subscription: Subscription, feed: Feed, limit: int
) -> Iterator[CheckedPage]:
    """Yield one or more pages of at most `limit` events, from the cursor to the feed's end.

    Stretches of the feed in which every event is already handled may be left out. If the source has
    lost events that the cursor had passed, the pages start where its new epoch began.

    Raises OSError if the feed is unreachable.
    """
    source = cursor.source
    read_after = cursor.position
    epoch = None if cursor.epoch == NO_EPOCH else cursor.epoch
    end = END_OF_FEED
    while True:
        page = feed.read(read_after, limit, subscription.routing_keys(source), epoch)
        read_after = page.next
        epoch = page.epoch
        unhandled: list[Entry] = []
        if page.entries:
            with subscription.database.read_only() as session:
                unhandled = _find_unhandled(session, subscription.name, source, page.entries)
                if not unhandled:
                    # The queue has probably delivered the following events too. Start the next
                    # page after those that are marked as processed, instead of fetching them.
                    read_after = inbox.marked_until(
                        session, subscription.name, (source, epoch), page.next
                    )
        yield CheckedPage(page, unhandled)
        # Stop where the feed ended at the first page, or a busy feed would keep the loop running.
        end = min(end, page.head)
        if page.next >= end:
            return
        # Let requests run. Short SQLite transactions never yield by themselves.
        time.sleep(0)


def _find_unhandled(
    session: Session, subscription: str, source: str, entries: list[Entry]
) -> list[Entry]:
    # Read the dead letters first. A retry or a discard replaces a dead letter by a marker, so in
    # the other order we could miss both: the marker not yet there, and the dead letter gone.
    dead_letter_positions = dead_letters.stored_among(session, subscription, entries)
    unmarked = inbox.unprocessed(session, subscription, source, entries)
    return [entry for entry in unmarked if entry.position not in dead_letter_positions]
