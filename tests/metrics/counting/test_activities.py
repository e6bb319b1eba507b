"""Tests the counting of activities and conference attendance, in any event order."""

from datetime import date
from tempfile import TemporaryDirectory
from typing import Any
from uuid import UUID, uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.organisation import units
from services.metrics.counting import queries
from services.metrics.goals.pace import Period
from services.metrics.goals.schemas import GoalResponse, Scoreboard
from services.metrics.goals.scoreboard import GoalReader
from tests.metrics.factories import (
    TODAY,
    UNITS,
    SampleEvent,
    create_metrics,
    start_units,
    unit_data,
)
from tests.metrics.feeds import Metrics
from tests.support.example_counts import max_examples

IDS = [uuid4() for _ in range(3)]
KINDS = ("theme_meeting", "study_circle", "decision_meeting")


def activity(
    activity_id: UUID, version: int, unit: str = "1001", kind: str = KINDS[0], **changes: Any
) -> dict[str, Any]:
    """Return the data of an activity event."""
    data = {"activity_id": str(activity_id), "unit": unit, "kind": kind, "held_on": "2026-05-01"}
    return {**data, "members": 4, "guests": 2, "version": version, **changes}


def full_scoreboard(metrics: Metrics, unit: str, year: int = 2026) -> Scoreboard:
    with metrics.database.read_only() as session:
        return GoalReader(session, units.load_tree(session), Period(year, TODAY)).scoreboard(unit)


def goal(metrics: Metrics, unit: str, key: str = "local_activities") -> GoalResponse:
    return next(
        listed_goal
        for listed_goal in full_scoreboard(metrics, unit).goals
        if listed_goal.key == key
    )


def hold_activities(metrics: Metrics, *events: dict[str, Any]) -> None:
    """Publish and deliver an `activity_held` event for each activity."""
    for event in events:
        metrics.feeds["campaign"].publish("activity_held", event)
    metrics.deliver()


states = st.builds(
    lambda key, version, name, unit, kind, day, members: (
        name,
        activity(
            IDS[key],
            version,
            unit,
            kind,
            held_on=str(day),
            members=members,
        ),
    ),
    st.integers(0, 2),
    st.integers(1, 4),
    st.sampled_from(("activity_held", "activity_held", "activity_cancelled", "activity_reopened")),
    st.sampled_from(("1001", "1002", "north", "1001-c", "late")),
    st.sampled_from(KINDS),
    st.dates(date(2025, 12, 30), date(2026, 1, 2)),
    st.integers(0, 5),
)


def recount(events: list[SampleEvent], unit: str, year: int) -> tuple[int, int]:
    """Return the expected numbers of activities and participants.

    Only the latest event for each activity counts.
    """
    last: dict[str, SampleEvent] = {}
    for event in events:
        known = last.get(event[1]["activity_id"])
        if known is None or known[1]["version"] < event[1]["version"]:
            last[event[1]["activity_id"]] = event
    parents = {code: parent for code, (_, parent) in UNITS.items()} | {"late": "1002"}
    counted = []
    for name, data in last.values():
        path = []
        at = data["unit"]
        while at is not None:
            path.append(at)
            at = parents[at]
        mine = unit in path and data["held_on"].startswith(str(year))
        if name == "activity_held" and data["kind"] != "decision_meeting" and mine:
            counted.append(data["members"])
    return len(counted), sum(counted)


@pytest.mark.slow
@max_examples(40)
@given(st.lists(states, max_size=8, unique_by=lambda s: (s[1]["activity_id"], s[1]["version"])))
def test_latest_activity_version_is_counted_regardless_of_event_order(
    events: list[SampleEvent],
) -> None:
    with TemporaryDirectory() as folder:
        metrics = create_metrics(folder)
        for name, data in events:
            metrics.feeds["campaign"].publish(name, data)
        metrics.deliver(limit=3)
        metrics.deliver()
        # This unit is registered after its activities were counted.
        metrics.feeds["membership"].publish("unit_registered", unit_data("late", "1002"))
        metrics.deliver()
        metrics.handle(metrics.feeds["campaign"].entries)
        for unit in UNITS:
            for year in (2025, 2026):
                result = full_scoreboard(metrics, unit, year)
                values = {
                    scoreboard_goal.key: scoreboard_goal.value for scoreboard_goal in result.goals
                }
                counts = (values["local_activities"], result.counters["participants"])
                assert counts == recount(events, unit, year)
        metrics.database.close()


def test_activity_goal_is_met_by_exceeding_previous_year(metrics: Metrics) -> None:
    hold_activities(metrics, activity(uuid4(), 1, held_on="2025-03-01"), activity(uuid4(), 1))
    result = goal(metrics, "north")
    assert result.target == 2
    assert result.value == 1
    assert result.status == "on_pace"

    hold_activities(
        metrics, activity(uuid4(), 1, "1001-c"), activity(uuid4(), 1, kind="decision_meeting")
    )
    result = goal(metrics, "north")
    assert result.value == 2
    assert result.status == "met"
    assert result.split == {"theme_meeting": 2}
    # Each of this year's two theme meetings had 4 members and 2 guests.
    shown = {"participants": 8, "guests": 4, "decision_meetings": 1}
    assert full_scoreboard(metrics, "north").counters.items() >= shown.items()


def test_changed_decides_flag_applies_to_history_without_rebuild(
    metrics: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = uuid4()
    hold_activities(metrics, activity(key, 1, kind="decision_meeting"))
    assert goal(metrics, "north").value == 0

    monkeypatch.setattr(queries, "OF_DECISION_MEETINGS", frozenset())
    assert goal(metrics, "north").value == 1
    assert full_scoreboard(metrics, "north").counters["participants"] == 4

    metrics.feeds["campaign"].publish("activity_cancelled", activity(key, 2))
    metrics.deliver()
    assert goal(metrics, "north").value == 0


def test_decision_meetings_do_not_raise_next_years_target(metrics: Metrics) -> None:
    hold_activities(metrics, *(activity(uuid4(), 1, kind=k, held_on="2025-03-01") for k in KINDS))
    # Two of last year's three activities count, and the target is one more.
    assert goal(metrics, "north").target == 3


def test_previous_year_without_activities_gives_no_target(metrics: Metrics) -> None:
    hold_activities(metrics, activity(uuid4(), 1))
    result = goal(metrics, "north")
    assert result.value == 1
    assert result.target is None
    assert result.status == "no_target"


def test_nobody_is_behind_on_the_conference_before_it_is_held(metrics: Metrics) -> None:
    start_units(metrics)
    assert goal(metrics, "north", "conference_attendance").status == "too_early"

    data = {"activity_id": str(IDS[0]), "unit": "south", "held_on": "2026-03-01"}
    metrics.feeds["campaign"].publish("conference_attended", data)
    metrics.deliver()
    assert goal(metrics, "north", "conference_attendance").status == "behind"


def test_conference_attendance_is_expected_of_every_district_and_branch(metrics: Metrics) -> None:
    start_units(metrics)
    for unit in ("north", "1001"):
        data = {"activity_id": str(IDS[0]), "unit": unit, "held_on": "2026-03-01"}
        metrics.feeds["campaign"].publish("conference_attended", data)
    metrics.deliver()

    goals = {unit: goal(metrics, unit, "conference_attendance") for unit in UNITS}
    assert {unit: (result.value, result.target) for unit, result in goals.items()} == {
        "SE": (2, 4),
        "north": (2, 3),
        "south": (0, 1),
        "1001": (1, 1),
        "1002": (0, 1),
        "1001-a": (0, None),
        "1001-c": (0, None),
    }
    assert goals["1001"].status == "met"
    assert goals["1001-c"].status == "no_target"
