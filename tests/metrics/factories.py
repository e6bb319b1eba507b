"""A small test organisation, and helpers that publish events to the metrics service."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from datetime import date, timedelta
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch
from uuid import UUID, uuid4

from hypothesis import strategies as st
from sqlalchemy.event import listen, remove
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation import units
from infra.events.event import Event
from infra.events.feed_table import Entry
from services.metrics.counting.counters import Increment, add_increments
from services.metrics.counting.unit_history import load_history
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS, Goal
from services.metrics.goals.schemas import GoalResponse
from services.metrics.goals.scoreboard import GoalReader
from tests.conftest import System
from tests.metrics.feeds import Metrics
from tests.servers import PostgresServer
from tests.support.databases import clone_database, new_database

UNITS = {
    "SE": ("party", None),
    "north": ("district", "SE"),
    "south": ("district", "SE"),
    "1001": ("branch", "north"),
    "1002": ("branch", "north"),
    "1001-a": ("association", "1001"),
    "1001-c": ("club", "1001"),
}
DAYS = [date(2025, 11, 1) + timedelta(days=n) for n in range(0, 150, 10)]
"""Every tenth day from 1 November 2025. DAYS[7] is the first in 2026, and all precede TODAY."""
TODAY = date(2026, 6, 30)
ROLE_IDS = [UUID(int=number) for number in range(1, 6)]
ANNA, BO, CLAES = (UUID(int=number) for number in range(101, 104))
YEARLY = "planning.open_activity"
ONCE = "organise.delegate_roles"
OF_TWO = "organise.values"
"""Commitments: a branch's yearly one, a branch's one-off one, and one of party and districts."""
SOURCE_BY_PREFIX = {
    "obligation": "training",
    "course": "training",
    "proposal": "campaign",
    "year": "campaign",
}
"""Maps an event name's first word to its source service. The default is membership."""

SampleEvent = tuple[str, dict[str, Any]]


def create_empty_metrics(folder: str | Path) -> Metrics:
    """Create a metrics service with its own database and no units."""
    database = new_database(f"sqlite:///{folder}/metrics.db", "metrics")
    return Metrics(database)


def create_metrics(folder: str | Path) -> Metrics:
    """Create a metrics service with its own database and the test units registered."""
    Path(folder, "metrics.db").write_bytes(_file_with_units())
    result = create_empty_metrics(folder)
    for code in UNITS:
        publish(result, registered(code))
    return result


@cache
def _file_with_units() -> bytes:
    with TemporaryDirectory() as folder:
        metrics = create_empty_metrics(folder)
        deliver(metrics, *(registered(code) for code in UNITS))
        metrics.database.close()
        return Path(folder, "metrics.db").read_bytes()


def registered(code: str, version: int = 1, **changes: Any) -> SampleEvent:
    """Return the event that registers or changes one of `UNITS`."""
    kind, parent = UNITS[code]
    data = unit_data(code, parent, version, "1900-01-01") | {"kind": kind} | changes
    return "unit_registered" if version == 1 else "unit_changed", data


def publish(metrics: Metrics, event: SampleEvent) -> Entry:
    """Publish the event to its source service's feed and return the feed entry."""
    feed = metrics.feeds[SOURCE_BY_PREFIX.get(event[0].split("_")[0], "membership")]
    feed.publish(*event)
    return feed.entries[-1]


def deliver(metrics: Metrics, *events: SampleEvent) -> None:
    """Publish and handle the events, each in its own batch."""
    for event in events:
        metrics.handle([publish(metrics, event)])


def scoreboard(
    metrics: Metrics, unit: str, year: int = 2026, today: date = TODAY
) -> dict[str, GoalResponse]:
    """Return the unit's goals by key."""
    with metrics.database.read_only() as session:
        reader = GoalReader(session, units.load_tree(session), Period(year, today))
        return {goal.key: goal for goal in reader.scoreboard(unit).goals}


def new_goal(counts: str, key: str | None = None, **changes: Any) -> Goal:
    """Return a goal that the programme does not have. Its key defaults to its counter."""
    name = {"sv": "Nytt mål", "en": "New goal"}
    return Goal(key=key or counts, name=name, counts=counts, **changes)


def added_goals(*goals: Goal) -> AbstractContextManager[Any]:
    """Add goals to the programme, as a restart with a changed file does."""
    return patch.dict(GOALS, {goal.key: goal for goal in goals})


@st.composite
def organisations(draw: st.DrawFn, *, closing: bool = True) -> list[SampleEvent]:
    """Generate unit events that register the test units.

    Some examples also move a branch or close one. Pass `closing=False` to keep all branches open.
    """
    events = [registered(code) for code in UNITS]
    if draw(st.booleans()):
        on = str(draw(st.sampled_from(DAYS)))
        events.append(registered("1001", 2, parent="south", valid_from=on))
    if closing and draw(st.booleans()):
        on = str(draw(st.sampled_from(DAYS)))
        events.append(registered("1002", 2, open=False, valid_from=on))
    return events


def deliver_in_batches(
    metrics: Metrics, events: Sequence[SampleEvent], duplicates: Sequence[int], batch: int
) -> None:
    """Publish the events and handle them in batches.

    The events at the positions listed in `duplicates` are delivered twice.
    """
    entries = [publish(metrics, event) for event in events]
    entries += [entries[at] for at in duplicates]
    for start in range(0, len(entries), batch):
        metrics.handle(entries[start : start + batch])


def expected_totals(
    events: Sequence[SampleEvent], own: Mapping[tuple[str, str], int], day: date
) -> dict[tuple[str, str], int]:
    """Return the expected totals on the given day, keyed by (unit, measure).

    The `own` argument holds the amounts recorded directly in each unit. Each amount is also added
    to the unit's ancestors. Amounts recorded in closed units are ignored.
    """
    changes = [
        data
        for _, data in events
        if data.get("valid_from", "9999") <= str(day) and data["version"] == 2
    ]
    parents = {code: parent for code, (_, parent) in UNITS.items()}
    parents |= {data["code"]: data["parent"] for data in changes}
    closed = {data["code"] for data in changes if not data["open"]}
    result: dict[tuple[str, str], int] = defaultdict(int)
    for (unit, measure), amount in own.items():
        at: str | None = None if unit in closed else unit
        while at is not None:
            result[at, measure] += amount
            at = parents[at]
    return {key: amount for key, amount in result.items() if amount}


def nonzero_counters(
    metrics: Metrics, prefixes: tuple[str, ...], day: date
) -> dict[tuple[str, str], int]:
    """Return the non-zero counters on `day` whose measure starts with one of `prefixes`."""
    with metrics.database.read_only() as session:
        reader = GoalReader(session, units.load_tree(session), Period(day.year, day))
        result = reader.measures(list(UNITS))
    return {
        (unit, measure): amount
        for unit, measures in result.items()
        for measure, amount in measures.items()
        if measure.startswith(prefixes) and amount
    }


@contextmanager
def on_postgresql(server: PostgresServer) -> Iterator[Metrics]:
    """Yield a metrics service on PostgreSQL with the test units registered."""
    name = f"metrics_{uuid4().hex[:12]}"
    database = new_database(clone_database(server, name, "metrics"), "metrics")
    result = Metrics(database)
    deliver(result, *(registered(code) for code in UNITS))
    yield result
    database.close()


def handler_call(metrics: Metrics, event: SampleEvent) -> Callable[[Session], Any]:
    """Publish the event and return a function that handles it in a database session."""
    message = metrics.subscription.read(publish(metrics, event).body)
    assert isinstance(message, Event)
    handler = metrics.subscription.handlers[message.type]
    return lambda session: handler.handle(session, [message])


def run_inline(work: Callable[[], None]) -> None:
    work()


def unit_data(
    code: str, parent: str | None, version: int = 1, valid_from: str = "2020-01-01"
) -> dict[str, Any]:
    """Return the data of a unit event for an open branch."""
    unit = {"code": code, "name": code, "kind": "branch", "parent": parent, "population": None}
    return {**unit, "open": True, "version": version, "valid_from": valid_from}


def role_started(key: UUID, unit: str, role: str, day: date) -> SampleEvent:
    """Return a `role_started` event."""
    base = {"role_id": str(key), "member_id": str(key), "unit": unit, "role": role}
    return "role_started", {**base, "started_on": str(day)}


def role_ended(key: UUID, unit: str, role: str, day: date) -> SampleEvent:
    """Return a `role_ended` event."""
    base = {"role_id": str(key), "member_id": str(key), "unit": unit, "role": role}
    return "role_ended", {**base, "ended_on": str(day)}


def elected(key: UUID, member: UUID, unit: str, day: date) -> SampleEvent:
    """Return a `role_started` event that elects the member to an office."""
    name, data = role_started(key, unit, "elected_office", day)
    return name, {**data, "member_id": str(member)}


def resigned(key: UUID, member: UUID, unit: str, day: date) -> SampleEvent:
    """Return a `role_ended` event that ends the member's elected office."""
    name, data = role_ended(key, unit, "elected_office", day)
    return name, {**data, "member_id": str(member)}


def merged(member: UUID, into: UUID) -> SampleEvent:
    """Return a `member_merged` event."""
    both = {"member_id": str(member), "into_id": str(into), "transfers": []}
    return "member_merged", {**both, "unit": "1001", "joined_on": "2025-01-01", "source": "union"}


def leader_split(metrics: Metrics, unit: str) -> dict[str, int]:
    """Return the unit's breakdown of the leader education goal.

    The key "due" counts the elected officers. The key "met" counts those who were offered the
    training.
    """
    return scoreboard(metrics, unit)["leader_education_offered"].split


def fulfilled(unit: str, key: str, day: date) -> SampleEvent:
    """Return a `commitment_fulfilled` event."""
    return "commitment_fulfilled", {"unit": unit, "key": key, "fulfilled_on": str(day)}


def reopened(unit: str, key: str, day: date) -> SampleEvent:
    """Return a `commitment_reopened` event."""
    return "commitment_reopened", {"unit": unit, "key": key, "reopened_on": str(day)}


def fetch_goal(system: System, key: str, unit: str, year: int) -> dict[str, Any]:
    result: dict[str, Any] = system.call(
        "GET", "metrics", f"/goals/{key}?unit={unit}&year={year}"
    ).json()
    return result


def increment(session: Session, unit: str, measure: str, day: date, amount: int) -> None:
    """Add to a counter directly, without an event."""
    add_increments(session, load_history(session), [Increment(unit, measure, day, amount)])


def start_units(metrics: Metrics) -> None:
    """Give every unit members, so that it adds to the targets that count units."""
    with metrics.database.transaction() as session:
        for unit in ("south", "1001-a", "1001-c", "1002"):
            increment(session, unit, "members", date(2020, 1, 1), 1)


@contextmanager
def recorded_statements(database: Database) -> Iterator[list[str]]:
    """Yield a list that collects the SQL statements of the block."""
    statements: list[str] = []

    def note(*arguments: Any) -> None:
        statements.append(arguments[2])

    listen(database.engine, "before_cursor_execute", note)
    yield statements
    remove(database.engine, "before_cursor_execute", note)
