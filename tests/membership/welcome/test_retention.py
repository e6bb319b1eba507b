"""Tests the retention curves."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra import clock
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.errors import Invalid
from services.membership.member_details.member import Member, PastMembership
from services.membership.welcome.retention import Grouping, LifeTable, describe_retention

JOINED, EARLY, LATE = date(2025, 10, 15), date(2025, 11, 1), date(2026, 6, 1)
"""Those who joined have been followed for twelve whole months."""

Curves = dict[str, dict[int, int]]


@pytest.fixture(autouse=True)
def _today(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "today", lambda: date(2026, 11, 23))


def add(
    database: Database, count: int, left_on: date | None = None, unit: str = "1280", **changes: Any
) -> list[UUID]:
    values: dict[str, Any] = {"unit": unit, "joined_unit": unit, "joined_on": JOINED}
    values |= {"source": "digital", "interests": [], "competences": [], "personal": b""}
    values |= {"status": "left" if left_on else "member", "left_on": left_on}
    values |= {"departure_reason": left_on and "unpaid", **changes}
    ids = [uuid4() for _ in range(count)]
    with database.transaction() as session:
        session.add_all(Member(id=each, **values) for each in ids)
    return ids


def curves(database: Database, unit: str = "SE", by: Grouping = "unit") -> Curves:
    with database.read_only() as session:
        response = describe_retention(session, load_tree(session), unit, by)
    return {
        "all" if curve.by == "all" else curve.name: {p.months: p.percent for p in curve.points}
        for curve in response.curves
    }


def test_estimate_matches_lifelines_on_gehans_table() -> None:
    """The 6-MP group of `gehan.dat`, by `KaplanMeierFitter` of lifelines 0.30."""
    table = LifeTable()
    for week in (6, 6, 6, 7, 10, 13, 16, 22, 23):
        table.add(0, week, has_left=True)
    for week in (6, 9, 10, 11, 17, 19, 20, 25, 32, 32, 34, 35):
        table.add(0, week, has_left=False)
    expected = {5: 1, 6: 0.857143, 7: 0.806723, 10: 0.752941, 13: 0.690196, 16: 0.627451}
    expected |= {22: 0.537815, 23: 0.448179, 35: 0.448179}
    shares = table.estimate(min_at_risk=1)
    assert {week: shares[week] for week in expected} == pytest.approx(expected, abs=1e-6)


def test_delayed_entry_matches_lifelines(any_database: Database) -> None:
    """`KaplanMeierFitter().fit(entry=…)` of lifelines 0.30 gives 0.8, 0.711111 and 0.577778."""
    add(any_database, 32)
    add(any_database, 8, EARLY)
    # These enter after their third month, and are followed until their twelfth.
    imported = {"imported_on": date(2026, 1, 10), "source": "import"}
    add(any_database, 20, **imported)
    add(any_database, 8, date(2026, 3, 1), **imported)
    add(any_database, 12, LATE, **imported)
    # The file also had former members.
    add(any_database, 9, EARLY, **imported)

    expected = {3: 80, 6: 71, 12: 58}
    assert curves(any_database)["all"] == curves(any_database, "1280")["all"] == expected
    assert curves(any_database, by="year")["2025"] == expected


def test_imported_members_extend_curve_of_new_installation(database: Database) -> None:
    imported = {"imported_on": date(2026, 7, 15), "source": "import"}
    add(database, 20, joined_on=date(2026, 7, 16))
    add(database, 20, joined_on=date(2026, 4, 15), **imported)
    add(database, 5, date(2026, 9, 1), joined_on=date(2026, 4, 15), **imported)

    assert curves(database, by="source") == {"all": {3: 100, 6: 80}, "digital": {3: 100}}


def test_joiners_in_monthly_files_start_a_curve(database: Database) -> None:
    imported = {"imported_on": EARLY, "source": "import"}
    add(database, 20, **imported)
    add(database, 5, LATE, **imported)

    assert curves(database)["all"] == {3: 100, 6: 100, 12: 80}


@pytest.mark.parametrize(
    ("changes", "percent"),
    [
        ({"left_on": JOINED}, 60),
        ({"left_on": date(2026, 1, 15)}, 60),
        ({"left_on": date(2026, 1, 16)}, 80),
        ({"left_on": EARLY, "departure_reason": "exclusion"}, 60),
        ({"left_on": EARLY, "status": "erased"}, 60),
        ({"left_on": EARLY, "departure_reason": "death"}, 80),
        ({"left_on": EARLY, "status": "merged"}, 75),
        ({"left_on": EARLY, "joined_precision": "month"}, 75),
        ({"left_on": EARLY, "source": "import"}, 75),
        ({"left_on": EARLY, "source": "import", "previous_left_on": date(2024, 1, 1)}, 60),
        ({"left_on": EARLY, "source": "import", "imported_on": date(2025, 1, 1)}, 60),
        ({"status": "erased"}, 75),
        ({"unit": "0184", "joined_unit": "1280", "moved_on": EARLY}, 80),
    ],
)
def test_membership_leaves_stays_or_is_left_out(
    database: Database, changes: dict[str, Any], percent: int
) -> None:
    add(database, 30)
    add(database, 10, EARLY)
    add(database, 10, **changes)

    assert curves(database, "1280")["all"][3] == percent


def test_the_dead_are_no_longer_followed(database: Database) -> None:
    add(database, 20)
    add(database, 20, EARLY, departure_reason="death")
    add(database, 5, LATE)

    assert curves(database)["all"] == {3: 100, 6: 100, 12: 80}


def test_rejoin_counts_a_departure_and_a_new_membership(database: Database) -> None:
    add(database, 20)
    past = {"number": 1, "unit": "1280", "left_unit": "1280", "source": "digital"}
    rejoined = add(database, 10, joined_on=LATE, previous_left_on=EARLY)
    with database.transaction() as session:
        for each in rejoined:
            days = {"joined_on": JOINED, "left_on": EARLY}
            session.add(PastMembership(member_id=each, reason="unpaid", **past, **days))

    assert curves(database)["all"] == {3: 75, 6: 75, 12: 75}


def test_each_year_of_joining_has_its_own_curve(database: Database) -> None:
    add(database, 20)
    add(database, 20, joined_on=LATE)
    add(database, 5, date(2026, 7, 1), joined_on=LATE)

    by_year = curves(database, by="year")
    assert (by_year["2025"][3], by_year["2026"]) == (100, {3: 80})


def test_this_months_departure_moves_no_curve(database: Database) -> None:
    add(database, 20)
    add(database, 5, LATE)
    add(database, 5, date(2026, 11, 2))

    assert curves(database)["all"] == {3: 100, 6: 100, 12: 83}


def test_thin_groups_and_tails_are_left_out(database: Database) -> None:
    assert curves(database) == {}
    add(database, 19)
    assert curves(database) == {}
    add(database, 1, joined_on=date(2026, 7, 1))
    assert curves(database)["all"] == {3: 100}


def test_point_waits_for_five_departures(database: Database) -> None:
    add(database, 45)
    add(database, 4, EARLY)
    add(database, 1, LATE)

    assert curves(database)["all"] == {12: 90}


def test_comparing_requests_reveals_no_single_departure(database: Database) -> None:
    add(database, 40, unit="0184")
    add(database, 30)
    add(database, 10, EARLY, unit="0184")
    add(database, 10, EARLY)
    assert set(curves(database)) == {"all", "Skåne", "Stockholms län"}
    assert set(curves(database, "skane")) == {"all", "Malmö"}

    add(database, 1, EARLY, unit="2409", source="union")

    assert set(curves(database)) == {"all", "Stockholms län"}
    assert set(curves(database, by="source")) == {"all"}
    assert curves(database, "skane") == curves(database, "1280") == {}
    with pytest.raises(Invalid):
        curves(database, "skane", "source")


def test_same_group_hides_a_small_one_throughout(database: Database) -> None:
    for source in ("activity", "recruiter"):
        add(database, 25, source=source)
        add(database, 5, EARLY, source=source)
    add(database, 1, source="union")

    assert set(curves(database, by="source")) == {"all", "activity"}


def test_two_points_reveal_no_departure_of_hidden_groups(database: Database) -> None:
    for source, early in (("activity", 10), ("recruiter", 3), ("union", 3)):
        add(database, 30, source=source)
        add(database, early, EARLY, source=source)
    add(database, 10, LATE, source="activity")
    add(database, 1, LATE, source="union")

    by_source = curves(database, by="source")
    assert {name: list(points) for name, points in by_source.items()} == {
        "all": [3, 6, 12],
        "activity": [3, 6],
    }
