"""An officer's erasure waits until 14 days after the departure was recorded, or after a merge."""

from collections.abc import Callable
from datetime import UTC, date, datetime, time, timedelta
from uuid import UUID, uuid4

import pytest

from infra.database import Database, clock_leaps
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.expiry import erase_expired_members
from services.membership.register.erasure_wait import planned_erasure_day
from tests.membership.factories.changes import LATER, Changes
from tests.membership.factories.members import stored_member
from tests.membership.factories.officers import acting_as, as_system
from tests.membership.factories.prospects import create_prospect, stored_prospect

pytestmark = pytest.mark.slow

START = date(2025, 6, 1)
"""Months after the day on which `Changes.leave` ends a membership, so departures are backdated."""

SetDay = Callable[[int], None]


@pytest.fixture(autouse=True)
def set_day(monkeypatch: pytest.MonkeyPatch) -> SetDay:
    """Stop the clock at START, and return a function that moves it to a number of days later."""

    def set_clock(days: int) -> None:
        now = datetime.combine(START + timedelta(days=days), time(12), UTC)
        monkeypatch.setattr(clock, "now", lambda: now)

    set_clock(0)
    return set_clock


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def former_member(do: Changes, **details: object) -> UUID:
    do.leave(member_id := do.join(**details))
    return member_id


def ask(do: Changes, member_id: UUID, unit: str = "1280") -> int | None:
    """Erase as a registrar. If the erasure waits, return its day, counted from START."""
    with acting_as(uuid4(), unit, "registrar"), do.database.transaction() as session:
        member = session.get_one(Member, member_id)
        erase_member(session, do.vault, member, lambda other: unit in (other, "SE"))
        day = planned_erasure_day(session, member)
    return (day - START).days if day else None


def status_after_job(do: Changes, member_id: UUID) -> str:
    with do.database.transaction() as session:
        erase_expired_members(session, do.vault)
    return stored_member(do.database, member_id).status


def test_erasure_waits_14_days_from_the_recording_of_a_backdated_departure(
    any_database: Database, vault: Vault, set_day: SetDay
) -> None:
    do = Changes(any_database, vault)
    member_id = former_member(do)
    not_asked = former_member(do)

    set_day(13)
    assert ask(do, member_id) == 14
    assert status_after_job(do, member_id) == "left"
    set_day(14)
    assert status_after_job(do, member_id) == "erased"
    assert status_after_job(do, not_asked) == "left"


def test_officer_erases_at_once_after_14_days(do: Changes, set_day: SetDay) -> None:
    member_id = former_member(do)
    set_day(14)

    assert ask(do, member_id) is None
    assert stored_member(do.database, member_id).status == "erased"


def test_system_erases_at_once_even_while_a_request_waits(do: Changes) -> None:
    ask(do, member_id := former_member(do))

    with as_system("membership:erase"):
        do.erase(member_id)

    assert stored_member(do.database, member_id).status == "erased"


def test_leap_of_the_clock_does_not_end_the_wait(do: Changes, set_day: SetDay) -> None:
    member_id = former_member(do)
    with do.database.transaction() as session:
        clock_leaps.trust(session, clock.now())
    set_day(1000)
    ask(do, member_id)
    assert stored_member(do.database, member_id).status == "left"


@pytest.mark.parametrize("is_asked_first", [True, False])
def test_merge_into_a_former_member_restarts_the_wait(
    do: Changes, set_day: SetDay, is_asked_first: bool
) -> None:
    victim = do.join()
    former = former_member(do)
    if is_asked_first:
        ask(do, former)
    set_day(14)
    do.merge(victim, former)
    if not is_asked_first:
        assert ask(do, former) == 28

    set_day(27)
    assert status_after_job(do, former) == "left"
    set_day(28)
    assert status_after_job(do, former) == "erased"


@pytest.mark.parametrize("undo", ["void_departure", "rejoin", "void_merge"])
def test_undoing_cancels_the_request_for_good(do: Changes, set_day: SetDay, undo: str) -> None:
    duplicate = do.join()
    member_id = former_member(do)
    do.merge(duplicate, member_id)
    ask(do, member_id)

    getattr(do, undo)(duplicate if undo == "void_merge" else member_id)
    if undo != "void_merge":
        do.apply_row(member_id, left_on=str(START), reason="own_request")

    set_day(40)
    assert status_after_job(do, member_id) == "left"


def test_corrected_departure_keeps_the_request(do: Changes, set_day: SetDay) -> None:
    ask(do, member_id := former_member(do))
    do.correct(member_id, left_on=LATER)

    set_day(14)
    assert status_after_job(do, member_id) == "erased"


def test_request_follows_a_merge_only_into_a_former_member(do: Changes, set_day: SetDay) -> None:
    former = former_member(do)
    current = do.join()
    for target in (former, current):
        ask(do, duplicate := former_member(do))
        do.merge(duplicate, target)
    do.leave(current)

    set_day(14)
    assert [status_after_job(do, member_id) for member_id in (former, current)] == [
        "erased",
        "left",
    ]


@pytest.mark.parametrize(
    ("units", "is_erased"),
    [(["1280"], [True, False]), (["1280", "SE"], [True, True]), (["SE", "1280"], [True, True])],
)
def test_job_finds_the_copies_that_the_highest_officer_would_find(
    do: Changes, set_day: SetDay, units: list[str], is_erased: list[bool]
) -> None:
    vera = {"name": "Vera Lind", "email": "vera@example.se"}
    member_id = former_member(do, **vera)
    prospects = [
        create_prospect(do.database, do.vault, unit=unit, **vera).id for unit in ("1280", "0180")
    ]
    for unit in units:
        ask(do, member_id, unit)

    set_day(14)
    assert status_after_job(do, member_id) == "erased"
    assert [
        not stored_prospect(do.database, prospect_id).personal for prospect_id in prospects
    ] == is_erased
