"""Tests reading and merging the inbox's processed-event markers."""

from sqlalchemy import select

from infra.database import Database
from infra.events import inbox
from infra.events.inbox import ProcessedEvents
from tests.infra.samples import event


def mark(database: Database, subscription: str, *positions: int, epoch: str = "e") -> list[int]:
    """Mark the event positions as processed, and return those that were not marked before."""
    with database.transaction() as session:
        events = [event(position, epoch=epoch) for position in positions]
        return [fresh.position for fresh in inbox.mark_processed(session, subscription, events)]


def marked(database: Database, subscription: str, *positions: int, epoch: str = "e") -> list[int]:
    """Return the subset of `positions` that the subscription has already handled."""
    with database.transaction() as session:
        events = [event(position, epoch=epoch) for position in positions]
        return [
            found.position for found in inbox.lock_and_list_processed(session, subscription, events)
        ]


def test_processed_events_are_tracked_per_subscription_and_epoch(database: Database) -> None:
    mark(database, "sub", 2, 9, 700, 1025)
    assert marked(database, "sub", *range(1, 1030), 5000) == [2, 9, 700, 1025]
    assert marked(database, "sub", 2, 9, epoch="after a restore") == []
    assert marked(database, "another", 2, 9) == []


def test_highest_processed_position_is_returned_for_each_feed(database: Database) -> None:
    mark(database, "sub", 3, 1500, 7)
    mark(database, "sub", 1, 2048, epoch="f")
    mark(database, "another", 9999)
    with database.read_only() as session:
        assert inbox.last_positions(session, "sub") == {
            ("sample", "e"): 1500,
            ("sample", "f"): 2048,
        }
        assert inbox.last_positions(session, "a third") == {}


def test_processed_events_stay_processed_after_markers_are_merged(database: Database) -> None:
    mark(database, "copy", 1, 2, 1025)
    mark(database, "sub", 2, 3)
    for _ in range(2):
        with database.transaction() as session:
            inbox.lock_markers(session)
            copied = session.scalars(
                select(ProcessedEvents).where(ProcessedEvents.subscription == "copy")
            ).all()
            # Stored blocks are 128 bytes long.
            assert {len(row.bits) for row in copied} == {128}
            inbox.merge_markers(session, "sub", copied)
        assert marked(database, "sub", 1, 2, 3, 4, 1024, 1025) == [1, 2, 3, 1025]
    assert mark(database, "sub", 3, 4) == [4]
    assert marked(database, "copy", 1, 2, 3, 4) == [1, 2]


def test_duplicates_are_detected_within_one_transaction(database: Database) -> None:
    with database.transaction() as session:
        inbox.mark_processed(session, "sub", [event(1)])
        rows = session.scalars(select(ProcessedEvents)).all()
        assert len(inbox.mark_processed(session, "sub", [event(2)])) == len(rows)
        assert inbox.mark_processed(session, "sub", [event(1), event(2)]) == []
