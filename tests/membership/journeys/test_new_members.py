"""The welcome officer's list: who is new, the nearest deadline first."""

from dataclasses import asdict, replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest

from infra import clock
from infra.database import Database
from infra.organisation.units import load_tree
from services.membership.journeys.new_members import (
    list_free_mentors,
    list_new_members,
    units_without_welcome_officer,
)
from services.membership.journeys.schemas import WelcomeQuery
from services.membership.mentorships.use_cases import end_mentorship
from services.membership.personal_data.vault import Vault
from tests.membership.assignments.sample_assignments import (
    assigning,
    begin,
    leave,
    member,
    mentor,
    mentoring,
    start,
)
from tests.membership.journeys.sample_events import follow, met, opened
from tests.membership.sample_members import Row
from tests.typed_requests import request_of

TODAY = clock.today()


def ahead(days: int) -> date:
    """The day so many days from now."""
    return TODAY + timedelta(days=days)


def new(database: Database, vault: Vault, ago: int = 10, **changes: Any) -> UUID:
    """Who joined so many days ago."""
    return member(database, vault, **{"joined_on": ahead(-ago), **changes})


def listed(database: Database, unit: str = "SE") -> list[Row]:
    """The list, read in pages of two."""
    asked = request_of(WelcomeQuery, {"unit": unit, "limit": 2})
    found: list[Row] = []
    with database.read_only() as session:
        while True:
            page = list_new_members(session, load_tree(session), asked)
            found += map(asdict, page.items)
            if page.next is None:
                return found
            asked = replace(asked, cursor=page.next)


def test_new_members_come_in_the_order_of_the_nearest_deadline(
    database: Database, vault: Vault
) -> None:
    late, soon, done, unheard, later = (new(database, vault) for _ in range(5))
    follow(
        database,
        opened(later, due_on=ahead(9)),
        opened(late, due_on=ahead(-3)),
        opened(late, "member_education", due_on=ahead(90)),
        opened(soon, "member_education", due_on=ahead(2)),
        met(opened(done), TODAY),
    )

    found = listed(database)

    assert [row["member_id"] for row in found[:3]] == [late, soon, later]
    assert {row["member_id"] for row in found[3:]} == {done, unheard}
    assert [row["due_on"] for row in found] == [ahead(-3), ahead(2), ahead(9), None, None]
    assert found[0]["education"]["due_on"] == ahead(90)


def test_who_joined_long_ago_is_new_while_something_is_owed(
    database: Database, vault: Vault
) -> None:
    owed, done = new(database, vault, 300), new(database, vault, 300)
    introduction = opened(done)
    follow(database, opened(owed), introduction, met(introduction, TODAY))

    assert [row["member_id"] for row in listed(database)] == [owed]


@pytest.mark.parametrize("source", ["import", "digital"])
def test_joining_day_decides_who_is_new(database: Database, vault: Vault, source: str) -> None:
    recent, veteran = (new(database, vault, days, source=source) for days in (10, 400))
    follow(database, opened(veteran, "member_education", due_on=ahead(90)))

    assert [row["member_id"] for row in listed(database)] == [recent]


def test_former_members_and_other_units_are_not_listed(database: Database, vault: Vault) -> None:
    here, gone = new(database, vault), new(database, vault)
    new(database, vault, unit="0114")
    leave(database, gone, TODAY)

    assert [row["member_id"] for row in listed(database, "skane")] == [here]
    assert listed(database, "1281") == []


def test_units_without_a_welcome_officer_are_shown(database: Database, vault: Vault) -> None:
    with database.read_only() as session:
        before = units_without_welcome_officer(session, load_tree(session), "1280")
    start(database, assigning(member(database, vault), role="welcome_officer"))
    with database.read_only() as session:
        after = units_without_welcome_officer(session, load_tree(session), "1280")

    assert [row.unit for row in before] == ["1280"]
    assert after == []


def free(database: Database, unit: str) -> set[UUID]:
    """The mentors who have nobody."""
    with database.read_only() as session:
        return set(list_free_mentors(session, load_tree(session), unit))


def test_mentors_of_the_unit_and_below_who_have_nobody_are_free(
    database: Database, vault: Vault
) -> None:
    busy, idle = mentor(database, vault), mentor(database, vault)
    above = mentor(database, vault, unit="skane")
    mentorship, _ = begin(database, mentoring(busy, member(database, vault)))

    assert free(database, "1280") == {idle}
    assert free(database, "skane") == {idle, above}
    assert free(database, "SE") == {idle, above}
    with database.transaction() as session:
        end_mentorship(session, mentorship.id, TODAY)
    assert free(database, "1280") == {busy, idle}
