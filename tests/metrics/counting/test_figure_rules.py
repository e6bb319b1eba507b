"""Tests the goal board's figures that have no target, such as prospect counts."""

from collections import defaultdict
from datetime import date
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import Mock
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.organisation import units
from infra.localisation import clock
from services.metrics.counting.figure_rules import proposal_received
from services.metrics.goals.figures import days_to_first_task
from services.metrics.goals.pace import Period
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.rebuilds.use_cases import Rebuilds
from tests.conftest import System
from tests.metrics.factories import (
    DAYS,
    TODAY,
    UNITS,
    SampleEvent,
    create_empty_metrics,
    deliver,
    deliver_in_batches,
    expected_totals,
    handler_call,
    nonzero_counters,
    organisations,
)
from tests.metrics.feeds import Metrics, rows
from tests.support import people
from tests.support.branches import unused_branch
from tests.support.concurrency import run_overlapping
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow

IDS = [str(UUID(int=number)) for number in range(1, 4)]
PUBLISHED = date(2026, 1, 1)
"""The publication date of every event in the test feeds."""

MEASURES = ("prospects", "mentorships", "courses.", "proposals")

Row = tuple[str, str, date, int]
"""An expected increment: unit, measure, day and amount."""


def numbers(metrics: Metrics, unit: str, year: int = 2026, day: date = TODAY) -> dict[str, Any]:
    """Return the goal board's counters, with their breakdowns under the key `splits`."""
    with metrics.database.read_only() as session:
        period = Period(year, day, cut_off_at_day=day < TODAY)
        result = GoalReader(session, units.load_tree(session), period).scoreboard(unit)
    return {**result.counters, "splits": result.counter_splits}


def asked(key: str, unit: str, day: date) -> SampleEvent:
    """Return a `prospect_asked` event."""
    return "prospect_asked", {"prospect_id": key, "unit": unit, "asked_on": str(day)}


def first_task(unit: str, day: date, days: int, *, first: bool = True) -> SampleEvent:
    """Return a `role_started` event. `days` is the time since the member joined."""
    held_role = {"role_id": str(UUID(int=days)), "member_id": IDS[0], "unit": unit}
    task = {"role": "activity_leader", "started_on": str(day)}
    return "role_started", {**held_role, **task, "first": first, "days_since_joined": days}


def segment(unit: str, on: str, name: str, count: int) -> SampleEvent:
    """Return a `segment_counted` event."""
    return "segment_counted", {"unit": unit, "on": on, "segment": name, "count": count}


def year(unit: str, version: int, volunteers: int, workplaces: int) -> SampleEvent:
    """Return a `year_counted` event for 2026."""
    result = {"volunteers": volunteers, "workplaces": workplaces, "version": version}
    return "year_counted", {"unit": unit, "year": 2026, **result}


def test_withdrawn_prospect_is_no_longer_counted(metrics: Metrics) -> None:
    prospect_body = {"unit": "1001", "source": "digital", "registered_on": "2026-02-01"}
    deliver(
        metrics,
        ("prospect_withdrawn", {**prospect_body, "asked_on": "2026-02-02"}),
        ("prospect_withdrawn", {**prospect_body, "asked_on": None}),
        *[("prospect_registered", prospect_body)] * 3,
        asked(IDS[0], "1001", date(2026, 2, 2)),
    )
    # Three registered and two withdrew. The only prospect who was asked is one of those two.
    figures = numbers(metrics, "SE")
    assert figures["prospects"] == 1
    assert figures["prospects_asked"] == 0


def test_prospects_are_counted_at_each_recruitment_stage(metrics: Metrics) -> None:
    prospect_body = {"unit": "1001", "source": "conversation", "registered_on": "2026-02-01"}
    joined = {"unit": "1001", "joined_on": "2026-04-01", "source": "recruiter"}
    deliver(
        metrics,
        ("prospect_registered", prospect_body),
        ("prospect_registered", {**prospect_body, "source": "digital"}),
        ("prospect_registered", {**prospect_body, "unit": "1002"}),
        asked(IDS[0], "1001", date(2026, 3, 1)),
        asked(IDS[0], "1001", date(2026, 2, 2)),
        asked(IDS[1], "1002", date(2026, 3, 1)),
        ("member_joined", {**joined, "was_prospect": True}),
        ("member_joined", joined),
    )
    names = ("prospects", "prospects_asked", "prospects_joined")
    result = {unit: numbers(metrics, unit) for unit in ("SE", "north", "1001", "1002")}
    assert {
        unit: [unit_numbers[name] for name in names] for unit, unit_numbers in result.items()
    } == {
        "SE": [3, 2, 1],
        "north": [3, 2, 1],
        "1001": [2, 1, 1],
        "1002": [1, 1, 0],
    }
    assert result["SE"]["splits"]["prospects"] == {"conversation": 2, "digital": 1}
    past = numbers(metrics, "SE", day=date(2026, 2, 15))
    assert [past[name] for name in names] == [3, 1, 0]


@pytest.mark.parametrize(
    ("day", "counted_on"),
    [(date(2026, 2, 5), date(2026, 2, 2)), (date(2026, 1, 2), date(2026, 1, 1))],
)
def test_proposal_counts_on_first_day_of_its_week_in_that_year(day: date, counted_on: date) -> None:
    # 2 February is a Monday. The week of 2 January began in December, so 1 January is used.
    event = Mock(day=day, data=Mock(unit="1001", source="doors"))
    assert [increment[2] for increment in proposal_received(event)] == [counted_on]


def test_days_to_first_task_is_unknown_without_tasks(metrics: Metrics) -> None:
    assert numbers(metrics, "SE")["days_to_first_task"] is None


@pytest.fixture
def with_tasks(metrics: Metrics) -> Metrics:
    """First tasks after 3, 90 and 300 days in 1001, and after 10 days in 1002.

    Two more tasks must be left out: a veteran's after 20 years, and one that is not a first task.
    """
    deliver(
        metrics,
        first_task("1001", date(2026, 2, 1), 3),
        first_task("1001", date(2026, 2, 2), 90),
        first_task("1001", date(2026, 2, 3), 300),
        first_task("1001", date(2026, 2, 4), 7300),
        first_task("1002", date(2026, 3, 1), 10),
        first_task("1001", date(2026, 3, 1), 1, first=False),
    )
    return metrics


def test_days_to_first_task_is_exact_median(with_tasks: Metrics) -> None:
    assert numbers(with_tasks, "SE")["days_to_first_task"] == (10 + 90) / 2
    assert numbers(with_tasks, "1001")["days_to_first_task"] == 90


def test_days_to_first_task_includes_only_the_periods_tasks(with_tasks: Metrics) -> None:
    assert numbers(with_tasks, "SE", day=date(2026, 2, 2))["days_to_first_task"] == (3 + 90) / 2
    assert numbers(with_tasks, "SE", 2025)["days_to_first_task"] is None


def test_district_median_is_recalculated_when_branch_moves_away(metrics: Metrics) -> None:
    day = date(2026, 3, 1)
    deliver(
        metrics, *(first_task(unit, day, n) for unit, n in (("1001", 5), ("1002", 3), ("1002", 9)))
    )
    assert numbers(metrics, "north")["days_to_first_task"] == 5
    moved = {"code": "1001", "name": "1001", "kind": "branch", "parent": "south", "open": True}
    deliver(metrics, ("unit_changed", {**moved, "version": 2, "valid_from": "2026-01-20"}))
    assert numbers(metrics, "north")["days_to_first_task"] == (3 + 9) / 2


def test_segment_missing_from_latest_report_is_suppressed(
    metrics: Metrics,
) -> None:
    deliver(
        metrics,
        segment("SE", "2026-05-01", "young_recruited", 20),
        segment("north", "2026-05-01", "young_recruited", 7),
        segment("north", "2026-05-01", "young", 70),
        segment("SE", "2026-05-02", "young_recruited", 19),
    )
    assert numbers(metrics, "SE")["young_recruited"] == 19
    # The latest report omits this count because it is too small. Showing the older count instead
    # would let readers infer it.
    assert numbers(metrics, "north")["young_recruited"] is None
    assert numbers(metrics, "north", day=date(2026, 5, 1))["young_recruited"] == 7
    assert "young_recruited" not in numbers(metrics, "1001")


def test_volunteers_and_workplaces_are_taken_from_latest_report(metrics: Metrics) -> None:
    deliver(metrics, year("north", 2, 12, 3), year("north", 1, 10, 2), year("1001", 1, 4, 1))
    result = numbers(metrics, "north")
    assert result["volunteers"] == 12
    assert result["workplaces_reached"] == 3
    assert numbers(metrics, "SE")["volunteers"] is None
    assert "volunteers" not in numbers(metrics, "1001-c")


def _event_with_rows(draw: st.DrawFn) -> tuple[SampleEvent, list[Row]]:
    """Generate a random event and the counter increments that it should cause."""
    unit = draw(st.sampled_from(sorted(UNITS)))
    day = draw(st.sampled_from(DAYS))
    kind = draw(
        st.sampled_from(
            ("prospect", "start", "end", "course", "mistake", "heard", "answered", "join")
        )
    )
    at: dict[str, Any] = {"unit": unit}
    if kind == "prospect":
        event_data = {**at, "source": "digital", "registered_on": str(day)}
        return ("prospect_registered", event_data), [(unit, "prospects.digital", day, 1)]
    if kind == "start":
        return ("mentorship_started", {**at, "started_on": str(day)}), [
            (unit, "mentorships", day, 1)
        ]
    if kind == "end":
        return ("mentorship_ended", {**at, "ended_on": str(day)}), [(unit, "mentorships", day, -1)]
    if kind == "course":
        event_data = {**at, "kind": "academy", "completed_on": str(day)}
        return ("course_completed", event_data), [(unit, "courses.academy", day, 1)]
    if kind == "mistake":
        event_data = {**at, "kind": "academy", "completed_on": str(day)}
        return ("course_completion_voided", event_data), [(unit, "courses.academy", day, -1)]
    if kind == "heard":
        event_data = {**at, "source": "member"}
        return ("proposal_received", event_data), [(unit, "proposals.member", PUBLISHED, 1)]
    if kind == "answered":
        event_data = {**at, "source": "member", "answered_on": str(day)}
        return ("proposal_answered", event_data), [(unit, "proposals_answered.member", day, 1)]
    event_data = {**at, "joined_on": str(day), "source": "union", "was_prospect": True}
    return ("member_joined", event_data), [(unit, "prospects_joined", day, 1)]


@st.composite
def histories(draw: st.DrawFn) -> tuple[list[SampleEvent], list[Row], list[SampleEvent], list[int]]:
    """Generate a random event history.

    Returns four lists: the unit events, the expected counter increments, all events in random
    order, and the positions of the events to deliver twice.
    """
    organisation = draw(organisations(closing=False))
    result = [_event_with_rows(draw) for _ in range(draw(st.integers(0, 10)))]
    added = [row for _, some in result for row in some]
    asks = draw(
        st.lists(
            st.builds(
                asked, st.sampled_from(IDS), st.sampled_from(sorted(UNITS)), st.sampled_from(DAYS)
            ),
            max_size=5,
        )
    )
    first: dict[str, tuple[str, str]] = {}
    for _, data in asks:
        ask = data["asked_on"], data["unit"]
        first[data["prospect_id"]] = min(ask, first.get(data["prospect_id"], ask))
    added += [(unit, "prospects_asked", date.fromisoformat(on), 1) for on, unit in first.values()]
    order = draw(st.permutations([*organisation, *(event_data for event_data, _ in result), *asks]))
    duplicates = draw(st.lists(st.integers(0, len(order) - 1), max_size=4))
    return organisation, added, order, duplicates


def recount(
    organisation: list[SampleEvent], added: list[Row], day: date
) -> dict[tuple[str, str], int]:
    """Return the expected totals by unit and measure, including sub-units.

    Mentorships are a running total up to the given day, and use that day's unit tree. Other
    measures cover that day's calendar year, and use the unit tree at the time of each event.
    """
    result: dict[tuple[str, str], int] = defaultdict(int)
    for unit, measure, on, amount in added:
        stock = measure == "mentorships"
        is_counted = on <= day if stock else on.year == day.year
        if is_counted:
            for key, value in expected_totals(
                organisation, {(unit, measure): amount}, day if stock else on
            ).items():
                result[key] += value
    return {key: amount for key, amount in result.items() if amount}


@max_examples(60)
@given(histories(), st.integers(1, 7), st.sampled_from(DAYS))
def test_figures_are_correct_despite_shuffled_and_duplicate_events(
    history: tuple[list[SampleEvent], list[Row], list[SampleEvent], list[int]],
    batch: int,
    day: date,
) -> None:
    organisation, added, order, duplicates = history
    with TemporaryDirectory() as folder:
        metrics = create_empty_metrics(folder)
        deliver_in_batches(metrics, order, duplicates, batch)
        assert nonzero_counters(metrics, MEASURES, day) == recount(organisation, added, day)
        metrics.database.close()


@max_examples(30)
@given(st.data())
def test_median_days_to_first_task_includes_sub_units(data: st.DataObject) -> None:
    organisation = data.draw(organisations(closing=False))
    task = st.tuples(st.sampled_from(sorted(UNITS)), st.sampled_from(DAYS), st.integers(0, 9))
    tasks = data.draw(st.lists(task, max_size=8))
    event_data = data.draw(
        st.permutations([*organisation, *(first_task(*drawn_task) for drawn_task in tasks)])
    )
    with TemporaryDirectory() as folder:
        metrics = create_empty_metrics(folder)
        deliver_in_batches(metrics, event_data, [0], 3)
        with metrics.database.read_only() as session:
            for unit in UNITS:
                days = [
                    days
                    for at, on, days in tasks
                    if on.year == 2026
                    and (unit, "x") in expected_totals(organisation, {(at, "x"): 1}, on)
                ]
                result = days_to_first_task(session, unit, Period(2026, TODAY))
                assert result == (median(days) if days else None)
        metrics.database.close()


def test_rebuild_reproduces_figures(metrics: Metrics) -> None:
    deliver(
        metrics,
        asked(IDS[0], "1001", DAYS[5]),
        asked(IDS[0], "1002", DAYS[1]),
        first_task("1001", DAYS[3], 12),
        segment("SE", "2026-05-01", "young_recruited", 20),
        year("SE", 2, 12, 3),
        year("SE", 1, 10, 2),
        ("mentorship_started", {"unit": "1001", "started_on": str(DAYS[0])}),
    )
    before = rows(metrics.database)
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(UUID(int=1))
    assert rebuilds.status().state == "done"
    assert rebuilds.status().error is None
    assert rows(metrics.database) == before


def test_prospect_is_counted_once_when_asked_twice_concurrently(postgresql: Metrics) -> None:
    first, second = (
        handler_call(postgresql, asked(IDS[0], "1001", day)) for day in (DAYS[14], DAYS[13])
    )
    run_overlapping(postgresql.database, first, second).result()
    assert numbers(postgresql, "SE")["prospects_asked"] == 1


def test_goal_board_reflects_prospects_and_tasks_created_through_api(system: System) -> None:
    unit = unused_branch()
    today = str(clock.today())
    consent = {"consent_at": f"{today}T00:00:00Z", "source": "conversation"}
    prospect_body = {"unit": unit, **consent, "name": "Nyfiken Nilsson", "email": "n@example.se"}
    prospect = system.call("POST", "membership", "/prospects", prospect_body)
    assert prospect.status_code == 201, prospect.text
    path = f"/prospects/{prospect.json()['id']}/asks"
    ask = {"asked_on": today, "by": "1", "answer": "joined"}
    assert system.call("POST", "membership", path, ask).status_code == 201
    joining = people.fake_person() | {"unit": unit, "joined_on": today, "source": "recruiter"}
    joining["prospect_id"] = prospect.json()["id"]
    member = system.call("POST", "membership", "/members", joining)
    assert member.status_code == 201, member.text
    task = {"member_id": member.json()["id"], "unit": unit, "role": "activity_leader"}
    begun = system.call("POST", "membership", "/roles", {**task, "started_on": today})
    assert begun.status_code == 201, begun.text
    system.settle()

    result = system.call("GET", "metrics", f"/goals?unit={unit}").json()
    expected = {
        "prospects": 1,
        "prospects_asked": 1,
        "prospects_joined": 1,
        "days_to_first_task": 0,
    }
    assert {name: result["counters"][name] for name in expected} == expected
    assert result["counter_splits"]["prospects"] == {"conversation": 1}
