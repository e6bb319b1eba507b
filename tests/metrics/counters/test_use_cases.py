"""Tests that the counters match a simple recount, regardless of event order."""

from collections import defaultdict
from datetime import date, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from uuid import uuid4

from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.event import Event
from infra.organisation import units
from infra.organisation.units import VersionCache
from services.metrics.counters.models import Increment
from services.metrics.counters.queries import values_in_year
from services.metrics.counters.use_cases import (
    add_increments,
    load_history,
    move_units,
    store_unit_versions,
)
from tests.databases import new_database
from tests.example_counts import tried

UNITS = ("SE", "north", "south", "1001", "1002", "1002-a")
DAYS = [date(2024, 12, 28) + timedelta(days=n) for n in range(0, 420, 7)]
YEARS = (2024, 2025, 2026)


def unit_event(code: str, version: int, parent: str | None, valid_from: date) -> Event:
    data = {
        "code": code,
        "name": code,
        "kind": "branch",
        "parent": parent,
        "population": None,
        "open": True,
        "version": version,
        "valid_from": valid_from,
    }
    kind = "unit_registered" if version == 1 else "unit_changed"
    return Event(uuid4(), "membership", f"membership.{kind}.v1", "", data, version, "e")


def place(session: Session, events: list[Event]) -> None:
    units.copy(session, events)
    before = load_history(session)
    moved = store_unit_versions(session, events)
    move_units(session, before, load_history(session), moved)


@st.composite
def histories(draw: st.DrawFn) -> tuple[list[Any], list[Any]]:
    """Generate increments, and a shuffled list of them mixed with unit events.

    A unit's parent always precedes it in UNITS, which prevents cycles.
    """
    places = [unit_event("SE", 1, None, DAYS[0])]
    for index, code in enumerate(UNITS[1:], start=1):
        moves = draw(st.lists(st.sampled_from(DAYS), max_size=3))
        for version, day in enumerate([DAYS[0], *moves], start=1):
            parent = draw(st.sampled_from(UNITS[:index]))
            places.append(unit_event(code, version, parent, day))
    facts = draw(
        st.lists(
            st.builds(
                Increment,
                st.sampled_from(UNITS),
                st.sampled_from(("members", "conversations.door")),
                st.sampled_from(DAYS),
                st.integers(-3, 9),
            ),
            max_size=25,
        )
    )
    return facts, draw(st.permutations([*places, *facts]))


def model_path(history: list[Event], unit: str, day: date) -> list[str]:
    """Return the unit and its ancestors on `day`, using each one's latest applicable move."""
    path: list[str] = []
    at: str | None = unit
    while at is not None:
        path.append(at)
        versions = sorted(
            (e.data for e in history if e.data["code"] == at), key=lambda data: data["version"]
        )
        parent, previous = None, ""
        for data in versions:
            moved = data["parent"] != previous
            if moved and (data["version"] == 1 or data["valid_from"] <= day):
                parent = data["parent"]
            previous = data["parent"]
        at = parent
    return path


def recount(facts: list[Increment], history: list[Event]) -> dict[tuple[str, str, int], int]:
    totals: dict[tuple[str, str, int], int] = defaultdict(int)
    for unit, measure, day, amount in facts:
        if measure == "members":
            for year in YEARS:
                end = date(year, 12, 31)
                if day <= end:
                    for ancestor in model_path(history, unit, end):
                        totals[ancestor, measure, year] += amount
        else:
            for ancestor in model_path(history, unit, day):
                totals[ancestor, measure, day.year] += amount
    return {key: value for key, value in totals.items() if value}


def counted(session: Session) -> dict[tuple[str, str, int], int]:
    return {
        (unit, measure, year): value
        for year in YEARS
        for unit, measures in values_in_year(session, UNITS, year).items()
        for measure, value in measures.items()
        if value
    }


@tried(60)
@given(histories(), st.integers(1, 7))
def test_counters_match_recount_for_any_order_and_batch_size(
    history: tuple[list[Any], list[Any]], batch: int
) -> None:
    facts, arrivals = history
    with TemporaryDirectory() as folder:
        database = new_database(f"sqlite:///{Path(folder)}/metrics.db", "metrics")
        known = VersionCache(load_history)
        for start in range(0, len(arrivals), batch):
            part = arrivals[start : start + batch]
            with database.transaction() as session:
                add_increments(
                    session,
                    known.get(session, lock=True),
                    [x for x in part if isinstance(x, Increment)],
                )
                events = [x for x in part if isinstance(x, Event)]
                if events:
                    place(session, events)
        with database.read_only() as session:
            totals = counted(session)
        database.close()
    assert totals == recount(facts, [x for x in arrivals if isinstance(x, Event)])


def test_counts_of_unknown_unit_reach_ancestors_after_registration(
    database: Database,
) -> None:
    known = VersionCache(load_history)
    fact = Increment("1001", "conversations.door", date(2026, 5, 1), 7)
    with database.transaction() as session:
        add_increments(session, known.get(session, lock=True), [fact])
    with database.transaction() as session:
        place(session, [unit_event("1001", 1, "north", DAYS[0])])
    with database.transaction() as session:
        place(session, [unit_event("north", 1, "SE", DAYS[0]), unit_event("SE", 1, None, DAYS[0])])
        totals = values_in_year(session, UNITS, 2026)
    assert {unit: dict(m) for unit, m in totals.items() if m} == {
        unit: {"conversations.door": 7} for unit in ("1001", "north", "SE")
    }


def test_branch_move_transfers_members_but_not_past_conversations(database: Database) -> None:
    known = VersionCache(load_history)
    with database.transaction() as session:
        place(
            session,
            [
                unit_event("SE", 1, None, DAYS[0]),
                unit_event("north", 1, "SE", DAYS[0]),
                unit_event("south", 1, "SE", DAYS[0]),
                unit_event("1001", 1, "north", DAYS[0]),
            ],
        )
    facts = [
        Increment("1001", "members", date(2026, 1, 5), 10),
        Increment("1001", "conversations.door", date(2026, 1, 5), 4),
        Increment("1001", "conversations.door", date(2026, 6, 5), 3),
    ]
    with database.transaction() as session:
        add_increments(session, known.get(session, lock=True), facts)
    with database.transaction() as session:
        place(session, [unit_event("1001", 2, "south", date(2026, 3, 1))])
        totals = values_in_year(session, UNITS, 2026)
    assert totals["north"]["members"] == 0
    assert totals["south"]["members"] == 10
    assert totals["north"]["conversations.door"] == 4
    assert totals["south"]["conversations.door"] == 3
    assert (totals["SE"]["members"], totals["SE"]["conversations.door"]) == (10, 7)
