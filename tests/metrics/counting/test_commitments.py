"""Tests the counting of fulfilled commitments, both one-off and yearly."""

from collections import Counter
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import Mock
from uuid import uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.organisation.commitments import CATALOGUE
from infra.localisation import clock
from services.metrics.rebuilds.use_cases import Rebuilds
from services.metrics.service import MetricsService
from tests.conftest import System
from tests.metrics.factories import (
    DAYS,
    OF_TWO,
    ONCE,
    UNITS,
    YEARLY,
    SampleEvent,
    create_empty_metrics,
    deliver,
    deliver_in_batches,
    expected_totals,
    fetch_goal,
    fulfilled,
    handler_call,
    nonzero_counters,
    on_postgresql,
    organisations,
    registered,
    reopened,
    scoreboard,
    start_units,
)
from tests.metrics.feeds import Metrics, rows
from tests.servers import PostgresServer
from tests.support.branches import unused_branch
from tests.support.concurrency import run_overlapping
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow

GOAL = "commitments_fulfilled"
KEYS = (YEARLY, ONCE, OF_TWO, "planning.conference", "digital.train", "tomorrow.something")


def values(metrics: Metrics, unit: str, *years: int) -> list[float | None]:
    """Return the number of fulfilled commitments in the unit's subtree at each year's end."""
    return [scoreboard(metrics, unit, year, date(year, 12, 31))[GOAL].value for year in years]


def test_only_yearly_commitments_expire_at_end_of_year(metrics: Metrics) -> None:
    deliver(metrics, fulfilled("1001", ONCE, date(2025, 3, 1)))
    deliver(metrics, fulfilled("1001", YEARLY, date(2025, 4, 1)))
    deliver(metrics, fulfilled("1001", YEARLY, date(2027, 2, 1)))
    # The one-off commitment counts from 2025 on, and the yearly one only in 2025 and 2027.
    for unit in ("1001", "north", "SE"):
        assert values(metrics, unit, 2024, 2025, 2026, 2027) == [0, 2, 1, 2]


def test_commitment_is_no_longer_counted_once_reopened(metrics: Metrics) -> None:
    deliver(metrics, reopened("1001", ONCE, date(2026, 5, 1)))
    assert values(metrics, "SE", 2025, 2026) == [0, 0]
    deliver(metrics, fulfilled("1001", ONCE, date(2025, 3, 1)))
    deliver(metrics, fulfilled("1001", ONCE, date(2027, 3, 1)))
    assert values(metrics, "SE", 2024, 2025, 2026, 2027) == [0, 1, 0, 1]


def test_commitment_is_not_counted_if_reopened_on_same_day(metrics: Metrics) -> None:
    day = date(2025, 3, 1)
    deliver(metrics, fulfilled("1001", YEARLY, day), reopened("1001", YEARLY, day))
    assert values(metrics, "SE", 2025) == [0]


def test_reopening_cancels_only_the_fulfilment_of_its_own_day(metrics: Metrics) -> None:
    day = date(2025, 3, 1)
    later = date(2025, 6, 1)
    deliver(metrics, fulfilled("1001", YEARLY, day), reopened("1001", YEARLY, day))
    deliver(metrics, fulfilled("1001", YEARLY, day), fulfilled("1001", YEARLY, later))
    deliver(metrics, reopened("1001", YEARLY, day))
    assert values(metrics, "SE", 2025, 2026) == [1, 0]
    assert scoreboard(metrics, "SE", 2025, later - timedelta(days=1))[GOAL].value == 0


def test_target_is_total_number_of_commitments_in_subtree(metrics: Metrics) -> None:
    start_units(metrics)
    held = Counter(level for commitment in CATALOGUE.values() for level in commitment.levels)
    result = {unit: scoreboard(metrics, unit)[GOAL].target for unit in UNITS}
    assert result == {
        "SE": held["party"] + 2 * held["district"] + 2 * held["branch"],
        "north": held["district"] + 2 * held["branch"],
        "south": held["district"],
        "1001": held["branch"],
        "1002": held["branch"],
        "1001-a": None,
        "1001-c": None,
    }


def test_goal_is_met_when_all_commitments_are_fulfilled(metrics: Metrics) -> None:
    start_units(metrics)
    keys = [key for key, commitment in CATALOGUE.items() if "branch" in commitment.levels]
    deliver(metrics, *(fulfilled("1002", key, DAYS[9]) for key in keys[1:]))
    assert scoreboard(metrics, "1002")[GOAL].status == "behind"
    deliver(metrics, fulfilled("1002", keys[0], DAYS[9]))
    result = scoreboard(metrics, "1002")[GOAL]
    assert result.status == "met"
    assert result.value == len(keys)


def test_fulfilled_commitments_are_split_by_level(metrics: Metrics) -> None:
    deliver(metrics, *(fulfilled(unit, OF_TWO, DAYS[9]) for unit in ("SE", "north")))
    deliver(metrics, *(fulfilled(unit, ONCE, DAYS[9]) for unit in ("1001", "1001-a")))
    assert scoreboard(metrics, "SE")[GOAL].split == {"party": 1, "district": 1, "branch": 1}
    assert scoreboard(metrics, "1001")[GOAL].split == {"branch": 1}


def test_inapplicable_and_unknown_commitments_are_ignored(metrics: Metrics) -> None:
    deliver(metrics, fulfilled("1001", "planning.conference", DAYS[9]))
    deliver(metrics, fulfilled("1001-c", ONCE, DAYS[9]))
    deliver(metrics, fulfilled("1001", "tomorrow.something", DAYS[9]))
    assert values(metrics, "SE", 2026) == [0]


def test_start_recounts_after_commitments_changed(
    metrics: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    for key in (ONCE, YEARLY, "tomorrow.something"):
        deliver(metrics, fulfilled("1001", key, date(2025, 3, 1)))
    monkeypatch.setitem(CATALOGUE, "tomorrow.something", CATALOGUE[YEARLY])
    monkeypatch.setitem(CATALOGUE, ONCE, replace(CATALOGUE[ONCE], levels=("party",)))

    # Two yearly commitments now count in 2025, and ONCE no longer applies to a branch.
    # The second start must change nothing.
    for _ in range(2):
        MetricsService.prepare(Mock(), metrics.database)
        assert values(metrics, "SE", 2025, 2026) == [2, 0]


def test_commitments_stop_counting_when_unit_closes(metrics: Metrics) -> None:
    deliver(metrics, fulfilled("1002", ONCE, date(2025, 3, 1)))
    deliver(metrics, registered("1002", 2, open=False, valid_from="2026-02-01"))
    assert values(metrics, "SE", 2025, 2026) == [1, 0]


@st.composite
def histories(draw: st.DrawFn) -> tuple[list[SampleEvent], list[SampleEvent], list[int]]:
    """Generate random events and a delivery order for them.

    Returns the events, a shuffled copy, and the positions in that copy to deliver twice.
    """
    events = draw(organisations())
    for _ in range(draw(st.integers(1, 8))):
        place = draw(st.sampled_from(sorted(UNITS))), draw(st.sampled_from(KEYS))
        day = draw(st.sampled_from(DAYS))
        events.append(fulfilled(*place, day))
        if draw(st.booleans()):
            events.append(reopened(*place, draw(st.sampled_from([d for d in DAYS if d >= day]))))
    order = draw(st.permutations(events))
    duplicates = draw(st.lists(st.integers(0, len(order) - 1), max_size=4))
    return events, order, duplicates


def recount(events: list[SampleEvent], day: date) -> dict[tuple[str, str], int]:
    """Return the expected number of fulfilled commitments on `day`, by unit and measure."""
    times: Counter[tuple[str, str, str]] = Counter()
    for _, data in events:
        level = UNITS[data["unit"]][0] if "key" in data else None
        if level is None or data["key"] not in CATALOGUE:
            continue
        kind = CATALOGUE[data["key"]]
        on = data.get("fulfilled_on") or data["reopened_on"]
        is_counted = on <= str(day) and (not kind.yearly or on[:4] == str(day.year))
        if level in kind.levels and is_counted:
            times[data["unit"], data["key"], level] += 1 if "fulfilled_on" in data else -1
    fulfilled_keys = [commitment_key for commitment_key, count in times.items() if count > 0]
    return expected_totals(
        events, Counter((unit, f"commitments.{level}") for unit, _, level in fulfilled_keys), day
    )


@max_examples(30)
@given(histories(), st.integers(1, 7), st.sampled_from(DAYS))
def test_commitments_are_counted_correctly_despite_shuffled_and_duplicate_events(
    history: tuple[list[SampleEvent], list[SampleEvent], list[int]], batch: int, day: date
) -> None:
    events, order, duplicates = history
    with TemporaryDirectory() as folder:
        metrics = create_empty_metrics(folder)
        deliver_in_batches(metrics, order, duplicates, batch)
        assert nonzero_counters(metrics, ("commitments.",), day) == recount(events, day)
        metrics.database.close()


def test_rebuild_reproduces_commitment_counts(metrics: Metrics) -> None:
    deliver(metrics, fulfilled("1001", YEARLY, DAYS[0]), fulfilled("1001", YEARLY, DAYS[9]))
    deliver(metrics, fulfilled("north", OF_TWO, DAYS[2]))
    before = rows(metrics.database)
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(uuid4())

    assert rebuilds.status().state == "done"
    assert rebuilds.status().error is None
    assert rows(metrics.database) == before
    assert values(metrics, "SE", 2025, 2026) == [2, 2]


def test_invalid_commitment_events_do_not_block_valid_ones(metrics: Metrics) -> None:
    name, data = fulfilled("1001", ONCE, DAYS[0])
    bad = ({**data, "unit": "a b"}, {**data, "fulfilled_on": None}, {**data, "key": "x" * 65})
    for bad_data in bad:
        deliver(metrics, (name, bad_data))
    deliver(metrics, (name, data))
    assert values(metrics, "SE", 2026) == [1]


def test_commitment_dated_year_9999_does_not_block_later_events(tmp_path: Path) -> None:
    metrics = create_empty_metrics(tmp_path)
    deliver(metrics, fulfilled("1001", YEARLY, date.max))
    deliver(metrics, *(registered(code) for code in UNITS))
    deliver(metrics, fulfilled("1001", ONCE, DAYS[0]))
    assert values(metrics, "SE", 2026) == [1]
    metrics.database.close()


def test_concurrent_fulfilments_of_one_commitment_count_once(databases: PostgresServer) -> None:
    with on_postgresql(databases) as metrics:
        days = date(2026, 3, 1), date(2026, 3, 2)
        first, second = (handler_call(metrics, fulfilled("1001", YEARLY, day)) for day in days)
        run_overlapping(metrics.database, first, second).result()
        assert values(metrics, "SE", 2026, 2027) == [1, 0]


def test_fulfilled_commitment_appears_on_goal_board(system: System) -> None:
    unit = unused_branch()
    today = clock.today() - timedelta(days=1)
    before = fetch_goal(system, GOAL, unit, today.year)
    path = f"/units/{unit}/commitments/{ONCE}"
    response = system.call("POST", "membership", path, {"fulfilled_on": str(today)})
    assert response.ok, response.text
    system.settle()
    after = fetch_goal(system, GOAL, unit, today.year)
    assert after["value"] == before["value"] + 1
    assert after["target"] == before["target"]
