"""Tests that the inbox reports each event as new exactly once, in any delivery order."""

import threading

import pytest

from infra.database import Database
from infra.events import inbox
from tests.infra.samples import event


def marked(database: Database, *positions: int, epoch: str = "e") -> list[int]:
    with database.transaction() as session:
        fresh = inbox.mark_processed(session, "sub", [event(p, epoch=epoch) for p in positions])
    return [one.position for one in fresh]


def test_event_can_be_marked_processed_only_once(database: Database) -> None:
    assert marked(database, 3, 1, 3) == [3, 1]
    assert marked(database, 1, 2, 3, 4) == [2, 4]


def test_duplicates_are_detected_at_edges_of_bitmap_blocks(database: Database) -> None:
    edges = (1, 1024, 1025, 2048, 2049, 16_000_000)
    assert marked(database, *edges) == list(edges)
    assert marked(database, *edges) == []


def test_same_position_in_new_epoch_is_not_a_duplicate(database: Database) -> None:
    assert marked(database, 1, 2) == [1, 2]
    assert marked(database, 1, 2, epoch="after a restore") == [1, 2]


def test_event_is_not_marked_processed_after_rollback(database: Database) -> None:
    def fail() -> None:
        with database.transaction() as session:
            inbox.mark_processed(session, "sub", [event(1)])
            raise RuntimeError

    with pytest.raises(RuntimeError):
        fail()
    assert marked(database, 1) == [1]


def test_concurrent_replicas_never_claim_the_same_event(database: Database) -> None:
    together = threading.Barrier(2)
    claimed: list[int] = []

    def replica() -> None:
        together.wait(90)
        for start in range(1, 200, 20):
            claimed.extend(marked(database, *range(start, start + 20)))

    threads = [threading.Thread(target=replica) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert sorted(claimed) == list(range(1, 201))
