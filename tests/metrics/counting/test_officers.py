"""Tests that a unit counts once while it has at least one officer, in any event order."""

from datetime import date, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import UUID, uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.programme.vocabulary import LEVELS
from services.metrics.counting.intervals import interval_steps
from services.metrics.rebuilds.use_cases import Rebuilds
from tests.conftest import System
from tests.metrics.factories import (
    DAYS,
    TODAY,
    UNITS,
    SampleEvent,
    added_goals,
    create_empty_metrics,
    deliver,
    deliver_in_batches,
    expected_totals,
    fetch_goal,
    handler_call,
    new_goal,
    nonzero_counters,
    organisations,
    registered,
    role_ended,
    role_started,
    scoreboard,
    start_units,
)
from tests.metrics.feeds import Metrics, rows
from tests.support import people
from tests.support.branches import unused_branch
from tests.support.concurrency import run_overlapping
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow

ROLES = {
    "welcome_officer": ("welcome_officers", ("district", "branch")),
    "programme_officer": ("programme_officers", ("branch",)),
    "union_leader": ("union_leaders", ("branch",)),
}
"""Each role's goal, and the levels that must fill the role."""
IDS = [UUID(int=number) for number in range(1, 5)]


def test_unit_with_several_officers_is_counted_once(metrics: Metrics) -> None:
    role = "welcome_officer"
    first, second = IDS[:2]
    deliver(
        metrics,
        role_started(first, "1001", role, DAYS[0]),
        role_started(second, "1001", role, DAYS[2]),
    )
    assert scoreboard(metrics, "SE")["welcome_officers"].value == 1

    deliver(metrics, role_ended(first, "1001", role, DAYS[3]))
    assert scoreboard(metrics, "SE")["welcome_officers"].value == 1

    deliver(metrics, role_ended(second, "1001", role, DAYS[4]))
    result = {unit: scoreboard(metrics, unit)["welcome_officers"].value for unit in ("1001", "SE")}
    assert result == {"1001": 0, "SE": 0}


def test_same_day_handover_leaves_no_gap() -> None:
    first, middle, last = DAYS[:3]
    assert list(interval_steps([(first, middle), (middle, last)])) == [(first, 1), (last, -1)]


def test_empty_and_inverted_intervals_are_ignored() -> None:
    first, middle, last = DAYS[:3]
    assert list(interval_steps([(first, first), (last, middle), (last, None)])) == [(last, 1)]


def test_target_equals_number_of_units_requiring_officer(metrics: Metrics) -> None:
    start_units(metrics)
    keys = [key for key, _ in ROLES.values()]
    result = {unit: [scoreboard(metrics, unit)[key].target for key in keys] for unit in UNITS}
    # Two districts and two branches need a welcome officer. Only the branches need the other roles.
    assert result == {
        "SE": [4, 2, 2],
        "north": [3, 2, 2],
        "south": [1, None, None],
        "1001": [1, 1, 1],
        "1002": [1, 1, 1],
        "1001-a": [None, None, None],
        "1001-c": [None, None, None],
    }


def test_officer_is_counted_only_where_role_is_required(metrics: Metrics) -> None:
    start_units(metrics)
    for number, (unit, role) in enumerate([(unit, role) for unit in UNITS for role in ROLES], 10):
        deliver(metrics, role_started(UUID(int=number), unit, role, DAYS[0]))
    shown = scoreboard(metrics, "SE")
    result = {key: (shown[key].value, shown[key].status) for key, _ in ROLES.values()}
    assert result == {
        "welcome_officers": (4, "met"),
        "programme_officers": (2, "met"),
        "union_leaders": (2, "met"),
    }
    assert scoreboard(metrics, "1001-c")["welcome_officers"].value == 0


def test_role_events_are_handled_correctly_in_reverse_order(metrics: Metrics) -> None:
    key = IDS[0]
    place = ("1001", "union_leader")
    deliver(metrics, role_ended(key, *place, DAYS[10]))
    assert scoreboard(metrics, "SE")["union_leaders"].value == 0
    deliver(metrics, role_started(key, *place, DAYS[1]))

    assert scoreboard(metrics, "SE")["union_leaders"].value == 0
    past = scoreboard(metrics, "SE", 2025, date(2026, 1, 1))["union_leaders"]
    assert past.value == 1


def test_future_role_is_counted_from_its_start_date(metrics: Metrics) -> None:
    deliver(metrics, role_started(IDS[0], "1001", "union_leader", TODAY + timedelta(days=1)))
    assert scoreboard(metrics, "SE")["union_leaders"].value == 0
    tomorrow = TODAY + timedelta(days=1)
    assert scoreboard(metrics, "SE", today=tomorrow)["union_leaders"].value == 1


def test_other_roles_do_not_count_as_officers(metrics: Metrics) -> None:
    deliver(metrics, role_started(IDS[0], "1001", "mentor", DAYS[0]))
    deliver(metrics, role_started(IDS[1], "1001", "a_role_of_tomorrow", DAYS[0]))
    assert {scoreboard(metrics, "SE")[key].value for key, _ in ROLES.values()} == {0}


def test_officer_is_not_counted_until_unit_is_registered(tmp_path: Path) -> None:
    metrics = create_empty_metrics(tmp_path)
    deliver(metrics, registered("SE"), role_started(IDS[0], "1001", "programme_officer", DAYS[0]))
    assert scoreboard(metrics, "SE")["programme_officers"].value == 0

    deliver(metrics, registered("1001"), registered("north"))

    result = [scoreboard(metrics, unit)["programme_officers"].value for unit in ("SE", "north")]
    assert result == [1, 1]
    metrics.database.close()


@st.composite
def histories(draw: st.DrawFn) -> tuple[list[SampleEvent], list[SampleEvent], list[int]]:
    """Generate random events and a delivery order for them.

    Returns the events, a shuffled copy, and the positions in that copy to deliver twice.
    """
    events = draw(organisations())
    for key in IDS:
        place = draw(st.sampled_from(sorted(UNITS))), draw(st.sampled_from(sorted(ROLES)))
        events.append(role_started(key, *place, draw(st.sampled_from(DAYS))))
        if draw(st.booleans()):
            events.append(role_ended(key, *place, draw(st.sampled_from(DAYS))))
    order = draw(st.permutations(events))
    duplicates = draw(st.lists(st.integers(0, len(order) - 1), max_size=4))
    return events, order, duplicates


def recount(events: list[SampleEvent], day: date) -> dict[tuple[str, str], int]:
    """Return how many units should have an officer on the given day.

    The result is keyed by (unit, measure). Each count includes the unit's sub-units.
    """
    payloads = [data for _, data in events]
    ends = {data["role_id"]: data["ended_on"] for data in payloads if "ended_on" in data}
    having = {
        (data["unit"], f"roles.{data['role']}.{UNITS[data['unit']][0]}")
        for data in payloads
        if "started_on" in data
        and data["started_on"] <= str(day) < ends.get(data["role_id"], "9999")
    }
    return expected_totals(events, dict.fromkeys(having, 1), day)


@max_examples(30)
@given(histories(), st.integers(1, 7), st.sampled_from(DAYS))
def test_officers_are_counted_correctly_despite_shuffled_and_duplicate_events(
    history: tuple[list[SampleEvent], list[SampleEvent], list[int]], batch: int, day: date
) -> None:
    events, order, duplicates = history
    goals = [new_goal(f"roles.{role}", levels=list(LEVELS)) for role in ROLES]
    with TemporaryDirectory() as folder, added_goals(*goals):
        metrics = create_empty_metrics(folder)
        deliver_in_batches(metrics, order, duplicates, batch)
        assert nonzero_counters(metrics, ("roles.",), day) == recount(events, day)
        metrics.database.close()


def test_rebuild_reproduces_officer_counts(metrics: Metrics) -> None:
    key, other = IDS[:2]
    deliver(metrics, role_ended(key, "1001", "union_leader", DAYS[5]))
    deliver(metrics, role_started(key, "1001", "union_leader", DAYS[1]))
    deliver(metrics, role_started(other, "north", "welcome_officer", DAYS[2]))
    before = rows(metrics.database)
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(uuid4())

    assert rebuilds.status().state == "done"
    assert rebuilds.status().error is None
    assert rows(metrics.database) == before
    assert scoreboard(metrics, "SE")["welcome_officers"].value == 1


def test_invalid_role_events_do_not_block_valid_ones(metrics: Metrics) -> None:
    name, data = role_started(IDS[0], "1001", "union_leader", DAYS[0])
    bad = ({**data, "unit": None}, {**data, "started_on": "1.1.2026"}, {**data, "role": 5})
    for bad_data in bad:
        deliver(metrics, (name, bad_data))
    deliver(metrics, (name, data))
    assert scoreboard(metrics, "SE")["union_leaders"].value == 1


def test_unit_is_counted_once_when_officers_are_assigned_concurrently(
    postgresql: Metrics,
) -> None:
    first, second = (
        handler_call(postgresql, role_started(key, "1001", "union_leader", DAYS[0]))
        for key in IDS[:2]
    )
    run_overlapping(postgresql.database, first, second).result()
    assert scoreboard(postgresql, "SE")["union_leaders"].value == 1


def test_officer_is_counted_once_when_unit_is_registered_concurrently(
    postgresql: Metrics,
) -> None:
    unit = {**registered("1002")[1], "code": "1009"}
    first = handler_call(postgresql, role_started(IDS[0], "1009", "union_leader", DAYS[0]))
    second = handler_call(postgresql, ("unit_registered", unit))
    run_overlapping(postgresql.database, first, second).result()
    assert scoreboard(postgresql, "1009")["union_leaders"].value == 1
    assert scoreboard(postgresql, "SE")["union_leaders"].value == 1


def test_officer_is_counted_on_goal_board_until_role_ends(system: System) -> None:
    unit = unused_branch()
    role = "programme_officer"
    person = people.fake_person() | {"unit": unit, "joined_on": "2025-01-01", "source": "digital"}
    member = system.call("POST", "membership", "/members", person).json()["id"]
    # A party with only one member has not started, so none of its goals would be behind.
    assert system.call("POST", "membership", "/members", person | people.fake_person()).ok
    request = {"member_id": member, "unit": unit, "role": role, "started_on": "2025-02-01"}
    response = system.call("POST", "membership", "/roles", request)
    assert response.status_code == 201, response.text
    system.settle()
    result = fetch_goal(system, "programme_officers", unit, TODAY.year)
    assert result["value"] == 1
    assert result["target"] == 1
    assert result["status"] == "met"

    path = f"/roles/{response.json()['id']}/end"
    assert system.call("POST", "membership", path, {"ended_on": "2025-05-01"}).ok
    system.settle()
    result = fetch_goal(system, "programme_officers", unit, TODAY.year)
    assert result["value"] == 0
    assert result["status"] == "behind"
