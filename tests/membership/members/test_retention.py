"""Tests for counting members who leave within a year, grouped by when they joined."""

from collections import defaultdict
from datetime import date
from itertools import zip_longest
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from infra import clock
from infra.database import Database
from infra.database.queries import get_row
from infra.organisation.units import load_tree
from services.membership.lifecycle.use_cases import rejoin_member, transfer_member
from services.membership.members.models import Member, PastMembership
from services.membership.members.retention import retention_by_year
from services.membership.members.schemas import RejoinRequest, TransferRequest, YearResponse
from services.membership.personal_data.vault import Vault
from services.membership.units.organisation_file import reference_units
from services.membership.units.use_cases import load_edition, lock_tree
from tests.databases import new_database
from tests.example_counts import tried
from tests.membership.factories.members import (
    Row,
    create_member,
    join_request,
    leave,
    small_edition,
)
from tests.servers import PostgresServer

TODAY = date(2026, 11, 23)


@pytest.fixture(autouse=True)
def _today(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "today", lambda: TODAY)


def cohorts(database: Database, unit: str = "SE") -> list[YearResponse]:
    """Return the unit's retention figures by year."""
    with database.read_only() as session:
        return retention_by_year(session, load_tree(session), unit)


def year(found: list[YearResponse], wanted: int) -> tuple[int, int, float | None, bool]:
    """Return the retention figures for the members who joined in the given year.

    The tuple is (number who joined, number who left, share who left, whether the figures are
    final).
    """
    (one,) = (each for each in found if each.year == wanted)
    return one.joined, one.left, one.share, one.complete


@pytest.mark.parametrize(
    ("joined_on", "left_on", "left"),
    [
        (date(2024, 5, 6), date(2024, 5, 6), 1),
        (date(2024, 5, 6), date(2025, 5, 5), 1),
        (date(2024, 5, 6), date(2025, 5, 6), 0),
        (date(2024, 2, 29), date(2025, 2, 28), 1),
        (date(2024, 2, 29), date(2025, 3, 1), 0),
        (date(2023, 2, 28), date(2024, 2, 28), 0),
        (date(2024, 12, 31), date(2025, 12, 30), 1),
        (date(2024, 1, 1), date(2026, 1, 1), 0),
    ],
)
def test_only_departures_within_first_year_are_counted(
    database: Database, vault: Vault, joined_on: date, left_on: date, left: int
) -> None:
    leave(database, create_member(database, vault, joined_on=joined_on).id, left_on, "unpaid")

    assert year(cohorts(database), joined_on.year) == (1, left, float(left), True)


def test_dropout_share_is_leavers_divided_by_new_members(database: Database, vault: Vault) -> None:
    for day in (date(2024, 1, 1), date(2024, 6, 1), date(2024, 12, 31)):
        create_member(database, vault, joined_on=day)
    leave(
        database,
        create_member(database, vault, joined_on=date(2024, 3, 1)).id,
        date(2024, 9, 1),
        "unpaid",
    )

    assert year(cohorts(database), 2024) == (4, 1, 0.25, True)


def test_year_without_new_members_is_listed_with_null_share(
    database: Database, vault: Vault
) -> None:
    create_member(database, vault, joined_on=date(2022, 5, 1))
    create_member(database, vault, joined_on=date(2024, 5, 1))

    result = cohorts(database)

    assert [each.year for each in result] == [2026, 2025, 2024, 2023, 2022]
    assert year(result, 2023) == (0, 0, None, True)


def test_unit_without_new_members_has_no_cohorts(database: Database) -> None:
    assert cohorts(database) == []


def test_cohort_is_complete_twelve_months_after_year_end(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    create_member(database, vault, joined_on=date(2024, 12, 31))

    def complete(today: date) -> bool:
        monkeypatch.setattr(clock, "today", lambda: today)
        return year(cohorts(database), 2024)[3]

    assert [complete(date(2025, 12, 31)), complete(date(2026, 1, 1))] == [False, True]


def test_quarters_add_up_to_their_year(database: Database, vault: Vault) -> None:
    for month in (1, 3, 4, 12):
        leave(
            database,
            create_member(database, vault, joined_on=date(2025, month, 15)).id,
            date(2026, 2, 1),
            "unpaid",
        )
    create_member(database, vault, joined_on=date(2026, 10, 1))

    last, before = cohorts(database)

    assert [each.quarter for each in last.quarters] == [1, 2, 3, 4]
    assert [each.joined for each in before.quarters] == [2, 1, 0, 1]
    assert [each.left for each in before.quarters] == [1, 1, 0, 1]
    assert [each.share for each in before.quarters] == [0.5, 1.0, None, 1.0]
    assert [each.complete for each in before.quarters] == [True, True, True, False]
    assert (before.joined, before.left, before.complete) == (4, 3, False)


def test_future_quarters_are_omitted(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    create_member(database, vault, joined_on=date(2026, 1, 1))
    monkeypatch.setattr(clock, "today", lambda: date(2026, 6, 30))

    (only,) = cohorts(database)

    assert [each.quarter for each in only.quarters] == [1, 2]


def test_transferred_member_is_counted_in_original_unit(database: Database, vault: Vault) -> None:
    member = create_member(database, vault, joined_on=date(2024, 5, 6))
    with database.transaction() as session:
        moving = TransferRequest(unit="0184", on=date(2024, 8, 1))
        transfer_member(session, lock_tree(session), member.id, moving)
    leave(database, member.id, date(2024, 9, 1), "unpaid")

    assert year(cohorts(database, "1280"), 2024) == (1, 1, 1.0, True)
    assert year(cohorts(database, "skane"), 2024) == (1, 1, 1.0, True)
    assert cohorts(database, "0184") == []


def test_rejoin_is_counted_as_separate_membership(database: Database, vault: Vault) -> None:
    member = create_member(database, vault, joined_on=date(2023, 5, 6))
    leave(database, member.id, date(2023, 9, 1), "unpaid")
    with database.transaction() as session:
        again = RejoinRequest(unit="0184", joined_on=date(2024, 1, 1), source="digital")
        rejoin_member(session, lock_tree(session), member.id, again)
    leave(database, member.id, date(2025, 9, 1), "unpaid")

    assert year(cohorts(database), 2023) == (1, 1, 1.0, True)
    assert year(cohorts(database), 2024) == (1, 0, 0.0, True)
    assert year(cohorts(database, "1280"), 2023) == (1, 1, 1.0, True)
    assert [each.joined for each in cohorts(database, "0184")] == [0, 0, 1]


def test_merged_duplicate_is_not_counted_as_new_member(database: Database, vault: Vault) -> None:
    kept, mistake = (create_member(database, vault, joined_on=date(2024, 5, 6)) for _ in range(2))
    with database.transaction() as session:
        get_row(session, Member, mistake.id).status = "merged"
        get_row(session, Member, kept.id).status = "erased"

    assert year(cohorts(database), 2024) == (1, 0, 0.0, True)


def test_postgresql_and_sqlite_give_same_counts(
    databases: PostgresServer, database: Database, vault: Vault
) -> None:
    databases.create_databases(["membership_retention"])
    url = databases.url("membership_retention").replace("postgresql://", "postgresql+psycopg2://")
    other = new_database(url, "membership")
    with other.transaction() as session:
        load_edition(session, reference_units(), national=True)
    for where in (database, other):
        for month in range(1, 13):
            member = create_member(where, vault, joined_on=date(2024, month, 28))
            leave(where, member.id, date(2025, 7, 28), "unpaid")
        with where.transaction() as session:
            again = RejoinRequest(unit="1280", joined_on=date(2025, 8, 1), source="digital")
            rejoin_member(session, lock_tree(session), member.id, again)

    result = [cohorts(where, unit) for unit in ("SE", "skane") for where in (database, other)]

    other.close()
    assert result[0] == result[1] == result[2] == result[3]
    assert year(result[0], 2024) == (12, 5, 5 / 12, True)


Lives = list[tuple[str, list[tuple[date, date | None]]]]


@st.composite
def lives(draw: st.DrawFn) -> Lives:
    """Generate random members, each as a unit and a list of membership periods.

    A period is (join date, leave date). The leave date is None for an ongoing membership.
    """
    days = st.dates(date(2022, 12, 1), TODAY)
    result: Lives = []
    for _ in range(draw(st.integers(1, 12))):
        unit = draw(st.sampled_from(("0001", "0002", "0003", "0001-by")))
        ends = sorted(draw(st.lists(days, min_size=1, max_size=6, unique=True)))
        result.append((unit, list(zip_longest(ends[::2], ends[1::2]))))
    return result


@tried(40)
@given(lives())
def test_cohorts_match_naive_recount(lived: Lives) -> None:
    joined: dict[int, int] = defaultdict(int)
    left: dict[int, int] = defaultdict(int)
    rows: list[Member | PastMembership] = []
    for unit, memberships in lived:
        member = Member(**_columns(unit, *memberships[-1]))
        rows.append(member)
        rows += [_past(member, n, *days) for n, days in enumerate(memberships[:-1], start=1)]
        for start, end in memberships:
            if unit != "0003":
                joined[start.year] += 1
                left[start.year] += end is not None and end < _a_year_after(start)
    with TemporaryDirectory() as folder:
        database = _filled(Path(folder), rows)
        result = cohorts(database, "norr")
        database.close()

    assert {each.year: each.joined for each in result if each.joined} == joined
    assert {each.year: each.left for each in result if each.joined} == left


def _filled(folder: Path, rows: list[Any]) -> Database:
    database = new_database(f"sqlite:///{folder}/membership.db", "membership")
    with database.transaction() as session:
        load_edition(session, small_edition(), national=False)
        session.add_all(row for row in rows if isinstance(row, Member))
        session.flush()
        session.add_all(row for row in rows if isinstance(row, PastMembership))
    return database


def _columns(unit: str, joined_on: date, left_on: date | None) -> Row:
    request = join_request(unit=unit, joined_on=joined_on)
    kept = ("id", "unit", "joined_on", "source", "interests", "competences")
    status = "member" if left_on is None else "left"
    more = {"joined_unit": unit, "left_on": left_on, "status": status, "personal": b""}
    return {**{name: getattr(request, name) for name in kept}, **more}


def _past(member: Member, number: int, joined_on: date, left_on: date | None) -> PastMembership:
    return PastMembership(
        member_id=member.id,
        number=number,
        unit=member.joined_unit,
        source="digital",
        joined_on=joined_on,
        left_unit=member.unit,
        left_on=left_on,
        reason="unpaid",
    )


def _a_year_after(day: date) -> date:
    if (day.month, day.day) == (2, 29):
        return date(day.year + 1, 3, 1)
    return day.replace(year=day.year + 1)
