"""Tests that a cached goal board is cheap, and follows what another replica writes."""

from collections.abc import Iterator
from datetime import date, timedelta
from unittest.mock import patch
from uuid import uuid4

import pytest
from sqlalchemy import text

from infra.database import BACKGROUND, Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.metrics.goals import scoreboard_cache
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.schemas import Scoreboard
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.scoreboard_cache import ScoreboardCache
from services.metrics.goals.targets.schemas import BaselineRequest
from services.metrics.goals.targets.use_cases import set_baseline, set_targets
from services.metrics.rebuilds.use_cases import Rebuilds
from tests.metrics.factories import (
    TODAY,
    UNITS,
    SampleEvent,
    deliver,
    increment,
    recorded_statements,
    registered,
    run_inline,
)
from tests.metrics.feeds import Metrics
from tests.support.process import eventually

PERIOD = Period(TODAY.year, TODAY)
DAY = str(TODAY)
MOVE = registered("1001", 2, parent="south", valid_from=DAY)
MERGE = ("unit_merged", {"code": "1001", "into": "1002", "merged_on": DAY})
GRADES = ("voice_matters", "influence_local", "influence_regional", "influence_national")
ANSWER = {"unit": "north", "wave_id": uuid4(), "closed_on": DAY, "participated": True}
YEAR = {"unit": "1001", "year": 2026, "volunteers": 3, "workplaces": 1, "version": 1}


class Watcher:
    """A replica that only reads scoreboards."""

    def __init__(self, writer: Database) -> None:
        self.database = Database(writer.engine.url.render_as_string(False), "metrics")
        self.cache = ScoreboardCache(self.database)
        self.shown = self.poll()

    def poll(self) -> list[Scoreboard]:
        self.cache.invalidate()
        return [self.cache.get(unit, PERIOD) for unit in UNITS]

    def expect_change(self) -> None:
        before = self.shown
        self.shown = self.poll()
        with self.database.read_only() as session:
            reader = GoalReader(session, load_tree(session), PERIOD)
            assert self.shown == [reader.scoreboard(unit) for unit in UNITS]
        assert self.shown != before


@pytest.fixture
def watcher(metrics: Metrics) -> Iterator[Watcher]:
    count(metrics, day=date(2025, 3, 1))
    watcher = Watcher(metrics.database)
    yield watcher
    watcher.database.close()


def count(metrics: Metrics, day: date = TODAY, *, background: bool = True) -> None:
    with metrics.database.transaction() as session:
        session.info[BACKGROUND] = background
        increment(session, "1001", "activities.social", day, 1)


def test_unchanged_scoreboard_costs_one_query_while_others_change(
    metrics: Metrics, watcher: Watcher
) -> None:
    count(metrics)
    watcher.cache.invalidate()
    with recorded_statements(watcher.database) as statements:
        watcher.cache.get("1002", PERIOD)
    assert [statement.split()[0] for statement in statements] == ["BEGIN", "SELECT"]
    watcher.expect_change()


@pytest.mark.parametrize(
    "events",
    [
        [registered("north", 2, name="Norr")],
        [("panel_answered", ANSWER | dict.fromkeys(GRADES, 5))] * 30,
        [("segment_counted", {"unit": "SE", "on": DAY, "segment": "young_recruited", "count": 9})],
        [("year_counted", YEAR)],
    ],
)
def test_scoreboard_follows_events_without_counters(
    metrics: Metrics, watcher: Watcher, events: list[SampleEvent]
) -> None:
    deliver(metrics, *events)
    watcher.expect_change()


@pytest.mark.parametrize("event", [MOVE, MERGE])
def test_late_report_changes_target_of_unit_that_took_over(
    metrics: Metrics, watcher: Watcher, event: SampleEvent
) -> None:
    deliver(metrics, event)
    watcher.expect_change()
    count(metrics, day=date(2025, 4, 1))
    watcher.expect_change()


def test_absent_units_scoreboard_follows_the_conference(metrics: Metrics, watcher: Watcher) -> None:
    with metrics.database.transaction() as session:
        increment(session, "1001", "members", TODAY, 5)
    watcher.expect_change()
    with metrics.database.transaction() as session:
        increment(session, "south", "conference", TODAY, 1)
    watcher.expect_change()


def test_scoreboard_follows_targets_and_baselines(metrics: Metrics, watcher: Watcher) -> None:
    goal = GOALS["members_recruited"]
    for target in (5, 6, None):
        with metrics.database.transaction() as session:
            set_targets(session, goal, 2026, {"1001": target}, local=False, how="set", author="a")
        watcher.expect_change()
    with metrics.database.transaction() as session:
        set_baseline(session, goal, "1001", BaselineRequest(value=3, source="a"), author="a")
    watcher.expect_change()


@pytest.mark.slow
def test_scoreboard_follows_a_rebuild(metrics: Metrics, watcher: Watcher) -> None:
    Rebuilds(metrics.database, metrics.plan, run_inline).begin(uuid4())
    watcher.expect_change()


def test_write_without_a_version_shows_after_the_age_limit_or_midnight(
    metrics: Metrics, watcher: Watcher
) -> None:
    for later in (
        patch.object(scoreboard_cache, "MAX_AGE_SECONDS", 0),
        patch.object(clock, "today", return_value=clock.today() + timedelta(days=1)),
    ):
        with metrics.database.transaction() as session:
            session.execute(text("UPDATE year_counter SET value = value + 1"))
        with later:
            watcher.expect_change()


def test_transaction_that_began_first_may_commit_last(postgresql: Metrics) -> None:
    watcher = Watcher(postgresql.database)
    with postgresql.database.transaction() as session:
        increment(session, "1001", "recruited.union", TODAY, 1)
        count(postgresql)
        watcher.expect_change()
    watcher.expect_change()
    watcher.database.close()


@pytest.mark.parametrize("is_overtaken", [False, True])
def test_commit_during_a_read_is_noticed(metrics: Metrics, is_overtaken: bool) -> None:
    cache = ScoreboardCache(metrics.database)
    old = ScoreboardCache(metrics.database).get("SE", PERIOD)

    def read_slowly(*_: object) -> Scoreboard:
        slow.stop()
        count(metrics, background=is_overtaken)
        if is_overtaken:
            cache.get("SE", PERIOD)
        return old

    slow = patch.object(GoalReader, "scoreboard", read_slowly)
    slow.start()
    assert cache.get("SE", PERIOD) == old
    assert cache.get("SE", PERIOD) != old


@patch.object(scoreboard_cache, "MAX_UNCHECKED_SECONDS", 0)
def test_request_waits_for_an_overdue_check(metrics: Metrics, watcher: Watcher) -> None:
    count(metrics)
    assert watcher.cache.get("SE", PERIOD) not in watcher.shown


@patch.multiple(scoreboard_cache, FRESH_SECONDS=0, MAX_UNCHECKED_SECONDS=60)
def test_busy_scoreboard_is_refreshed_in_the_background(metrics: Metrics) -> None:
    cache = ScoreboardCache(metrics.database)
    old = cache.get("SE", PERIOD)
    count(metrics)
    assert cache.get("SE", PERIOD) is old
    eventually(lambda: cache.get("SE", PERIOD) != old, "the new scoreboard is served")

    def fails() -> bool:
        try:
            cache.get("SE", PERIOD)
        except RuntimeError:
            return True
        return False

    with patch.object(metrics.database, "read_only", side_effect=RuntimeError):
        eventually(fails, "a request gets the error")


@patch.object(scoreboard_cache, "MAX_SCOREBOARDS", 1)
def test_oldest_scoreboard_is_dropped_when_the_cache_is_full(metrics: Metrics) -> None:
    cache = ScoreboardCache(metrics.database)
    first, _, again = (cache.get(unit, PERIOD) for unit in ("SE", "north", "SE"))
    assert again is not first
