"""Partitions the feed on PostgreSQL, with one table per million positions.

Partitions are created in advance as standalone tables and then attached, which blocks neither
readers nor writers. On SQLite the feed is a single table.
"""

from sqlalchemy import Connection, text
from sqlalchemy.orm import Session

PARTITION_POSITIONS = 1_000_000
"""How many events a new partition of the feed table holds. Existing ones keep their size."""


def last_of(position: int) -> int:
    """Round a position up to a multiple of PARTITION_POSITIONS, where a new partition ends."""
    return -(-position // PARTITION_POSITIONS) * PARTITION_POSITIONS


def required_room(position: int) -> int:
    """Return the highest feed position that the partitions should cover.

    This is the given position plus a margin of half a partition.
    """
    return position + PARTITION_POSITIONS // 2


def extend(session: Session | Connection, room: int, position: int) -> int:
    """Create any missing partitions, and return the highest position now covered.

    `room` is the highest position covered before the call. The caller must hold the lock on the
    `FeedHead` row, so that only one transaction creates partitions.
    """
    while room < required_room(position):
        first, room = room + 1, last_of(room + 1)
        name = f"feed_{first}"
        session.execute(text(f"CREATE TABLE {name} (LIKE feed INCLUDING ALL)"))
        bounds = f"FROM ({first}) TO ({room + 1})"
        session.execute(text(f"ALTER TABLE feed ATTACH PARTITION {name} FOR VALUES {bounds}"))
    return room
