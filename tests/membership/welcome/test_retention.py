"""Tests the retention curves."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import delete, insert, update

from infra import clock
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.errors import Invalid
from services.membership.member_details.member import Member, PastMembership, erase_columns
from services.membership.welcome.retention import (
    Grouping,
    LifeTable,
    RetentionResponse,
    describe_retention,
)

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


def describe(database: Database, unit: str = "SE", by: Grouping = "unit") -> RetentionResponse:
    with database.read_only() as session:
        return describe_retention(session, load_tree(session), unit, by)


def curves(database: Database, unit: str = "SE", by: Grouping = "unit") -> Curves:
    response = describe(database, unit, by)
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


def test_delayed_entry_matches_lifelines() -> None:
    """`KaplanMeierFitter().fit(entry=…)` of lifelines 0.30 gives 0.8, 0.711111 and 0.577778."""
    table = LifeTable()
    for entry, end, count in ((0, 12, 32), (0, 1, 8), (3, 12, 20), (3, 5, 8), (3, 8, 12)):
        table.add(entry, end, has_left=end < 12, count=count)

    shares = table.estimate()
    assert [shares[3], shares[6], shares[12]] == pytest.approx([0.8, 0.711111, 0.577778], abs=1e-6)


def test_imported_members_count_for_whole_years(
    any_database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    add(any_database, 32)
    add(any_database, 8, EARLY)
    # These enter after their sixth month, and are followed until their eighteenth.
    imported = {"imported_on": date(2025, 10, 10), "joined_on": date(2025, 4, 15)}
    add(any_database, 24, **imported)
    add(any_database, 8, LATE, **imported)
    # The file also had former members.
    add(any_database, 9, date(2025, 5, 1), **imported)
    assert curves(any_database)["all"] == {3: 80, 6: 80}
    assert describe(any_database).imports_count_from == date(2026, 11, 9)

    monkeypatch.setattr(clock, "today", lambda: date(2027, 9, 1))
    expected = {3: 80, 6: 80, 12: 80, 18: 60}
    assert curves(any_database)["all"] == curves(any_database, "1280")["all"] == expected
    assert curves(any_database, by="year")["2025"] == expected
    retention = describe(any_database)
    assert (retention.as_of, retention.imports_count_from) == (date(2026, 11, 9), None)


@pytest.mark.parametrize("days", [17, 32, 60, 92])
def test_joiners_in_regular_files_start_a_curve(database: Database, days: int) -> None:
    imported = {"imported_on": JOINED + timedelta(days=days), "source": "import"}
    add(database, 20, **imported)
    add(database, 5, LATE, **imported)

    assert curves(database)["all"] == {3: 100, 6: 100, 12: 80}


def test_small_party_gets_a_curve_from_a_year_of_joiners(database: Database) -> None:
    for month in range(12):
        add(database, 2, joined_on=clock.add_months(JOINED, month))

    assert curves(database)["all"] == {3: 100}


def test_lapsed_member_counts_as_leaving_before_and_after_erasure(database: Database) -> None:
    fees = {"joined_on": date(2024, 10, 15), "fee_recorded_on": EARLY}
    add(database, 28, paid_until=date(2026, 12, 31), **fees)
    lapsed = add(database, 12, paid_until=date(2024, 12, 31), **fees)
    before = describe(database)
    assert (curves(database)["all"][12], before.fees_recorded_on) == (70, EARLY)

    with database.transaction() as session:
        for each in lapsed:
            member = session.get_one(Member, each)
            member.leave(date(2024, 12, 31), "unpaid")
            member.status = "erased"
            erase_columns(member)
    assert describe(database) == before


def test_curves_stop_before_a_fee_that_may_still_be_paid(database: Database) -> None:
    add(database, 20, paid_until=date(2026, 12, 31))
    add(database, 5, paid_until=LATE)

    retention = describe(database)
    assert (retention.as_of, retention.waits_for_fees) == (date(2026, 5, 31), True)
    assert curves(database)["all"] == {3: 100, 6: 100}


def simulate_party(*, records_lapses: bool) -> list[dict[str, Any]]:
    """Let somebody join every other day. 15 % lapse each New Year, and 3 % a year leave otherwise.

    After four years, 46 to 47 % remain. Multiples of the golden ratio replace random numbers,
    because they spread evenly, so that chance adds little to the estimator's own error.
    """
    members = []
    for number in range(0, 7 * 365, 2):
        day = joined_on = date(2022, 1, 1) + timedelta(days=number)
        luck, share, has_lapsed = (number / 2 * 0.618033989) % 1, 1.0, False
        while share > luck and day.year < 2032:
            day += timedelta(days=1)
            has_lapsed = (day.month, day.day) == (12, 31)
            share *= 0.85 if has_lapsed else 0.97 ** (1 / 365)
        stays = has_lapsed and not records_lapses
        row = {"id": uuid4(), "unit": "1280", "joined_unit": "1280", "joined_on": joined_on}
        row |= {"status": "member" if stays else "left", "left_on": None if stays else day}
        row |= {"paid_until": day, "source": "digital", "personal": b""}
        members.append(row | {"interests": [], "competences": []})
    return members


@pytest.mark.slow
@pytest.mark.parametrize(("records_lapses", "first_look"), [(True, 11), (False, 23)])
def test_point_at_four_years_is_right_for_every_month_of_importing_and_looking(
    database: Database, monkeypatch: pytest.MonkeyPatch, records_lapses: bool, first_look: int
) -> None:
    points = {}
    with database.transaction() as session:
        tree = load_tree(session)
        session.execute(insert(Member), simulate_party(records_lapses=records_lapses))
        for month in range(12):
            imported_on = clock.add_months(date(2026, 10, 1), month)
            session.execute(delete(Member).where(Member.paid_until < imported_on))
            in_file = update(Member).where(Member.joined_on <= imported_on)
            session.execute(in_file.values(imported_on=imported_on))
            for later in range(first_look, first_look + 12):
                today = clock.add_months(imported_on, later).replace(day=5)
                monkeypatch.setattr(clock, "today", lambda day=today: day)
                for curve in describe_retention(session, tree, "SE", "source").curves[:1]:
                    points[month, later] = {p.months: p.percent for p in curve.points}.get(48)

    shown = {key: percent for key, percent in points.items() if percent is not None}
    assert {key: percent for key, percent in shown.items() if abs(percent - 47) > 5} == {}
    assert {month for month, _ in shown} == set(range(12))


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
