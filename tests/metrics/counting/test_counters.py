"""Tests that the counters match a simple recount, regardless of event order."""

from collections import defaultdict
from datetime import date
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation.units import UnitData, VersionCache
from infra.events.event import Event
from services.metrics.counting.counters import Increment, add_increments, reversed_increments
from services.metrics.counting.queries import values_in_year
from services.metrics.counting.unit_history import load_history
from tests.metrics.counting.histories import (
    DAYS,
    UNITS,
    apply_unit_events,
    histories,
    model_path,
    unit_event,
)
from tests.support.databases import new_database
from tests.support.example_counts import max_examples

YEARS = (2024, 2025, 2026)


def recount(
    increments: list[Increment], history: list[Event[UnitData]]
) -> dict[tuple[str, str, int], int]:
    """Return the expected values by unit, measure and year.

    Members count for the unit's ancestors at the end of each year, and conversations for its
    ancestors on the day when they were held.
    """
    totals: dict[tuple[str, str, int], int] = defaultdict(int)
    for unit, measure, day, amount in increments:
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


def stored_counters(session: Session) -> dict[tuple[str, str, int], int]:
    return {
        (unit, measure, year): value
        for year in YEARS
        for unit, measures in values_in_year(session, UNITS, year).items()
        for measure, value in measures.items()
        if value
    }


@pytest.mark.slow
@max_examples(60)
@given(histories(), st.integers(1, 7))
def test_counters_are_independent_of_event_order_and_batch_size(
    history: tuple[list[Any], list[Any]], batch: int
) -> None:
    increments, arrivals = history
    with TemporaryDirectory() as folder:
        database = new_database(f"sqlite:///{Path(folder)}/metrics.db", "metrics")
        history_cache = VersionCache(load_history)
        for start in range(0, len(arrivals), batch):
            part = arrivals[start : start + batch]
            with database.transaction() as session:
                add_increments(
                    session,
                    history_cache.get(session, lock=True),
                    [arrival for arrival in part if isinstance(arrival, Increment)],
                )
                events = [arrival for arrival in part if isinstance(arrival, Event)]
                if events:
                    apply_unit_events(session, events)
        with database.read_only() as session:
            totals = stored_counters(session)
        database.close()
    assert totals == recount(
        increments, [arrival for arrival in arrivals if isinstance(arrival, Event)]
    )


def test_earlier_counts_are_added_to_ancestors_when_unit_registers(
    database: Database,
) -> None:
    history_cache = VersionCache(load_history)
    increment = Increment("1001", "conversations.door", date(2026, 5, 1), 7)
    with database.transaction() as session:
        add_increments(session, history_cache.get(session, lock=True), [increment])
    with database.transaction() as session:
        apply_unit_events(session, [unit_event("1001", 1, "north", DAYS[0])])
    with database.transaction() as session:
        apply_unit_events(
            session, [unit_event("north", 1, "SE", DAYS[0]), unit_event("SE", 1, None, DAYS[0])]
        )
        totals = values_in_year(session, UNITS, 2026)
    assert {unit: dict(measures) for unit, measures in totals.items() if measures} == {
        unit: {"conversations.door": 7} for unit in ("1001", "north", "SE")
    }


def test_moved_branch_takes_its_members_but_not_past_conversations(database: Database) -> None:
    history_cache = VersionCache(load_history)
    with database.transaction() as session:
        apply_unit_events(
            session,
            [
                unit_event("SE", 1, None, DAYS[0]),
                unit_event("north", 1, "SE", DAYS[0]),
                unit_event("south", 1, "SE", DAYS[0]),
                unit_event("1001", 1, "north", DAYS[0]),
            ],
        )
    increments = [
        Increment("1001", "members", date(2026, 1, 5), 10),
        Increment("1001", "conversations.door", date(2026, 1, 5), 4),
        Increment("1001", "conversations.door", date(2026, 6, 5), 3),
    ]
    with database.transaction() as session:
        add_increments(session, history_cache.get(session, lock=True), increments)
    with database.transaction() as session:
        # The move falls between the 4 conversations in January and the 3 in June.
        apply_unit_events(session, [unit_event("1001", 2, "south", date(2026, 3, 1))])
        totals = values_in_year(session, UNITS, 2026)
    assert totals["north"]["members"] == 0
    assert totals["south"]["members"] == 10
    assert totals["north"]["conversations.door"] == 4
    assert totals["south"]["conversations.door"] == 3
    assert totals["SE"]["members"] == 10
    assert totals["SE"]["conversations.door"] == 7


def test_reversed_increment_has_opposite_amount() -> None:
    increment = Increment("1280", "conversations.door", DAYS[0], 3)
    assert reversed_increments([increment]) == [
        Increment("1280", "conversations.door", DAYS[0], -3)
    ]
