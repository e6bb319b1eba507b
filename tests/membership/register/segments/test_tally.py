"""Tests the daily count of members per segment, including small-cell suppression."""

from collections import Counter
from contextlib import AbstractContextManager
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID

import pytest

from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.security import context
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.moves import TransferRequest, transfer_member
from services.membership.register.new_memberships import join_all
from services.membership.register.segments import published_numbers
from services.membership.register.segments.counting import Tally, holders_of_offices, next_members
from services.membership.register.segments.published_numbers import Cell
from services.membership.register.segments.runs import begin_run, finish_run
from tests.membership.concurrency import locked
from tests.membership.factories.members import clear_published, join_request, published_events

pytestmark = pytest.mark.slow

TODAY = date(2025, 6, 1)
NOW = datetime(2025, 6, 1, 1, tzinfo=UTC)
YOUNG = {"birth_date": date(1995, 6, 2)}
OLD = {"birth_date": date(1995, 6, 1)}
ACTIVE = UnionRequest(organisation="Kommunal", official=False, consent_at=NOW)
OFFICIAL = replace(ACTIVE, official=True)
THIS_YEAR = {"joined_on": date(2025, 1, 1)}


BRANCHES = ("1280", "1281", "1282", "1283", "1284")
"""Branches of one district."""


def create_alike(database: Database, vault: Vault, times: int, **changes: Any) -> list[Any]:
    """Create identical members in each test branch. `times` is the number per branch.

    Pass `unit=` to create them in that unit only.
    """
    units = [changes.pop("unit")] if "unit" in changes else BRANCHES
    with database.transaction() as session:
        requests = [
            join_request(**{**OLD, "unit": unit, **changes}) for unit in units for _ in range(times)
        ]
        outcomes = join_all(session, lock_tree(session), requests, vault)
    assert all(outcome.created for outcome in outcomes)
    return [outcome.value for outcome in outcomes]


def tallied(database: Database, vault: Vault, today: date = TODAY, limit: int = 7) -> Tally:
    """Return a Tally of all members. `limit` is the page size for members."""
    with database.read_only() as session:
        tally = Tally(today, 30, holders_of_offices(session))
        after = UUID(int=0)
        while result := next_members(session, after, limit):
            tally.count(result, vault)
            after = result[-1].id
    return tally


def working_for(unit: str) -> AbstractContextManager[None]:
    """Run the enclosed code as a caller with a token for `unit`."""
    return context.use_context(context.current().of("an office", unit))


def begin(database: Database, today: date = TODAY, now: datetime = NOW) -> int | None:
    """Start a segment count run."""
    with database.transaction() as session:
        return begin_run(session, today, now)


def complete(database: Database, vault: Vault, run: int | None, today: date = TODAY) -> bool:
    """Complete a run that has been started."""
    assert run is not None
    with database.transaction() as session:
        tree = load_tree(session)
        tally = tallied(database, vault, today)
        return finish_run(session, run, today, tally.numbers(tree))


def count(database: Database, vault: Vault, today: date = TODAY) -> None:
    """Run the full segment count for one day."""
    now = datetime(today.year, today.month, today.day, 1, tzinfo=UTC)
    assert complete(database, vault, begin(database, today, now), today)


def published_counts(database: Database) -> dict[tuple[str, str], int]:
    """Return the counts from `segment_counted` events, keyed by unit and segment."""
    return {
        (data["unit"], data["segment"]): data["count"]
        for name, data in published_events(database)
        if name == "segment_counted"
    }


def test_every_segment_is_counted_for_the_party(database: Database, vault: Vault) -> None:
    create_alike(database, vault, 2, **YOUNG)
    create_alike(database, vault, 2, **OLD)
    create_alike(database, vault, 3, union=ACTIVE)
    create_alike(database, vault, 4, union=OFFICIAL)

    count(database, vault)

    # A small district is not published separately, and only contributes to the party's counts.
    assert published_counts(database) == {
        ("SE", "young"): 10,
        ("SE", "union_active"): 35,
        ("SE", "union_official"): 20,
        ("SE", "union_unknown"): 20,
    }


def test_unknown_age_is_counted_apart_and_hides_nobody(database: Database, vault: Vault) -> None:
    """Those born in 1995 turn thirty in this year, so the year alone does not tell."""
    create_alike(database, vault, 2, birth_date="1996", **THIS_YEAR)
    create_alike(database, vault, 2, birth_date="1995", **THIS_YEAR)
    unknown = create_alike(database, vault, 2, birth_date=None, **THIS_YEAR)
    count(database, vault)
    # Everybody with a known age is young, so that count would tell of each of them.
    assert published_counts(database) == {
        ("SE", "age_unknown"): 20,
        ("SE", "age_unknown_recruited"): 20,
    }

    with database.transaction() as session:
        for member in unknown:
            personal = {**vault.decrypt(member.personal), "birth_date": "1995-05"}
            get_row(session, Member, member.id).personal = vault.encrypt(personal)
    count(database, vault, TODAY + timedelta(days=1))

    counts = published_counts(database)
    assert counts["SE", "young_recruited"] == 10
    assert counts["SE", "age_unknown_recruited"] == 10


def test_recruits_are_counted_in_every_segment(database: Database, vault: Vault) -> None:
    create_alike(database, vault, 2, **YOUNG, **THIS_YEAR)
    create_alike(database, vault, 2, **OLD, **THIS_YEAR)
    create_alike(database, vault, 3, union=ACTIVE, **THIS_YEAR)
    create_alike(database, vault, 4, union=OFFICIAL, **THIS_YEAR)

    count(database, vault)

    counts = published_counts(database)
    assert counts["SE", "young_recruited"] == 10
    assert counts["SE", "union_active_recruited"] == 35
    assert counts["SE", "union_official_recruited"] == 20


def test_results_are_broken_down_by_district_not_by_branch(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(published_numbers, "MIN_MEMBERS", 40)
    create_alike(database, vault, 10)
    create_alike(database, vault, 3, **YOUNG)
    for unit in ("0114", "0115", "0117", "0120"):
        create_alike(database, vault, 7, unit=unit)
        create_alike(database, vault, 3, unit=unit, **YOUNG)

    count(database, vault)

    assert published_counts(database) == {("SE", "young"): 27, ("skane", "young"): 15}


def test_segment_is_suppressed_if_very_small_or_nearly_universal(
    database: Database, vault: Vault
) -> None:
    create_alike(database, vault, 4, unit="1280", **YOUNG, union=ACTIVE)
    create_alike(database, vault, 5, union=ACTIVE)

    count(database, vault)

    assert published_counts(database) == {}


def test_members_registered_by_branch_token_are_counted(database: Database, vault: Vault) -> None:
    with working_for("1280"):
        create_alike(database, vault, 5, unit="1280")
        create_alike(database, vault, 5, unit="1280", union=ACTIVE)

    count(database, vault)

    assert published_counts(database).get(("SE", "union_active")) == 5


def test_former_members_are_not_counted(database: Database, vault: Vault) -> None:
    create_alike(database, vault, 5)
    young = create_alike(database, vault, 3, **YOUNG)
    with database.transaction() as session:
        for member in young[:4]:
            end_membership(
                session,
                locked(session, Member, member.id),
                DepartureRequest(left_on=TODAY, reason="unpaid"),
            )

    count(database, vault)

    assert published_counts(database).get(("SE", "young")) == 11


@pytest.mark.parametrize(
    ("number", "young"),
    [
        ("199506021234", 10),
        ("199506011234", None),
        ("199506621234", 10),
        ("199506611234", None),
        (None, None),
    ],
)
def test_personal_number_determines_age_when_birth_date_is_missing(
    database: Database, vault: Vault, number: str | None, young: int | None
) -> None:
    create_alike(database, vault, 4)
    ten = create_alike(database, vault, 2, birth_date=None)
    with database.transaction() as session:
        for joined in ten:
            personal = {**vault.decrypt(joined.personal), "personal_number": number}
            get_row(session, Member, joined.id).personal = vault.encrypt(personal)

    count(database, vault)

    assert published_counts(database).get(("SE", "young")) == young


def test_tally_is_independent_of_page_size(database: Database, vault: Vault) -> None:
    create_alike(database, vault, 3)
    create_alike(database, vault, 2, **YOUNG)
    with database.read_only() as session:
        tree = load_tree(session)
    tallies = [tallied(database, vault, limit=limit) for limit in (1, 4, 17, 100)]

    assert tallies[0].numbers(tree)[Cell("earlier", "young")]["skane"] == (10, 15)
    assert all(tally.numbers(tree) == tallies[0].numbers(tree) for tally in tallies)


def test_members_recruited_this_year_are_counted_separately(
    database: Database, vault: Vault
) -> None:
    create_alike(database, vault, 5, joined_on=date(2024, 12, 31))
    create_alike(database, vault, 2, joined_on=date(2024, 12, 31), **YOUNG)
    create_alike(database, vault, 3, **THIS_YEAR)
    create_alike(database, vault, 2, **THIS_YEAR, **YOUNG)
    with database.transaction() as session:
        clear_published(session)

    count(database, vault)

    assert published_counts(database) == {("SE", "young"): 20, ("SE", "young_recruited"): 10}
    assert published_events(database)[0][1]["on"] == "2025-06-01"


def test_rejoining_within_same_year_does_not_count_as_recruitment(
    database: Database, vault: Vault
) -> None:
    create_alike(database, vault, 5, **THIS_YEAR)
    create_alike(database, vault, 5, joined_on=date(2024, 12, 31), **OLD)
    back = create_alike(database, vault, 4, **THIS_YEAR, **YOUNG)
    with database.transaction() as session:
        for member, left_on in zip(back, [date(2025, 1, 1), date(2024, 1, 1)] * 10, strict=True):
            get_row(session, Member, member.id).previous_left_on = left_on

    count(database, vault)

    assert published_counts(database) == {("SE", "young"): 20, ("SE", "young_recruited"): 10}


def test_segments_are_counted_only_once_per_day(database: Database, vault: Vault) -> None:
    create_alike(database, vault, 4)
    create_alike(database, vault, 2, **YOUNG)
    count(database, vault)

    assert begin(database) is None
    assert begin(database, TODAY - timedelta(days=1)) is None
    assert Counter(name for name, _ in published_events(database))["segment_counted"] == 1


def test_published_count_changes_only_after_enough_members_join(
    database: Database, vault: Vault
) -> None:
    born = {"birth_date": date(2000, 1, 1)}
    create_alike(database, vault, 4)
    create_alike(database, vault, 2, **born)
    count(database, vault)
    create_alike(database, vault, 1, unit="1280", **born)

    count(database, vault, TODAY + timedelta(days=1))
    assert published_counts(database).get(("SE", "young")) == 10
    assert published_events(database)[-1][1]["on"] == "2025-06-02"
    create_alike(database, vault, 3)
    create_alike(database, vault, 2, **born)

    count(database, vault, TODAY + timedelta(days=2))
    assert published_counts(database).get(("SE", "young")) == 21


def test_members_recruited_last_year_are_still_included_in_total(
    database: Database, vault: Vault
) -> None:
    create_alike(database, vault, 3, **THIS_YEAR)
    create_alike(database, vault, 2, **THIS_YEAR, birth_date=date(2000, 1, 1))
    count(database, vault)
    assert published_counts(database) == {("SE", "young"): 10, ("SE", "young_recruited"): 10}
    with database.transaction() as session:
        clear_published(session)

    count(database, vault, date(2026, 1, 1))

    assert published_counts(database) == {("SE", "young"): 10}


def test_second_run_cannot_start_until_first_has_timed_out(
    database: Database, vault: Vault
) -> None:
    create_alike(database, vault, 4)
    create_alike(database, vault, 2, **YOUNG)

    first = begin(database)
    assert begin(database, now=NOW + timedelta(minutes=14)) is None
    second = begin(database, now=NOW + timedelta(minutes=16))
    assert complete(database, vault, first) is False
    assert published_counts(database).get(("SE", "young")) is None
    assert complete(database, vault, second) is True
    assert published_counts(database).get(("SE", "young")) == 10
    assert len(published_counts(database)) == 1


def test_run_does_not_start_without_members(database: Database) -> None:
    assert begin(database) is None


def test_published_count_is_unaffected_by_transfers_between_branches(
    database: Database, vault: Vault
) -> None:
    create_alike(database, vault, 9)
    moving = create_alike(database, vault, 24, unit="1280")
    moving += create_alike(database, vault, 24, unit="1280", union=ACTIVE)
    create_alike(database, vault, 9, union=ACTIVE)
    count(database, vault)
    assert published_counts(database).get(("SE", "union_active")) == 69

    with database.transaction() as session:
        tree = lock_tree(session)
        for number, member in enumerate(moving):
            request = TransferRequest(unit=BRANCHES[1 + number % 4], on=TODAY)
            transfer_member(session, tree, locked(session, Member, member.id), request)
    create_alike(database, vault, 1, unit="1281", union=ACTIVE)
    count(database, vault, TODAY + timedelta(days=1))
    assert published_counts(database).get(("SE", "union_active")) == 69
