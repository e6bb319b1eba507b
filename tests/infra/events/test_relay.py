"""Tests that the outbox relay keeps publishing while it works through a backlog."""

import threading

import pytest

from infra.database import Database
from infra.events import feed_table, outbox, relay
from infra.events.relay import Relay
from tests.infra.samples import ThingHappened
from tests.support.process import eventually

pytestmark = pytest.mark.slow


def test_large_backlog_is_published_batch_by_batch(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(relay, "SEQUENCE_LIMIT_SECONDS", 0.0)
    monkeypatch.setattr(relay, "BATCH_SIZE", 2)
    monkeypatch.setattr(relay, "POLL_INTERVAL_SECONDS", 60.0)
    with database.transaction() as session:
        outbox.append(session, *(ThingHappened(number) for number in range(5)))
    heads: list[int] = []

    def deliver() -> None:
        with database.read_only() as session:
            heads.append(feed_table.read(session, 0, 1).head)

    running = Relay(database, deliver)
    thread = threading.Thread(target=running.run)
    thread.start()
    try:
        # The relay must publish the remaining events without being woken by a commit.
        eventually(lambda: heads and heads[-1] == 5, "all is delivered")
    finally:
        running.stop()
        thread.join()
    assert heads[:3] == [2, 4, 5]
