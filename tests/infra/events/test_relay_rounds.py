"""The relay's rounds: what one does, and how long it waits after one that failed."""

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest
from structlog.testing import capture_logs

from infra.database import Database
from infra.errors import DeclarationConflict
from infra.events import feed_table, outbox, relay
from infra.events.relay import Relay
from tests.databases import new_database
from tests.infra.samples import ThingHappened

PAUSES = (1000.0, 2000.0, 3000.0)


class Waits(list[float]):
    """Instead of the relay's signal: notes how long it would wait."""

    woken = False

    def set(self) -> None:
        """The next wait is none."""
        self.woken = True

    def clear(self) -> None:
        """The next wait is one again."""
        self.woken = False

    def wait(self, seconds: float) -> None:
        """Note it, in thousands: a slow machine takes a part of it for the round itself."""
        self.append(0 if self.woken else round(seconds, -3))


@pytest.fixture
def quiet(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Database]:
    """A database whose relay waits without the time passing."""
    monkeypatch.setattr(relay, "Signal", Waits)
    monkeypatch.setattr(relay, "BACKOFF_SECONDS", PAUSES)
    monkeypatch.setattr(relay, "POLL_INTERVAL_SECONDS", 9000.0)
    made = new_database(f"sqlite:///{tmp_path}/plumbing.db", "campaign")
    yield made
    made.close()


def run(database: Database, *outcomes: Exception | None) -> list[float]:
    """Run the relay for as many rounds as there are outcomes; how long it waited after each."""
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


def test_each_failure_in_a_row_is_waited_out_longer_until_one_round_succeeds(
    quiet: Database,
) -> None:
    failure = ConnectionError("away")
    with capture_logs() as logs:
        waits = run(quiet, failure, failure, failure, failure, None, failure)
    assert waits == [1000, 2000, 3000, 3000, 9000, 1000]
    # One line for each time that it begins, and ends.
    assert [line["event"] for line in logs] == ["relay_paused", "relay_recovered"] * 2
    assert logs[0]["away"] == "broker"


def test_a_commit_with_an_event_ends_the_wait(quiet: Database) -> None:
    waiting = Relay(quiet)
    with quiet.transaction():
        pass
    assert not waiting._signal.woken
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))
    assert waiting._signal.woken


def test_a_stop_ends_the_wait(quiet: Database) -> None:
    waiting = Relay(quiet)
    waiting.stop()
    assert waiting._signal.woken


def test_without_a_publisher_a_round_only_assigns_positions(quiet: Database) -> None:
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))
    assert Relay(quiet).round() == 1


def test_an_error_that_no_waiting_mends_ends_the_relay(quiet: Database) -> None:
    with pytest.raises(DeclarationConflict):
        run(quiet, DeclarationConflict("exchange", "events", "type"))


def test_what_is_committed_has_its_position_although_nothing_can_be_delivered(
    quiet: Database,
) -> None:
    with quiet.transaction() as session:
        outbox.append(session, ThingHappened(1))
    run(quiet, ConnectionError("away"))
    with quiet.read_only() as session:
        assert feed_table.read(session, 0, 10).head == 1


def test_positions_are_given_to_all_that_waits_before_any_of_it_is_delivered(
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


@pytest.mark.parametrize(("took", "pause"), [(0.002, 0.006), (0.4, relay.MAX_PAUSE_SECONDS)])
def test_the_pause_grows_with_the_round_up_to_a_limit(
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
