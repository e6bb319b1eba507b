"""Tests that merging a duplicate member removes the duplicate from all counters."""

import random
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple
from uuid import uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.metrics.counting.counters import DayCounter, YearCounter
from services.metrics.rebuilds.use_cases import Rebuilds
from tests.conftest import System
from tests.metrics.factories import SampleEvent, fetch_goal, unit_data
from tests.metrics.feeds import Metrics, rows
from tests.support import people
from tests.support.databases import new_database
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow

UNITS = ("SE", "north", "south", "1001", "1002", "2001")
PARENTS = (None, "SE", "SE", "north", "north", "south")
BRANCHES = UNITS[3:]
SOURCES = ("digital", "union", "import")
REASONS = ("own_request", "unpaid", "death", "exclusion")
COUNTERS = (DayCounter, YearCounter)


@st.composite
def member_histories(draw: st.DrawFn) -> tuple[list[SampleEvent], list[SampleEvent]]:
    """Generate one member's random history of new memberships, transfers and departures.

    Returns those events, and the `member_merged` events that reverse their effect on the counters.
    """
    day = date(2024, 11, 1)
    previous = None
    events: list[SampleEvent] = []
    undone: list[SampleEvent] = []
    for _ in range(draw(st.integers(1, 3))):
        day += timedelta(days=draw(st.integers(0, 120)))
        unit = draw(st.sampled_from(BRANCHES))
        at = unit
        joined = {"unit": unit, "joined_on": str(day), "source": draw(st.sampled_from(SOURCES))}
        joined |= {} if previous is None else {"previous_left_on": str(previous)}
        events.append(("member_joined", joined))
        moves = []
        for _ in range(draw(st.integers(0, 2))):
            day += timedelta(days=draw(st.integers(0, 120)))
            to = draw(st.sampled_from([code for code in BRANCHES if code != at]))
            moves.append({"from_unit": at, "to_unit": to, "on": str(day)})
            at = to
        events += [("member_transferred", move) for move in moves]
        undo = {**joined, "transfers": moves}
        undone.append(("member_merged", undo))
        if not draw(st.booleans()):
            break
        day += timedelta(days=draw(st.integers(0, 120)))
        reason = draw(st.sampled_from(REASONS))
        left = {"left_on": str(day), "reason": reason}
        events.append(("member_left", {"unit": at, **left}))
        undo |= {"left_unit": at, **left}
        previous = day
    return events, undone


def unit_events() -> Iterator[SampleEvent]:
    for code, parent in zip(UNITS, PARENTS, strict=True):
        yield "unit_registered", unit_data(code, parent, 1, "2020-01-01")
    yield "unit_changed", unit_data("1001", "south", 2, "2025-02-01")


class CountedFeed:
    """A metrics service with its own database, fed with membership events."""

    def __init__(self, folder: str, name: str) -> None:
        self.database = new_database(f"sqlite:///{folder}/{name}.db", "metrics")
        self.metrics = Metrics(self.database)

    def handle(self, events: list[SampleEvent], duplicates: list[int] = []) -> "CountedFeed":  # noqa: B006
        """Publish and handle the events.

        The events at the positions listed in `duplicates` are delivered twice.
        """
        feed = self.metrics.feeds["membership"]
        for name, data in events:
            both = {"member_id": str(uuid4()), "into_id": str(uuid4())}
            feed.publish(name, both | data if name == "member_merged" else data)
        self.metrics.handle([*feed.entries, *(feed.entries[at] for at in duplicates)])
        return self

    def counters(self) -> dict[str, Any]:
        """Return all non-zero counter rows."""
        return rows(self.database, *COUNTERS)


@max_examples(30)
@given(st.lists(member_histories(), min_size=1, max_size=4), st.data())
def test_merged_members_are_not_counted_regardless_of_event_order(
    people: list[tuple[list[SampleEvent], list[SampleEvent]]], data: st.DataObject
) -> None:
    merged = data.draw(st.integers(0, len(people)))
    everything = [event for history, _ in people for event in history]
    everything += [event for _, merges in people[:merged] for event in merges]
    real = [event for history, _ in people[merged:] for event in history]
    order = data.draw(st.permutations([*unit_events(), *everything]))
    duplicates = data.draw(st.lists(st.integers(0, len(order) - 1), max_size=5))
    with TemporaryDirectory() as folder:
        actual = CountedFeed(folder, "actual").handle(order, duplicates)
        model = CountedFeed(folder, "model").handle([*unit_events(), *real])
        assert actual.counters() == model.counters()
        actual.database.close()
        model.database.close()


def test_rebuild_excludes_merged_members(tmp_path: Path) -> None:
    joined = {"unit": "1001", "joined_on": "2025-01-15", "source": "union"}
    moved = {"from_unit": "1001", "to_unit": "2001", "on": "2025-03-01"}
    left = {"left_on": "2026-02-01", "reason": "unpaid"}
    merged = {**joined, "transfers": [moved], "left_unit": "2001", **left}
    events: list[SampleEvent] = [
        ("member_joined", joined),
        ("member_joined", joined),
        ("member_transferred", moved),
        ("member_left", {"unit": "2001", **left}),
        ("member_merged", merged),
    ]
    random.Random(7).shuffle(events)
    actual = CountedFeed(str(tmp_path), "actual").handle([*unit_events(), *events])
    model = CountedFeed(str(tmp_path), "model").handle([*unit_events(), ("member_joined", joined)])
    assert actual.counters() == model.counters()

    rebuilds = Rebuilds(actual.database, actual.metrics.plan, lambda work: work())
    rebuilds.begin(uuid4())

    assert rebuilds.status().state == "done"
    assert rebuilds.status().error is None
    assert actual.counters() == model.counters()


@pytest.mark.parametrize(("previous_left_on", "recruited"), [("2025-03-01", 0), ("2024-12-31", 1)])
def test_rejoined_member_is_removed_from_counters_when_merged(
    tmp_path: Path, previous_left_on: str, recruited: int
) -> None:
    # A member who rejoins counts as recruited only if they left in an earlier year.
    joined = {"unit": "1001", "joined_on": "2025-05-01", "source": "digital"}
    joined["previous_left_on"] = previous_left_on
    actual = CountedFeed(str(tmp_path), "actual").handle(
        [*unit_events(), ("member_joined", joined)]
    )
    rows = actual.counters()["day_counter"]
    assert len([row for row in rows if row[0] == "SE" and row[1] == "recruited.digital"]) == (
        recruited
    )

    actual.handle([("member_merged", {**joined, "transfers": []})])

    assert actual.counters() == {"day_counter": [], "year_counter": []}


class MemberGoals(NamedTuple):
    """A unit's numbers of members at the end of two years, and its recruits and leavers in 2025."""

    members_2025: int
    members_2026: int
    recruited: int
    recruited_by_source: dict[str, int]
    left: int
    left_by_reason: dict[str, int]


def member_goals(system: System, unit: str) -> MemberGoals:
    system.settle()
    recruited = fetch_goal(system, "members_recruited", unit, 2025)
    left = fetch_goal(system, "members_left", unit, 2025)
    return MemberGoals(
        members_2025=fetch_goal(system, "members_total", unit, 2025)["value"],
        members_2026=fetch_goal(system, "members_total", unit, 2026)["value"],
        recruited=recruited["value"],
        recruited_by_source=recruited["split"],
        left=left["value"],
        left_by_reason=left["split"],
    )


def test_merge_removes_duplicate_member_from_goal_board(system: System) -> None:
    # One person is entered twice in 1762. Both records move to 1763, where the duplicate leaves.
    old_unit_before = member_goals(system, "1762")
    new_unit_before = member_goals(system, "1763")
    ids = []
    for source in ("union", "digital"):
        person = people.fake_person() | {"unit": "1762", "joined_on": "2025-02-03"}
        response = system.call("POST", "membership", "/members", person | {"source": source})
        ids.append(response.json()["id"])
    mistake, into = (f"/members/{member_id}" for member_id in ids)
    for path, body in (
        (f"{mistake}/transfer", {"unit": "1763", "on": "2025-03-03"}),
        (f"{mistake}/leave", {"left_on": "2025-04-04", "reason": "own_request"}),
        (f"{into}/transfer", {"unit": "1763", "on": "2025-05-05"}),
    ):
        assert system.call("POST", "membership", path, body).ok
    assert member_goals(system, "1763").left == new_unit_before.left + 1

    assert system.call("POST", "membership", f"{mistake}/merge", {"into": ids[1]}).ok

    old_unit = member_goals(system, "1762")
    assert old_unit.members_2025 == old_unit_before.members_2025
    assert old_unit.members_2026 == old_unit_before.members_2026
    assert old_unit.recruited == old_unit_before.recruited + 1
    union_recruits = old_unit.recruited_by_source.get("union")
    assert union_recruits == old_unit_before.recruited_by_source.get("union")
    assert member_goals(system, "1763") == new_unit_before._replace(
        members_2025=new_unit_before.members_2025 + 1,
        members_2026=new_unit_before.members_2026 + 1,
    )
    owed = system.call("GET", "training", "/obligations?unit=1763&limit=500").json()["items"]
    assert {obligation["status"] for obligation in owed if obligation["member_id"] == ids[0]} == {
        "cancelled"
    }
    assert "cancelled" not in {
        obligation["status"] for obligation in owed if obligation["member_id"] == ids[1]
    }
