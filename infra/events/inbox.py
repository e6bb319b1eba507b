"""Records which events a subscription has processed, so that duplicates are ignored.

Each feed position has one bit, its processed-event marker. A row holds 1,024 markers, so sixteen
million events need 16,000 rows. Markers are never deleted, so duplicates of any age are detected.

For example, the marker of campaign's event 1030 in epoch A is the sixth bit of the row (campaign,
A, block 1), because block 0 holds the positions 1 to 1024. If campaign loses that event and reuses
position 1030 in epoch B, the new event has its marker in another row, and so is no duplicate.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, cast

from sqlalchemy import BigInteger, LargeBinary, String, Table, bindparam, select, text, tuple_
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, insert_ignore, upsert_all
from infra.events.event import Event
from infra.events.feed import END_OF_FEED
from infra.events.feed_table import Entry

BLOCK_POSITIONS = 1024
MAX_SKIPPED_BLOCKS = 100
"""The most rows of markers that one call of `marked_until` reads."""

_BLANK = bytes(BLOCK_POSITIONS // 8)

SourceEpoch = tuple[str, str]
"""A publishing service and one epoch of its feed. Each such pair has its own markers."""

BlockKey = tuple[str, str, int]
"""The key of a row that marks a block of events as processed: (source, epoch, block number)."""


class ProcessedEvents(Base):
    """A bitmap that records which of 1,024 consecutive feed positions have been processed."""

    __tablename__ = "processed_events"

    subscription: Mapped[str] = mapped_column(String(80), primary_key=True)
    source: Mapped[str] = mapped_column(String(40), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36), primary_key=True)
    block: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    bits: Mapped[bytes] = mapped_column(LargeBinary)


# These statements are built once, because building them takes longer than running them.
PROCESSED_EVENTS = cast("Table", ProcessedEvents.__table__)
FEED_COLUMNS = tuple_(PROCESSED_EVENTS.c.source, PROCESSED_EVENTS.c.epoch)
FEED_PARAMETERS = tuple_(bindparam("source", type_=String), bindparam("epoch", type_=String))
BLOCKS = select(PROCESSED_EVENTS).where(
    PROCESSED_EVENTS.c.subscription == bindparam("subscription")
)
LAST_BLOCK = BLOCKS.order_by(
    PROCESSED_EVENTS.c.source.desc(),
    PROCESSED_EVENTS.c.epoch.desc(),
    PROCESSED_EVENTS.c.block.desc(),
).limit(1)
LAST_BLOCK_OF_PREVIOUS_FEED = LAST_BLOCK.where(FEED_COLUMNS < FEED_PARAMETERS)
BLOCKS_BETWEEN = BLOCKS.where(
    FEED_COLUMNS == FEED_PARAMETERS,
    PROCESSED_EVENTS.c.block.between(bindparam("first"), bindparam("last")),
)
LOCK_BLOCKS = (
    BLOCKS.where(
        PROCESSED_EVENTS.c.source == bindparam("source"),
        PROCESSED_EVENTS.c.epoch == bindparam("epoch"),
        PROCESSED_EVENTS.c.block.in_(bindparam("numbers", expanding=True)),
    )
    .order_by(PROCESSED_EVENTS.c.block)
    .with_for_update()
)


def wait_for_turn(session: Session) -> None:
    """Wait until no other replica handles events, and keep the others waiting until the commit.

    Replicas thus cannot deadlock, whether on the markers or on their handlers' rows. They lose
    little by taking turns, because batches from the same source share a row of markers anyway.
    """
    advisory_lock(session, AdvisoryLock.EVENT_HANDLING)


def mark_processed(
    session: Session, subscription: str, events: Iterable[Event[Any]]
) -> list[Event[Any]]:
    """Mark `events` as processed, and return those that were not processed before, in order.

    The marks stay locked until the commit, so only one replica sees an event as new.
    """
    wait_for_turn(session)
    # Each marker is (event, its row's key, the index of its byte, the mask of its bit).
    markers = [(event, *_locate_bit(event.source, event.epoch, event.position)) for event in events]
    keys = {key for _, key, _, _ in markers}
    blocks = _lock_or_create_blocks(session, subscription, keys)
    new: list[Event[Any]] = []
    changed: set[BlockKey] = set()
    for event, key, byte, mask in markers:
        if not blocks[key][byte] & mask:
            blocks[key][byte] |= mask
            changed.add(key)
            new.append(event)
    upsert_all(
        session,
        ProcessedEvents,
        [_row(subscription, key, blocks[key]) for key in changed],
        overwrite=["bits"],
    )
    return new


def lock_and_list_processed(
    session: Session, subscription: str, events: Sequence[Event[Any]]
) -> list[Event[Any]]:
    """Lock the rows with these events' markers, and return the events that are processed."""
    keys = {_locate_bit(event.source, event.epoch, event.position)[0] for event in events}
    blocks = _lock_stored_blocks(session, subscription, keys)
    return [
        event for event in events if is_processed(blocks, event.source, event.epoch, event.position)
    ]


def is_processed(
    blocks: Mapping[BlockKey, bytes | bytearray], source: str, epoch: str, position: int
) -> bool:
    key, byte, mask = _locate_bit(source, epoch, position)
    return key in blocks and bool(blocks[key][byte] & mask)


def unprocessed(
    session: Session, subscription: str, source: str, entries: Sequence[Entry]
) -> list[Entry]:
    """Return the entries that have not been processed. `entries` is a page of the source's feed."""
    blocks: dict[BlockKey, bytes] = {}
    for epoch in {entry.epoch for entry in entries}:
        positions = range(entries[0].position, entries[-1].position + 1)
        blocks |= _read_blocks(session, subscription, (source, epoch), positions)
    return [
        entry for entry in entries if not is_processed(blocks, source, entry.epoch, entry.position)
    ]


def marked_until(session: Session, subscription: str, feed: SourceEpoch, after: int) -> int:
    """Return the last of the processed positions that follow `after` without a gap.

    If 4, 5 and 7 are processed, that is 5 for `after=3`. If 4 is not processed, it is 3. A very
    long run is cut short after MAX_SKIPPED_BLOCKS rows.
    """
    positions = range(after + 1, after + MAX_SKIPPED_BLOCKS * BLOCK_POSITIONS)
    blocks = _read_blocks(session, subscription, feed, positions)
    while is_processed(blocks, *feed, after + 1):
        after += 1
    return after


def count_after(session: Session, subscription: str, feed: SourceEpoch, after: int) -> int:
    """Return how many positions beyond `after` have been processed."""
    count = 0
    blocks = _read_blocks(session, subscription, feed, range(after + 1, END_OF_FEED))
    for (_, _, block), bits in blocks.items():
        # Shift out the bits of the positions up to `after`, and count the rest.
        earlier_positions = max(0, after - block * BLOCK_POSITIONS)
        count += (int.from_bytes(bits, "little") >> earlier_positions).bit_count()
    return count


def lock_markers(session: Session) -> None:
    """Lock the table of markers against other writers until the commit."""
    if session.get_bind().dialect.name == "postgresql":
        session.execute(text("LOCK TABLE processed_events IN EXCLUSIVE MODE"))


def last_positions(session: Session, subscription: str) -> dict[SourceEpoch, int]:
    """Return the highest processed position for each source and epoch."""
    # Walk the index backwards, from each feed's last row to the previous feed's last row. A GROUP
    # BY would make PostgreSQL read all rows.
    positions: dict[SourceEpoch, int] = {}
    row = session.execute(LAST_BLOCK, {"subscription": subscription}).first()
    while row is not None:
        last_bit = int.from_bytes(row.bits, "little").bit_length()
        positions[row.source, row.epoch] = row.block * BLOCK_POSITIONS + last_bit
        feed = {"subscription": subscription, "source": row.source, "epoch": row.epoch}
        row = session.execute(LAST_BLOCK_OF_PREVIOUS_FEED, feed).first()
    return positions


def merge_markers(session: Session, subscription: str, rows: Sequence[ProcessedEvents]) -> None:
    """Set each marker of `subscription` that is set in `rows`, and keep its other markers.

    The rows can come from another subscription. Call `lock_markers` first.
    """
    added = {(row.source, row.epoch, row.block): row.bits for row in rows}
    blocks = _lock_stored_blocks(session, subscription, set(added))
    changed = []
    for key, bits in added.items():
        before = bytes(blocks.get(key, _BLANK))
        merged = bytes(a | b for a, b in zip(before, bits, strict=True))
        if merged != before:
            changed.append(_row(subscription, key, merged))
    upsert_all(session, ProcessedEvents, changed, overwrite=["bits"])


def _locate_bit(source: str, epoch: str, position: int) -> tuple[BlockKey, int, int]:
    """Return the block key, byte index and bit mask for a feed position."""
    block, bit = divmod(position - 1, BLOCK_POSITIONS)
    return (source, epoch, block), bit // 8, 1 << (bit % 8)


def _read_blocks(
    session: Session, subscription: str, feed: SourceEpoch, positions: range
) -> dict[BlockKey, bytes]:
    """Return the stored bitmaps that cover these positions, without locking them."""
    source, epoch = feed
    first = (positions[0] - 1) // BLOCK_POSITIONS
    last = (positions[-1] - 1) // BLOCK_POSITIONS
    chosen = {"subscription": subscription, "source": source, "epoch": epoch}
    rows = session.execute(BLOCKS_BETWEEN, {**chosen, "first": first, "last": last})
    return {(source, epoch, row.block): row.bits for row in rows}


def _lock_or_create_blocks(
    session: Session, subscription: str, keys: set[BlockKey]
) -> dict[BlockKey, bytearray]:
    blocks = _lock_stored_blocks(session, subscription, keys)
    if missing := keys - blocks.keys():
        rows = [_row(subscription, key, _BLANK) for key in sorted(missing)]
        insert_ignore(session, ProcessedEvents, rows, returning="block")
        blocks = _lock_stored_blocks(session, subscription, keys)
    return blocks


def _lock_stored_blocks(
    session: Session, subscription: str, keys: set[BlockKey]
) -> dict[BlockKey, bytearray]:
    by_feed: dict[SourceEpoch, list[int]] = defaultdict(list)
    for source, epoch, block in keys:
        by_feed[source, epoch].append(block)
    blocks: dict[BlockKey, bytearray] = {}
    for (source, epoch), numbers in sorted(by_feed.items()):
        feed = {"subscription": subscription, "source": source, "epoch": epoch}
        for row in session.connection().execute(LOCK_BLOCKS, {**feed, "numbers": numbers}):
            blocks[source, epoch, row.block] = bytearray(row.bits)
    return blocks


def _row(subscription: str, key: BlockKey, bits: bytes | bytearray) -> dict[str, object]:
    source, epoch, block = key
    feed = {"subscription": subscription, "source": source, "epoch": epoch}
    return {**feed, "block": block, "bits": bytes(bits)}
