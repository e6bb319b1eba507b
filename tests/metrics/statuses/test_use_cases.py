"""Tests that each goal status change is published once, even with several replicas."""

from collections.abc import Iterator
from datetime import date
from types import SimpleNamespace
from typing import Any, cast

import orjson
import pytest
from sqlalchemy import delete, func, select

from infra.database import Database
from infra.events.lag import LagSummary
from infra.events.outbox import OutboxRow
from infra.organisation.tree import Node, Tree
from infra.organisation.units import Units
from services.metrics.counters.models import DayCounter, Increment, YearCounter
from services.metrics.counters.use_cases import add_increments, load_history
from services.metrics.goals.models import Target
from services.metrics.programme.goals import GOALS
from services.metrics.rebuilds.tables import REBUILT_TABLES
from services.metrics.service import MetricsService
from services.metrics.statuses.models import GoalStatus
from services.metrics.statuses.use_cases import (
    StatusChange,
    find_changes,
    publish_changes,
    watched_units,
)
from services.metrics.targets.use_cases import set_target
from tests.databases import copied, new_database
from tests.membership.concurrency import during
from tests.metrics.feeds import Metrics
from tests.metrics.sample_events import registered, tell
from tests.servers import PostgresServer

JUNE = date(2025, 6, 1)
RECRUITED = GOALS["members_recruited"]
TREE = Tree([Node("1280", "Malmö", "branch", None, None, True, date(1900, 1, 1))])


@pytest.fixture(scope="module")
def postgresql(databases: PostgresServer) -> Iterator[Database]:
    """A migrated PostgreSQL database."""
    database = new_database(copied(databases, "metrics_statuses", "metrics"), "metrics")
    yield database
    database.close()


@pytest.fixture(params=["sqlite", "postgresql"])
def store(request: pytest.FixtureRequest) -> Database:
    """An empty metrics database, parametrised over SQLite and PostgreSQL."""
    if request.param == "sqlite":
        return cast("Database", request.getfixturevalue("database"))
    database: Database = request.getfixturevalue("postgresql")
    return emptied(database)


def emptied(store: Database) -> Database:
    """Delete all counters, targets, statuses and outbox rows, and return the database."""
    with store.transaction() as session:
        for model in (GoalStatus, OutboxRow, DayCounter, YearCounter, Target):
            session.execute(delete(model))
    return store


def aim(store: Database, value: int, year: int = 2025) -> None:
    """Set the branch's recruitment target."""
    with store.transaction() as session:
        set_target(session, RECRUITED, year, "1280", value, local=False, by="a")


def recruit(store: Database, amount: int, day: date) -> None:
    """Count `amount` recruited members on `day`."""
    with store.transaction() as session:
        joined = Increment("1280", "recruited.union", day, amount)
        add_increments(session, load_history(session), [joined])


def seen(store: Database, today: date) -> list[StatusChange]:
    """Return the status changes that a replica would detect, without publishing them."""
    with store.read_only() as session:
        return find_changes(session, TREE, ["1280"], today)


def look(store: Database, today: date) -> int:
    """Detect and publish status changes like the periodic job, and return their number."""
    changes = seen(store, today)
    with store.transaction() as session:
        return publish_changes(session, changes)


def told(store: Database) -> list[dict[str, Any]]:
    """Return the data of the published events, in order."""
    with store.read_only() as session:
        bodies = session.scalars(select(OutboxRow.body).order_by(OutboxRow.id)).all()
    return [orjson.loads(body)["data"] for body in bodies]


def test_first_status_publishes_no_event(store: Database) -> None:
    aim(store, 100)
    assert look(store, JUNE) == 0
    assert told(store) == []
    assert seen(store, JUNE) == []


def test_status_change_is_published_once_with_previous_status(store: Database) -> None:
    aim(store, 100)
    look(store, JUNE)
    recruit(store, 100, JUNE)
    assert [look(store, JUNE) for _ in range(2)] == [1, 0]
    assert told(store) == [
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


def test_passing_time_alone_changes_status(store: Database) -> None:
    aim(store, 365)
    recruit(store, 200, date(2025, 1, 2))
    look(store, date(2025, 7, 19))
    look(store, date(2025, 7, 20))
    look(store, date(2026, 1, 1))
    recruited = [fact for fact in told(store) if fact["goal"] == "members_recruited"]
    changes = [(fact["previous"], fact["status"]) for fact in recruited]
    assert changes == [("on_pace", "behind"), ("behind", "missed")]


def test_change_detected_by_two_replicas_is_published_once(store: Database) -> None:
    aim(store, 100)
    look(store, JUNE)
    recruit(store, 100, JUNE)
    first, second = seen(store, JUNE), seen(store, JUNE)
    numbers = []
    for changes in (first, second):
        with store.transaction() as session:
            numbers.append(publish_changes(session, changes))
    assert numbers == [1, 0]
    assert len(told(store)) == 1


def test_concurrent_replicas_publish_change_once(postgresql: Database) -> None:
    emptied(postgresql)
    aim(postgresql, 100)
    look(postgresql, JUNE)
    recruit(postgresql, 100, JUNE)
    changes = seen(postgresql, JUNE)
    later = during(
        postgresql,
        lambda session: publish_changes(session, changes),
        lambda session: publish_changes(session, changes),
    )
    assert later.result() == 0
    assert len(told(postgresql)) == 1


def test_reverted_status_publishes_second_event(store: Database) -> None:
    aim(store, 100)
    look(store, JUNE)
    recruit(store, 100, JUNE)
    look(store, JUNE)
    recruit(store, -100, JUNE)
    look(store, JUNE)
    assert [fact["status"] for fact in told(store)] == ["met", "behind"]
    assert [fact["version"] for fact in told(store)] == [2, 3]


def test_only_party_and_open_districts_and_branches_are_watched() -> None:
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
    assert GoalStatus not in REBUILT_TABLES


def test_statuses_are_not_recorded_while_counters_lag(database: Database) -> None:
    """While a new installation catches up on the feeds, its counters give false statuses."""
    tell(Metrics(database), registered("1001"))
    service = cast("Any", MetricsService())
    service.database, service.units = database, Units()
    seen = []
    for current in (False, True):
        service.lag_watch = SimpleNamespace(lag=LagSummary(current=current))
        service.watch_statuses()
        with database.read_only() as session:
            seen.append(session.scalar(select(func.count()).select_from(GoalStatus)))
    assert seen[0] == 0
    assert seen[1]
