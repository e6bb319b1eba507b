"""A small test organisation, and helpers that publish events to the metrics service."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

from hypothesis import strategies as st
from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.events.feed_table import Entry
from infra.organisation import units
from services.metrics.goals.reader import GoalReader
from services.metrics.goals.schemas import GoalResponse
from services.metrics.programme.period import Period
from tests.databases import copied, new_database
from tests.metrics.feeds import Metrics
from tests.servers import PostgresServer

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
TODAY = date(2026, 6, 30)
ELSEWHERE = {
    "obligation": "training",
    "course": "training",
    "policy": "campaign",
    "year": "campaign",
}
"""Maps an event name's first word to its source service. The default is membership."""

Told = tuple[str, dict[str, Any]]


def made(folder: str | Path) -> Metrics:
    """Create a metrics service with its own database and no units."""
    database = new_database(f"sqlite:///{folder}/metrics.db", "metrics")
    return Metrics(database)


def knowing(folder: str | Path) -> Metrics:
    """Create a metrics service with its own database and the test units registered."""
    result = made(folder)
    tell(result, *(registered(code) for code in UNITS))
    return result


def registered(code: str, version: int = 1, **changes: Any) -> Told:
    """Publish a `unit_registered` event."""
    kind, parent = UNITS[code]
    base = {"code": code, "name": code, "kind": kind, "parent": parent, "population": None}
    place = {"open": True, "version": version, "valid_from": "1900-01-01"}
    return "unit_registered" if version == 1 else "unit_changed", {**base, **place, **changes}


def published(metrics: Metrics, told: Told) -> Entry:
    """Publish the event to its source service's feed and return the feed entry."""
    feed = metrics.feeds[ELSEWHERE.get(told[0].split("_")[0], "membership")]
    feed.publish(*told)
    return feed.entries[-1]


def tell(metrics: Metrics, *told: Told) -> None:
    """Publish and handle the events, each in its own batch."""
    for each in told:
        metrics.handle([published(metrics, each)])


def board(
    metrics: Metrics, unit: str, year: int = 2026, today: date = TODAY
) -> dict[str, GoalResponse]:
    """Return the unit's goals by key."""
    with metrics.database.read_only() as session:
        reader = GoalReader(session, units.load_tree(session), Period(year, today))
        return {goal.key: goal for goal in reader.board(unit).goals}


@st.composite
def organisations(draw: st.DrawFn, *, closing: bool = True) -> list[Told]:
    """Generate the unit events, possibly with a move.

    If `closing` is set, one unit may also be closed.
    """
    events = [registered(code) for code in UNITS]
    if draw(st.booleans()):
        on = str(draw(st.sampled_from(DAYS)))
        events.append(registered("1001", 2, parent="south", valid_from=on))
    if closing and draw(st.booleans()):
        on = str(draw(st.sampled_from(DAYS)))
        events.append(registered("1002", 2, open=False, valid_from=on))
    return events


def hear(metrics: Metrics, told: Sequence[Told], again: Sequence[int], batch: int) -> None:
    """Handle the events in batches, then redeliver those at the indexes in `again`."""
    entries = [published(metrics, each) for each in told]
    entries += [entries[at] for at in again]
    for start in range(0, len(entries), batch):
        metrics.handle(entries[start : start + batch])


def summed(
    told: Sequence[Told], own: Mapping[tuple[str, str], int], day: date
) -> dict[tuple[str, str], int]:
    """Return the expected subtree totals on `day`, by unit and measure.

    `own` holds each unit's own amounts. The amounts of units closed by `day` are dropped.
    """
    changes = [
        data
        for _, data in told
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


def counted(metrics: Metrics, prefixes: tuple[str, ...], day: date) -> dict[tuple[str, str], int]:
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
    name = f"told_{uuid4().hex[:12]}"
    database = new_database(copied(server, name, "metrics"), "metrics")
    result = Metrics(database)
    tell(result, *(registered(code) for code in UNITS))
    yield result
    database.close()


def handling(metrics: Metrics, told: Told) -> Callable[[Session], Any]:
    """Publish the event and return a function that handles it in a given session."""
    message = metrics.subscription.read(published(metrics, told).body)
    assert isinstance(message, Event)
    handler = metrics.subscription.handlers[message.type]
    return lambda session: handler.handle(session, [message])
