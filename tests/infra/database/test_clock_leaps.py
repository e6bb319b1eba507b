"""When the clock is trusted, and what a wrong clock leaves behind."""

from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import Mock
from uuid import uuid4

import pytest
import time_machine
from sqlalchemy import select, update

from infra.core.errors import TooManyRequests
from infra.database import Database, clock_leaps, migrate, revoked_tokens
from infra.database.attempts import check_attempts, record_attempt
from infra.database.clock_leaps import HOLD, trusted_now, watch_clock
from infra.events import dead_letters
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.security.caller import Caller

START = datetime(2027, 3, 1, tzinfo=UTC)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
YEAR = timedelta(days=365)


class Machine:
    def __init__(self, database: Database, traveller: time_machine.Traveller) -> None:
        self.database = database
        self._traveller = traveller

    def waits_at(self, elapsed: timedelta) -> bool:
        """Set the clock to this long after START, and return whether a job would wait."""
        self._traveller.move_to(START + elapsed)
        return watch_clock(self.database).has_leapt(clock.now())

    def waits_after_running(self, start: timedelta, duration: timedelta) -> bool:
        answers = [self.waits_at(start + hours * HOUR) for hours in range(duration // HOUR + 1)]
        return answers[-1]


@pytest.fixture
def machine(database: Database) -> Iterator[Machine]:
    with time_machine.travel(START, tick=False) as traveller:
        with database.transaction() as session:
            clock_leaps.trust(session, START)
        yield Machine(database, traveller)


def test_stops_of_two_days_are_trusted_at_once(machine: Machine) -> None:
    assert not machine.waits_at(2 * DAY)
    assert not machine.waits_at(4 * DAY)


@pytest.mark.parametrize("days", [3, 15, 31])
def test_clock_that_is_days_or_weeks_ahead_is_not_trusted(machine: Machine, days: int) -> None:
    assert machine.waits_at(days * DAY)
    with machine.database.read_only() as session:
        assert trusted_now(session) == START


def test_jobs_wait_until_the_clock_is_put_right(machine: Machine) -> None:
    assert machine.waits_at(3 * YEAR)
    with machine.database.read_only() as session:
        assert trusted_now(session) == START
    assert not machine.waits_at(HOUR)
    assert machine.waits_at(3 * YEAR)


def test_new_time_is_trusted_once_it_has_held_even_across_a_stop(machine: Machine) -> None:
    assert machine.waits_after_running(1.5 * YEAR, HOLD - HOUR)
    assert machine.waits_at(1.5 * YEAR + HOLD + DAY), "the time of a stop does not count"
    assert not machine.waits_at(1.5 * YEAR + HOLD + DAY + HOUR)


def test_another_leap_begins_the_wait_again(machine: Machine) -> None:
    assert machine.waits_after_running(3 * YEAR, HOLD - HOUR)
    assert machine.waits_after_running(4 * YEAR, HOLD - HOUR)


def test_replica_with_a_wrong_clock_stops_no_other_and_is_never_trusted(machine: Machine) -> None:
    for hours in range(HOLD // HOUR + 2):
        assert machine.waits_at(3 * YEAR + hours * HOUR)
        assert not machine.waits_at(hours * HOUR)


def test_clock_that_was_years_behind_stops_nothing(machine: Machine) -> None:
    assert not machine.waits_after_running(-20 * YEAR, DAY)
    assert not machine.waits_at(DAY)


def test_wrong_time_that_was_trusted_is_given_up_again(machine: Machine) -> None:
    assert not machine.waits_after_running(3 * YEAR, HOLD)
    assert not machine.waits_at(HOLD)
    assert not machine.waits_after_running(HOLD, HOLD)
    assert machine.waits_at(3 * YEAR)


def test_watching_the_clock_leaves_an_idle_service_at_rest(machine: Machine) -> None:
    written_at = machine.database.written_at
    machine.waits_at(DAY)
    machine.waits_at(YEAR)
    assert machine.database.written_at == written_at


def test_upgrade_under_a_wrong_clock_does_not_trust_it(tmp_path: Path) -> None:
    with closing(Database(f"sqlite:///{tmp_path}/mail.db", "mail")) as database:
        with database.engine.begin() as connection:
            migrate._run(connection, "infra", "mail", "initial")
        with time_machine.travel(clock.now() + 3 * YEAR):
            migrate.upgrade(database.engine, "mail")
            assert watch_clock(database).has_leapt(clock.now())
        assert not watch_clock(database).is_doubted(clock.now())


def test_restore_under_a_wrong_clock_is_dated_anew(machine: Machine) -> None:
    with machine.database.transaction() as session:
        session.execute(update(FeedHead).values(restored_at=START + 3 * YEAR))
    machine.waits_at(DAY)
    with machine.database.read_only() as session:
        assert session.scalar(select(FeedHead.restored_at)) == START + DAY


def test_attempt_under_a_wrong_clock_does_not_count(machine: Machine) -> None:
    machine.waits_at(3 * YEAR)
    with machine.database.transaction() as session:
        record_attempt(session, b"anna", DAY)
    machine.waits_at(HOUR)
    with machine.database.transaction() as session:
        check_attempts(session, b"anna", 1)
        record_attempt(session, b"anna", DAY)
    machine.waits_at(-YEAR)
    with machine.database.transaction() as session, pytest.raises(TooManyRequests):
        check_attempts(session, b"anna", 1)


def test_revocation_under_a_wrong_clock_spares_later_tokens(machine: Machine) -> None:
    machine.waits_at(3 * YEAR)
    with machine.database.transaction() as session:
        revoked_tokens.revoke_phone_tokens(session, ["phone"])
    machine.waits_at(HOUR)
    caller: Caller = Mock(subject="phone", issued=clock.now().timestamp())
    with machine.database.read_only() as session:
        assert not revoked_tokens.is_phone_token_revoked(session, caller)


def test_retry_planned_under_a_wrong_clock_is_due(machine: Machine) -> None:
    ids = {START + HOUR: uuid4(), START + 3 * YEAR: uuid4()}
    failure = {"error": "", "attempts": 1, "first_failed_at": START, "failed_at": START}
    with machine.database.transaction() as session:
        for retry_at, letter_id in ids.items():
            message = {"id": letter_id, "subscription": "campaign", "body": b""}
            session.add(dead_letters.DeadLetter(**message, **failure, retry_at=retry_at))
        assert dead_letters.due(session, "campaign") == [ids[START + 3 * YEAR]]
