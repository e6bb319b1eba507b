"""Tests that each goal status change is published once, even with several replicas."""

import csv
from datetime import date, timedelta
from types import SimpleNamespace
from typing import Any, cast
from unittest.mock import Mock

import orjson
import pytest
from sqlalchemy import func, select, update

from infra.database import Database
from infra.domain.organisation.units import Units
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.programme.tree import Node, Tree
from services.metrics.goals.lag import LagSummary
from services.metrics.goals.programme import GOALS
from services.metrics.goals.statuses import (
    GoalStatus,
    LastCheck,
    StatusChange,
    find_changes,
    publish_changes,
    watched_units,
)
from services.metrics.goals.targets.use_cases import set_target
from services.metrics.rebuilds.job import rebuilt_models
from services.metrics.service import MetricsService
from tests.metrics.factories import (
    deliver,
    deliver_in_batches,
    increment,
    recorded_statements,
    registered,
    unit_data,
)
from tests.metrics.feeds import Metrics
from tests.support.concurrency import run_overlapping
from tests.support.process import PROJECT

JUNE = date(2025, 6, 1)
RECRUITED = GOALS["members_recruited"]
TREE = Tree([Node("1280", "Malmö", "branch", None, None, True, date(1900, 1, 1))])


def set_recruitment_target(database: Database, value: int, year: int = 2025) -> None:
    """Set the branch's recruitment target, and give it a member."""
    with database.transaction() as session:
        increment(session, "1280", "members", date(2020, 1, 1), 1)
        set_target(session, RECRUITED, year, "1280", value, local=False, author="a")


def recruit(database: Database, amount: int, day: date) -> None:
    """Add the given amount to the test branch's counter of recruited members."""
    with database.transaction() as session:
        increment(session, "1280", "recruited.union", day, amount)


def pending_changes(database: Database, today: date) -> list[StatusChange]:
    """Return the status changes that a replica would detect, without publishing them."""
    with database.read_only() as session:
        return find_changes(session, TREE, ["1280"], today)


def run_status_job(database: Database, today: date) -> int:
    """Detect and publish status changes like the periodic job, and return their number."""
    changes = pending_changes(database, today)
    with database.transaction() as session:
        return publish_changes(session, changes)


def published_events(database: Database) -> list[dict[str, Any]]:
    """Return the data of the published events, in order."""
    with database.read_only() as session:
        bodies = session.scalars(select(OutboxRow.body).order_by(OutboxRow.id)).all()
    return [orjson.loads(body)["data"] for body in bodies]


def test_no_event_is_published_for_initial_status(any_database: Database) -> None:
    set_recruitment_target(any_database, 100)
    assert run_status_job(any_database, JUNE) == 0
    assert published_events(any_database) == []
    assert pending_changes(any_database, JUNE) == []


def test_status_change_is_published_once_with_previous_status(any_database: Database) -> None:
    set_recruitment_target(any_database, 100)
    run_status_job(any_database, JUNE)
    recruit(any_database, 100, JUNE)
    assert [run_status_job(any_database, JUNE) for _ in range(2)] == [1, 0]
    assert published_events(any_database) == [
        {
            "goal": "members_recruited",
            "unit": "1280",
            "year": 2025,
            "status": "met",
            "previous": "behind",
            "version": 2,
            "value": 100,
            "target": 100,
        }
    ]


def test_status_can_change_over_time_without_new_events(any_database: Database) -> None:
    set_recruitment_target(any_database, 365)
    recruit(any_database, 200, date(2025, 1, 2))
    run_status_job(any_database, date(2025, 7, 19))
    run_status_job(any_database, date(2025, 7, 20))
    run_status_job(any_database, date(2026, 1, 1))
    recruited = [
        event for event in published_events(any_database) if event["goal"] == "members_recruited"
    ]
    changes = [(event["previous"], event["status"]) for event in recruited]
    assert changes == [("on_pace", "behind"), ("behind", "missed")]


def test_change_detected_by_two_replicas_is_published_once(any_database: Database) -> None:
    set_recruitment_target(any_database, 100)
    run_status_job(any_database, JUNE)
    recruit(any_database, 100, JUNE)
    first = pending_changes(any_database, JUNE)
    second = pending_changes(any_database, JUNE)
    numbers = []
    for changes in (first, second):
        with any_database.transaction() as session:
            numbers.append(publish_changes(session, changes))
    assert numbers == [1, 0]
    assert len(published_events(any_database)) == 1


def test_change_is_published_once_when_replicas_run_concurrently(
    empty_postgresql: Database,
) -> None:
    set_recruitment_target(empty_postgresql, 100)
    run_status_job(empty_postgresql, JUNE)
    recruit(empty_postgresql, 100, JUNE)
    changes = pending_changes(empty_postgresql, JUNE)
    later = run_overlapping(
        empty_postgresql,
        lambda session: publish_changes(session, changes),
        lambda session: publish_changes(session, changes),
    )
    assert later.result() == 0
    assert len(published_events(empty_postgresql)) == 1


def test_returning_to_earlier_status_publishes_another_event(any_database: Database) -> None:
    set_recruitment_target(any_database, 100)
    run_status_job(any_database, JUNE)
    recruit(any_database, 100, JUNE)
    run_status_job(any_database, JUNE)
    recruit(any_database, -100, JUNE)
    run_status_job(any_database, JUNE)
    assert [event["status"] for event in published_events(any_database)] == ["met", "behind"]
    assert [event["version"] for event in published_events(any_database)] == [2, 3]


def test_status_job_skips_associations_and_closed_units() -> None:
    day = date(2000, 1, 1)
    tree = Tree(
        [
            Node("SE", "Partiet", "party", None, None, True, day),
            Node("skane", "Skåne", "district", "SE", None, True, day),
            Node("1280", "Malmö", "branch", "skane", None, True, day),
            Node("1281", "Lund", "branch", "skane", None, False, day),
            Node("1280-a", "A", "association", "1280", None, True, day),
        ]
    )
    assert watched_units(tree) == ["1280", "SE", "skane"]


def test_goal_status_table_is_not_rebuilt() -> None:
    assert GoalStatus not in rebuilt_models()


def test_statuses_are_not_recorded_while_counters_lag(database: Database) -> None:
    """Statuses would be wrong while a new installation is still reading old events."""
    deliver(Metrics(database), registered("1001"))
    service = cast("Any", MetricsService())
    service.database = database
    service.units = Units()
    service.last_check = LastCheck()
    row_counts = []
    for current in (False, True):
        service.lag_watch = SimpleNamespace(lag=LagSummary(current=current))
        service.watch_statuses()
        with database.read_only() as session:
            row_counts.append(session.scalar(select(func.count()).select_from(GoalStatus)))
    assert row_counts[0] == 0
    assert row_counts[1]


def test_statuses_are_recomputed_only_after_a_write_or_a_new_day(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    deliver(Metrics(database), registered("1001"))
    service = cast("Any", MetricsService())
    service.database = database
    service.units = Units()
    service.last_check = LastCheck()
    service.lag_watch = SimpleNamespace(lag=LagSummary(current=True))

    def is_recomputed() -> bool:
        service._publish_statuses = Mock()
        service.watch_statuses()
        return bool(service._publish_statuses.called)

    assert is_recomputed() is True
    assert is_recomputed() is False
    deliver(Metrics(database), registered("1002"))
    assert is_recomputed() is True
    assert is_recomputed() is False
    tomorrow = clock.today() + timedelta(days=1)
    monkeypatch.setattr(clock, "today", lambda: tomorrow)
    assert is_recomputed() is True
    assert is_recomputed() is False


def test_job_that_was_down_over_new_year_closes_the_old_year_once(database: Database) -> None:
    set_recruitment_target(database, 100)
    run_status_job(database, date(2025, 12, 20))
    for day in (date(2026, 1, 10), date(2026, 1, 11), date(2026, 2, 1)):
        run_status_job(database, day)
    events = [event for event in published_events(database) if event["goal"] == RECRUITED.key]
    changes = [(event["year"], event["status"], event.get("carried_from")) for event in events]
    assert changes == [(2025, "missed", None), (2026, "behind", 2025)]


def test_changes_are_published_as_a_set(any_database: Database) -> None:
    run_status_job(any_database, JUNE)
    with any_database.transaction() as session:
        session.execute(update(GoalStatus).values(status="too_close"))
    changes = pending_changes(any_database, JUNE)
    with recorded_statements(any_database) as statements, any_database.transaction() as session:
        assert publish_changes(session, changes) > 10
    assert 0 < len(statements) <= 5
    assert pending_changes(any_database, JUNE) == []


@pytest.mark.slow
def test_unchanged_statuses_of_the_whole_party_take_few_statements(database: Database) -> None:
    with (PROJECT / "programmes/sweden/units.csv").open(encoding="utf-8") as file:
        units = [
            unit_data(row["code"], row["parent"] or None) | {"kind": row["kind"]}
            for row in csv.DictReader(file)
        ]
    deliver_in_batches(Metrics(database), [("unit_registered", unit) for unit in units], [], 500)
    service = cast("Any", MetricsService())
    service.database = database
    service.units = Units()
    service.last_check = LastCheck()
    service.lag_watch = SimpleNamespace(lag=LagSummary(current=True))
    service.watch_statuses()
    service.last_check = LastCheck()
    with recorded_statements(database) as statements:
        service.watch_statuses()
    assert 50 < len(statements) <= 250
