"""Tests one iteration (round) of the outbox relay, and its backoff after failures."""

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from sqlalchemy.exc import OperationalError
from structlog.testing import capture_logs

from infra.core.errors import DeclarationConflict, PublishRejected
from infra.database import Database
from infra.events import feed_table, outbox, relay
from infra.events.relay import Relay
from tests.infra.events.feeds import sequence
from tests.infra.samples import ThingHappened
from tests.support.databases import new_database

PAUSES = (1000.0, 2000.0, 3000.0)


class Waits(list[float]):
    """A fake for the relay's signal that records wait times instead of sleeping."""

    woken = False

    def set(self) -> None:
        """Make the next wait return immediately."""
        self.woken = True

    def clear(self) -> None:
        """Make the next wait last its full time again."""
        self.woken = False

    def wait(self, seconds: float) -> None:
        """Record the wait time instead of sleeping.

        The time is rounded to the nearest 1,000 seconds to hide timing noise.
        """
        self.append(0 if self.woken else round(seconds, -3))


@pytest.fixture
def quiet(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Database]:
    """A database for relay tests, with the relay's waits faked."""
    monkeypatch.setattr(relay, "Signal", Waits)
    monkeypatch.setattr(relay, "BACKOFF_SECONDS", PAUSES)
    monkeypatch.setattr(relay, "POLL_INTERVAL_SECONDS", 9000.0)
    made = new_database(f"sqlite:///{tmp_path}/plumbing.db", "campaign")
    sequence(made)  # Begins the epoch, which is logged.
    yield made
    made.close()


def waits_after(database: Database, *outcomes: Exception | None) -> list[float]:
    """Run one relay iteration per outcome, and return the wait times in seconds.

    Each outcome is either an exception that the fake publisher raises, or None for success.
    """
    left = list(outcomes)

    def deliver() -> None:
        if not left:
            running.stop()
        elif error := left.pop(0):
            raise error

    running = Relay(database, deliver)
    running.wake()
    running.run()
    return running._signal


def test_backoff_grows_until_publishing_succeeds(
    quiet: Database,
) -> None:
    failure = ConnectionError("away")
    with capture_logs() as logs:
        waits = waits_after(quiet, failure, failure, failure, failure, None, failure)
    assert waits == [1000, 2000, 3000, 3000, 9000, 1000]
    # Each outage is logged once when it begins and once when it ends.
    assert [line["event"] for line in logs] == ["outage_started", "outage_ended"] * 2
    assert logs[0]["down"] == "broker"


def test_database_outage_ends_with_the_next_round(quiet: Database) -> None:
    with capture_logs() as logs:
        waits_after(quiet, OperationalError(None, None, ConnectionError("away")), None)
    assert [line["event"] for line in logs] == ["outage_started", "outage_ended"]
    assert logs[0]["down"] == "database"


def test_rejecting_broker_is_not_reported_as_down(quiet: Database) -> None:
    with capture_logs() as logs:
        waits_after(quiet, ConnectionError("away"), PublishRejected("full"), None)
    assert [(line["event"], line["down"]) for line in logs] == [
        ("outage_started", "broker"),
        ("outage_ended", "broker"),
        ("outage_started", "publishing"),
        ("outage_ended", "publishing"),
    ]
    assert logs[2]["remedy"].startswith("RabbitMQ is running")


def test_bug_in_the_relay_is_not_blamed_on_the_broker(quiet: Database) -> None:
    with capture_logs() as logs:
        assert waits_after(quiet, KeyError(), None) == [1000, 9000]
    assert [line["event"] for line in logs] == ["relay_failed"]


def test_committing_an_event_wakes_the_relay(quiet: Database) -> None:
    waiting = Relay(quiet)
    with quiet.transaction():
        pass
    assert not waiting._signal.woken
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))
    assert waiting._signal.woken


def test_relay_is_woken_when_asked_to_stop(quiet: Database) -> None:
    waiting = Relay(quiet)
    waiting.stop()
    assert waiting._signal.woken


def test_relay_without_publisher_still_assigns_feed_positions(quiet: Database) -> None:
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))
    assert Relay(quiet).round() == 1


def test_conflicting_exchange_declaration_stops_the_relay(quiet: Database) -> None:
    with pytest.raises(DeclarationConflict):
        waits_after(quiet, DeclarationConflict("exchange", "events", "type"))


def test_positions_are_assigned_while_broker_is_down(
    quiet: Database,
) -> None:
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))
    waits_after(quiet, ConnectionError("away"))
    with quiet.read_only() as session:
        assert feed_table.read(session, 0, 10).head == 1


def test_relay_assigns_all_feed_positions_before_publishing(
    quiet: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(relay, "BATCH_SIZE", 2)
    monkeypatch.setattr(relay, "SEQUENCE_LIMIT_SECONDS", 1000.0)
    with quiet.transaction() as session:
        outbox.append(session, *(ThingHappened(number) for number in range(5)))
    heads: list[int] = []

    def deliver() -> None:
        with quiet.read_only() as session:
            heads.append(feed_table.read(session, 0, 1).head)

    assert Relay(quiet, deliver).round() == 5
    assert heads == [5]


def test_relay_pauses_for_at_least_its_minimum(
    quiet: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    clock = Mock(**{"monotonic.return_value": 100.0})
    monkeypatch.setattr(relay, "time", clock)
    monkeypatch.setattr(Relay, "min_pause_seconds", 0.5)
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))

    waits_after(quiet, None, None)

    clock.sleep.assert_called_once_with(0.5)


@pytest.mark.parametrize(("took", "pause"), [(0.002, 0.006), (0.4, relay.MAX_PAUSE_SECONDS)])
def test_relay_pauses_longer_after_slow_round(
    quiet: Database, monkeypatch: pytest.MonkeyPatch, took: float, pause: float
) -> None:
    clock = Mock(**{"monotonic.return_value": 100.0})
    monkeypatch.setattr(relay, "time", clock)
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))

    def deliver() -> None:
        clock.monotonic.return_value += took
        running.stop()

    running = Relay(quiet, deliver)
    running.run()
    clock.sleep.assert_called_once_with(pytest.approx(pause))


def test_database_failure_does_not_end_a_broker_outage(quiet: Database) -> None:
    with capture_logs() as logs:
        waits_after(quiet, ConnectionError(), OperationalError(None, None, OSError()), None)
    assert [line["event"] for line in logs] == ["outage_started"] * 2 + ["outage_ended"] * 2
