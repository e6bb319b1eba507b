"""Partitions the feed on PostgreSQL, with one table per million positions.

Partitions are created in advance as standalone tables and then attached, which blocks neither
readers nor writers. On SQLite the feed is a single table.
"""

from sqlalchemy import Connection, text
from sqlalchemy.orm import Session

PARTITION_POSITIONS = 1_000_000
"""How many events a new partition of the feed table holds. Existing ones keep their size."""


def partition_end(position: int) -> int:
    """Round a position up to a multiple of PARTITION_POSITIONS, where a new partition ends."""
    return -(-position // PARTITION_POSITIONS) * PARTITION_POSITIONS


def required_until(position: int) -> int:
    """Return the highest feed position that the partitions should cover.

    This is the given position plus a margin of half a partition.
    """
    return position + PARTITION_POSITIONS // 2


def extend(session: Session | Connection, partitioned_until: int, position: int) -> int:
    """Create any missing partitions, and return the highest position now covered.

    `partitioned_until` is the highest position covered before the call. The caller must hold the
    lock on the `FeedHead` row, so that only one transaction creates partitions.
    """
    while partitioned_until < required_until(position):
        first = partitioned_until + 1
        partitioned_until = partition_end(partitioned_until + 1)
        name = f"feed_{first}"
        session.execute(text(f"CREATE TABLE {name} (LIKE feed INCLUDING ALL)"))
        bounds = f"FROM ({first}) TO ({partitioned_until + 1})"
        session.execute(text(f"ALTER TABLE feed ATTACH PARTITION {name} FOR VALUES {bounds}"))
    return partitioned_until
