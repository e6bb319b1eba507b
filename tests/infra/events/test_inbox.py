"""Tests that the inbox reports each event as new exactly once, in any delivery order."""

import threading

import pytest

from infra.database import Database
from infra.events import inbox
from tests.infra.samples import event


def mark_new(database: Database, *positions: int, epoch: str = "e") -> list[int]:
    """Mark the events at these positions as processed, and return the positions that were new."""
    with database.transaction() as session:
        fresh = inbox.mark_processed(session, "sub", [event(p, epoch=epoch) for p in positions])
    return [new_event.position for new_event in fresh]


def test_event_can_be_marked_processed_only_once(database: Database) -> None:
    assert mark_new(database, 3, 1, 3) == [3, 1]
    assert mark_new(database, 1, 2, 3, 4) == [2, 4]


def test_duplicates_are_detected_at_edges_of_bitmap_blocks(database: Database) -> None:
    # A block holds 1,024 positions: 1 to 1024, 1025 to 2048 and so on. 16 million also ends one.
    edges = (1, 1024, 1025, 2048, 2049, 16_000_000)
    assert mark_new(database, *edges) == list(edges)
    assert mark_new(database, *edges) == []


def test_same_position_in_new_epoch_is_not_a_duplicate(database: Database) -> None:
    assert mark_new(database, 1, 2) == [1, 2]
    assert mark_new(database, 1, 2, epoch="after a restore") == [1, 2]


def test_event_is_not_marked_processed_after_rollback(database: Database) -> None:
    def fail() -> None:
        with database.transaction() as session:
            inbox.mark_processed(session, "sub", [event(1)])
            raise RuntimeError

    with pytest.raises(RuntimeError):
        fail()
    assert mark_new(database, 1) == [1]


def test_concurrent_replicas_never_claim_the_same_event(database: Database) -> None:
    together = threading.Barrier(2)
    claimed: list[int] = []

    def replica() -> None:
        together.wait(90)
        # Both replicas try to claim the events 1 to 200, in ten batches of 20.
        for start in range(1, 200, 20):
            claimed.extend(mark_new(database, *range(start, start + 20)))

    threads = [threading.Thread(target=replica) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert sorted(claimed) == list(range(1, 201))
