"""Tests the share of elected officers who have been offered leader education."""

from collections import Counter
from datetime import date, timedelta
from itertools import permutations
from tempfile import TemporaryDirectory
from uuid import UUID, uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra.domain.organisation import time_in_office, units
from infra.localisation import clock
from services.metrics.counting.counters import add_increments
from services.metrics.counting.leader_education import recount_leaders
from services.metrics.counting.unit_history import load_history
from services.metrics.goals.programme import GOALS
from services.metrics.rebuilds.use_cases import Rebuilds
from services.metrics.trends.series import goal_series
from tests.conftest import System
from tests.metrics.factories import (
    ANNA,
    BO,
    CLAES,
    DAYS,
    ROLE_IDS,
    TODAY,
    UNITS,
    SampleEvent,
    create_empty_metrics,
    deliver,
    deliver_in_batches,
    elected,
    expected_totals,
    fetch_goal,
    handler_call,
    leader_split,
    merged,
    nonzero_counters,
    on_postgresql,
    organisations,
    resigned,
    role_started,
    scoreboard,
)
from tests.metrics.feeds import Metrics
from tests.servers import PostgresServer
from tests.support import people
from tests.support.branches import unused_branch
from tests.support.concurrency import run_overlapping
from tests.support.course_sessions import plan_session
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow

GOAL = "leader_education_offered"
OBLIGATIONS = {ANNA: UUID(int=201), BO: UUID(int=202), CLAES: UUID(int=203)}


def leader_obligation(
    member: UUID, version: int, offered_on: date | None, name: str = "opened"
) -> SampleEvent:
    """Return an `obligation_<name>` event for the member's leader education."""
    base = {"obligation_id": str(OBLIGATIONS[member]), "member_id": str(member), "unit": "1001"}
    day = None if offered_on is None else str(offered_on)
    data = {**base, "kind": "leader_education", "offered_on": day, "version": version}
    return f"obligation_{name}", data


def test_education_percentage_has_no_value_without_elected_officers(metrics: Metrics) -> None:
    assert scoreboard(metrics, "SE")[GOAL].value is None
    assert scoreboard(metrics, "SE")[GOAL].status == "no_target"


def test_education_percentage_includes_only_current_elected_officers(metrics: Metrics) -> None:
    # Both are elected more than six months before TODAY, so they count even without an offer.
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]), leader_obligation(ANNA, 1, None))
    deliver(metrics, elected(ROLE_IDS[1], BO, "1002", DAYS[0]), leader_obligation(BO, 1, None))
    assert scoreboard(metrics, "SE")[GOAL].value == 0
    assert scoreboard(metrics, "SE")[GOAL].status == "behind"
    deliver(metrics, leader_obligation(ANNA, 2, DAYS[5], "met"))
    assert [scoreboard(metrics, unit)[GOAL].value for unit in ("SE", "1001", "1002")] == [0.5, 1, 0]

    deliver(
        metrics,
        resigned(ROLE_IDS[1], BO, "1002", DAYS[7]),
        leader_obligation(BO, 2, None, "cancelled"),
    )
    result = scoreboard(metrics, "SE")[GOAL]
    assert result.value == 1
    assert result.status == "met"
    deliver(metrics, resigned(ROLE_IDS[0], ANNA, "1001", DAYS[8]))
    assert scoreboard(metrics, "SE")[GOAL].value is None


def officers_counted_on(metrics: Metrics, day: date) -> int:
    return scoreboard(metrics, "SE", day.year, day)[GOAL].split.get("due", 0)


def test_new_officer_counts_from_the_day_after_six_months(metrics: Metrics) -> None:
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", date(2025, 8, 31)))
    # February has no 31st, so the six months end on its last day.
    assert officers_counted_on(metrics, date(2026, 2, 28)) == 0
    assert officers_counted_on(metrics, date(2026, 3, 1)) == 1


@pytest.mark.parametrize(
    ("renewed_on", "deadline"),
    [("2026-03-01", date(2026, 7, 10)), ("2026-03-03", date(2026, 9, 3))],
)
def test_only_a_gap_between_terms_restarts_the_six_months(
    metrics: Metrics, renewed_on: str, deadline: date
) -> None:
    # Anna's term expires on 1 March. If it is renewed that day, the months run from 10 January.
    name, start = elected(ROLE_IDS[0], ANNA, "1001", date(2026, 1, 10))
    deliver(metrics, ("role_term_changed", {**start, "term_changes": ["2026-03-01", renewed_on]}))
    deliver(metrics, (name, start))
    Rebuilds(metrics.database, metrics.plan, lambda work: work()).begin(uuid4())
    assert officers_counted_on(metrics, deadline) == 0
    assert officers_counted_on(metrics, deadline + timedelta(days=1)) == 1


def test_recount_follows_a_changed_programme(
    metrics: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", date(2026, 1, 10)))
    monkeypatch.setattr(time_in_office, "OFFER_WITHIN_MONTHS", 2)
    with metrics.database.transaction() as session:
        add_increments(session, load_history(session), recount_leaders(session))
    assert officers_counted_on(metrics, date(2026, 3, 10)) == 0
    assert officers_counted_on(metrics, date(2026, 3, 11)) == 1
    assert officers_counted_on(metrics, date(2026, 12, 31)) == 1


def test_officer_is_counted_only_in_unit_served_longest(
    metrics: Metrics,
) -> None:
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]))
    deliver(metrics, elected(ROLE_IDS[1], ANNA, "1002", DAYS[1]))
    assert [leader_split(metrics, unit) for unit in ("SE", "1001", "1002")] == [
        {"due": 1},
        {"due": 1},
        {},
    ]
    deliver(metrics, resigned(ROLE_IDS[0], ANNA, "1001", DAYS[3]))
    assert [leader_split(metrics, unit) for unit in ("SE", "1001", "1002")] == [
        {"due": 1},
        {},
        {"due": 1},
    ]


def test_withdrawn_training_offer_is_not_counted(metrics: Metrics) -> None:
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]))
    deliver(
        metrics,
        leader_obligation(ANNA, 3, None, "reopened"),
        leader_obligation(ANNA, 2, DAYS[2], "met"),
    )
    assert leader_split(metrics, "SE") == {"due": 1}
    deliver(metrics, leader_obligation(ANNA, 4, DAYS[3], "met"))
    assert leader_split(metrics, "SE") == {"due": 1, "met": 1}


def test_taking_part_is_counted_until_it_is_voided(metrics: Metrics) -> None:
    name, data = leader_obligation(ANNA, 3, DAYS[2], "met")
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]))
    deliver(metrics, (name, {**data, "completed_on": str(DAYS[3])}))
    assert leader_split(metrics, "SE") == {"due": 1, "met": 1, "took_part": 1}
    deliver(metrics, leader_obligation(ANNA, 4, DAYS[2], "met"))
    assert leader_split(metrics, "SE") == {"due": 1, "met": 1}


def test_obligations_other_than_leader_education_are_ignored(metrics: Metrics) -> None:
    name, data = leader_obligation(ANNA, 1, DAYS[2], "met")
    deliver(
        metrics, elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]), (name, {**data, "kind": "academy"})
    )
    assert leader_split(metrics, "SE") == {"due": 1}


def test_nominating_committee_is_not_counted_for_leader_education(metrics: Metrics) -> None:
    deliver(metrics, role_started(ROLE_IDS[0], "1001", "nominating_committee", DAYS[0]))
    assert leader_split(metrics, "SE") == {}


def test_merged_officers_count_as_one_member(metrics: Metrics) -> None:
    deliver(
        metrics,
        elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]),
        leader_obligation(ANNA, 2, DAYS[2], "met"),
    )
    deliver(metrics, elected(ROLE_IDS[1], BO, "1002", DAYS[1]))
    assert leader_split(metrics, "SE") == {"due": 2, "met": 1}

    deliver(metrics, merged(ANNA, BO), leader_obligation(ANNA, 3, DAYS[2], "cancelled"))
    assert [leader_split(metrics, unit) for unit in ("SE", "1001", "1002")] == [
        {"due": 1},
        {"due": 1},
        {},
    ]
    deliver(metrics, leader_obligation(BO, 2, DAYS[6], "met"))
    assert leader_split(metrics, "SE") == {"due": 1, "met": 1}


def test_series_shows_share_at_end_of_each_month(metrics: Metrics) -> None:
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", date(2025, 6, 1)))
    deliver(metrics, elected(ROLE_IDS[1], BO, "1001", date(2025, 8, 10)))
    deliver(metrics, leader_obligation(ANNA, 2, date(2026, 1, 20), "met"))
    with metrics.database.read_only() as session:
        tree = units.load_tree(session)
        span = date(2025, 11, 1), date(2026, 7, 31), "month"
        result = goal_series(session, tree, GOALS[GOAL], "SE", span, TODAY).points
    assert [(point.due, point.met_count, point.value) for point in result] == [
        (0, 0, None),  # November: both are still within their six months.
        (1, 0, 0),  # December: Anna's deadline has passed.
        (1, 1, 1),  # January: Anna gets an offer.
        *[(2, 1, 0.5)] * 5,  # February to June: Bo's deadline has passed too.
        (None, None, None),  # July is after TODAY.
    ]


@st.composite
def histories(draw: st.DrawFn) -> tuple[list[SampleEvent], list[SampleEvent], list[int]]:
    """Generate random events and a delivery order for them.

    Returns the events, a shuffled copy, and the positions in that copy to deliver twice.
    """
    events = draw(organisations(closing=False))
    members = sorted(OBLIGATIONS)
    for key in ROLE_IDS:
        place = draw(st.sampled_from(members)), draw(st.sampled_from(sorted(UNITS)))
        events.append(elected(key, *place, draw(st.sampled_from(DAYS))))
        if draw(st.booleans()):
            events.append(resigned(key, *place, draw(st.sampled_from(DAYS))))
    for member in members:
        for version in range(1, draw(st.integers(1, 4))):
            day = draw(st.none() | st.sampled_from(DAYS))
            name = "cancelled" if draw(st.integers(0, 4)) == 0 else "met" if day else "reopened"
            events.append(leader_obligation(member, version, day, name))
    events += [merged(ANNA, BO)] * draw(st.integers(0, 1))
    events += [merged(BO, CLAES)] * draw(st.integers(0, 1))
    order = draw(st.permutations(events))
    duplicates = draw(st.lists(st.integers(0, len(order) - 1), max_size=4))
    return events, order, duplicates


def recount(events: list[SampleEvent], day: date) -> dict[tuple[str, str], int]:
    """Return the expected numbers of elected officers and training offers on `day`."""
    into = {data["member_id"]: data["into_id"] for name, data in events if "into_id" in data}
    ends = {d["role_id"]: d["ended_on"] for name, d in events if "ended_on" in d}
    offers = {}
    for name, data in sorted((e for e in events if "version" in e[1]), key=version):
        if "obligation_id" in data:
            offers[data["member_id"]] = None if "cancelled" in name else data["offered_on"]
    offices: dict[str, list[tuple[str, str, str]]] = {}
    for _, data in events:
        if "started_on" in data:
            person = data["member_id"]
            while person in into:
                person = into[person]
            role = data["started_on"], data["role_id"], data["unit"]
            offices.setdefault(person, []).append(role)

    def units_served(person: str, on: date) -> list[str]:
        roles = sorted(offices[person])
        return [unit for start, key, unit in roles if start <= str(on) < ends.get(key, "9999")]

    own: Counter[tuple[str, str]] = Counter()
    for person in offices:
        since = day
        # A single day between two roles does not break the time in office.
        while any(units_served(person, since - timedelta(days=back)) for back in (1, 2)):
            since -= timedelta(days=1)
        is_offered = (offers.get(person) or "9999") <= str(day)
        served = units_served(person, day)
        if served and (is_offered or clock.add_months(since, 6) < day):
            own[served[0], "leader_education.due"] += 1
            own[served[0], "leader_education.met"] += is_offered
    return expected_totals(events, own, day)


def version(event: SampleEvent) -> int:
    number: int = event[1]["version"]
    return number


@max_examples(30)
@given(histories(), st.integers(1, 7))
def test_percentages_are_correct_despite_shuffled_and_duplicate_events(
    history: tuple[list[SampleEvent], list[SampleEvent], list[int]], batch: int
) -> None:
    events, order, duplicates = history
    with TemporaryDirectory() as folder:
        metrics = create_empty_metrics(folder)
        deliver_in_batches(metrics, order, duplicates, batch)
        deadlines = [clock.add_months(day, 6) for day in DAYS]
        for day in (*DAYS, *deadlines, date(2026, 12, 31)):
            assert nonzero_counters(metrics, ("leader_education.",), day) == recount(events, day)
        metrics.database.close()


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_officer_counts_as_elected_only_during_a_term(
    metrics: Metrics, order: tuple[int, ...]
) -> None:
    name, start = role_started(ROLE_IDS[0], "1001", "union_leader", DAYS[0])
    start |= {"elected": True, "member_id": str(ANNA)}
    role = {key: value for key, value in start.items() if key != "started_on"}
    # The term expires on DAYS[3] and is renewed on DAYS[8]. Anna keeps the role meanwhile.
    days = [str(DAYS[3]), str(DAYS[8])]
    events = [(name, start)]
    events += [("role_term_changed", {**role, "term_changes": days[:n]}) for n in (1, 2)]

    def history() -> list[tuple[int, int]]:
        """Return (elected members, filled roles) on either side of the expiry and the renewal."""
        edges = (DAYS[3] - timedelta(days=1), DAYS[3], DAYS[8] - timedelta(days=1), DAYS[8])
        scoreboards = [scoreboard(metrics, "SE", day.year, day) for day in edges]
        return [
            (goals[GOAL].split.get("due", 0), int(goals["union_leaders"].value or 0))
            for goals in scoreboards
        ]

    deliver(metrics, leader_obligation(ANNA, 1, DAYS[0], "met"))
    deliver(metrics, *(events[index] for index in order))
    assert history() == [(1, 1), (0, 1), (0, 1), (1, 1)]
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(uuid4())

    assert rebuilds.status().state == "done"
    assert history() == [(1, 1), (0, 1), (0, 1), (1, 1)]


def test_rebuild_reproduces_leader_education_shares(metrics: Metrics) -> None:
    deliver(
        metrics,
        resigned(ROLE_IDS[0], BO, "1001", DAYS[9]),
        elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]),
    )
    deliver(metrics, elected(ROLE_IDS[1], ANNA, "north", DAYS[1]), merged(ANNA, BO))
    deliver(metrics, leader_obligation(BO, 1, None), leader_obligation(BO, 2, DAYS[5], "met"))
    while_in_office = nonzero_counters(metrics, ("",), DAYS[8])
    after_resigning = nonzero_counters(metrics, ("",), DAYS[9])
    rebuilds = Rebuilds(metrics.database, metrics.plan, lambda work: work())
    rebuilds.begin(uuid4())

    assert rebuilds.status().state == "done"
    assert rebuilds.status().error is None
    assert nonzero_counters(metrics, ("",), DAYS[8]) == while_in_office
    assert nonzero_counters(metrics, ("",), DAYS[9]) == after_resigning
    assert leader_split(metrics, "SE") == leader_split(metrics, "north") == {"due": 1, "met": 1}


def test_members_merged_into_each_other_count_as_one(metrics: Metrics) -> None:
    deliver(metrics, merged(ANNA, BO), merged(BO, ANNA), merged(CLAES, CLAES))
    # Anna and Bo count as one member, and Claes as the other.
    for key, member in zip(ROLE_IDS, (ANNA, BO, CLAES), strict=False):
        deliver(metrics, elected(key, member, "1001", DAYS[0]))
    assert leader_split(metrics, "SE") == {"due": 2}


def test_officer_is_counted_once_despite_concurrent_roles(
    databases: PostgresServer,
) -> None:
    with on_postgresql(databases) as metrics:
        first, second = (
            handler_call(metrics, elected(key, ANNA, "1001", DAYS[0])) for key in ROLE_IDS[:2]
        )
        run_overlapping(metrics.database, first, second).result()
        assert leader_split(metrics, "SE") == {"due": 1}
        offer = handler_call(metrics, leader_obligation(ANNA, 2, DAYS[1], "met"))
        end = handler_call(metrics, resigned(ROLE_IDS[0], ANNA, "1001", DAYS[2]))
        run_overlapping(metrics.database, offer, end).result()
        assert leader_split(metrics, "SE") == {"due": 1, "met": 1}


def test_goal_is_met_once_officer_is_offered_training(system: System) -> None:
    unit = unused_branch()
    year = clock.today().year
    day = str(clock.today() - timedelta(days=1))
    person = people.fake_person() | {"unit": unit, "joined_on": "2025-01-01", "source": "digital"}
    member = system.call("POST", "membership", "/members", person).json()["id"]
    role = {"role": "elected_office", "title": "Ordförande", "sphere": "party"}
    request = {"member_id": member, "unit": unit, "started_on": day, **role}
    response = system.call("POST", "membership", "/roles", request)
    assert response.status_code == 201, response.text
    system.settle()
    assert fetch_goal(system, GOAL, unit, year)["value"] is None

    session_id = plan_session(system, unit, "leader_education")
    offer = {"member_id": member, "session_id": session_id, "offered_on": day}
    response = system.call("POST", "training", "/offers", {"offers": [offer]})
    assert response.status_code == 200, response.text
    system.settle()
    result = fetch_goal(system, GOAL, unit, year)
    assert result["value"] == 1
    assert result["target"] == 1
    assert result["status"] == "met"


def test_imported_veteran_is_not_counted(metrics: Metrics) -> None:
    name, data = elected(ROLE_IDS[0], ANNA, "1001", DAYS[0])
    deliver(metrics, (name, {**data, "veteran": True}))
    assert scoreboard(metrics, "SE")[GOAL].value is None

    deliver(metrics, resigned(ROLE_IDS[0], ANNA, "1001", DAYS[1]))
    assert leader_split(metrics, "SE") == {}
