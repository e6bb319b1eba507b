"""Tests for the welcome officer's list of new members."""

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
    """Return the date `days` days from today."""
    return TODAY + timedelta(days=days)


def new(database: Database, vault: Vault, ago: int = 10, **changes: Any) -> UUID:
    """Create a member who joined `ago` days ago, and return their id."""
    return member(database, vault, **{"joined_on": ahead(-ago), **changes})


def listed(database: Database, unit: str = "SE") -> list[Row]:
    """Return all new members of the unit, fetched in pages of two."""
    query = request_of(WelcomeQuery, {"unit": unit, "limit": 2})
    rows: list[Row] = []
    with database.read_only() as session:
        while True:
            page = list_new_members(session, load_tree(session), query)
            rows += map(asdict, page.items)
            if page.next is None:
                return rows
            query = replace(query, cursor=page.next)


def test_new_members_are_sorted_by_nearest_deadline(database: Database, vault: Vault) -> None:
    late, soon, done, unheard, later = (new(database, vault) for _ in range(5))
    follow(
        database,
        opened(later, due_on=ahead(9)),
        opened(late, due_on=ahead(-3)),
        opened(late, "member_education", due_on=ahead(90)),
        opened(soon, "member_education", due_on=ahead(2)),
        met(opened(done), TODAY),
    )

    rows = listed(database)

    assert [row["member_id"] for row in rows[:3]] == [late, soon, later]
    assert {row["member_id"] for row in rows[3:]} == {done, unheard}
    assert [row["due_on"] for row in rows] == [ahead(-3), ahead(2), ahead(9), None, None]
    assert rows[0]["education"]["due_on"] == ahead(90)


def test_member_stays_listed_while_training_is_owed(database: Database, vault: Vault) -> None:
    owed, done = new(database, vault, 300), new(database, vault, 300)
    introduction = opened(done)
    follow(database, opened(owed), introduction, met(introduction, TODAY))

    assert [row["member_id"] for row in listed(database)] == [owed]


@pytest.mark.parametrize("source", ["import", "digital"])
def test_join_date_decides_listing_regardless_of_source(
    database: Database, vault: Vault, source: str
) -> None:
    recent, veteran = (new(database, vault, days, source=source) for days in (10, 400))
    follow(database, opened(veteran, "member_education", due_on=ahead(90)))

    assert [row["member_id"] for row in listed(database)] == [recent]


def test_former_members_and_other_units_are_not_listed(database: Database, vault: Vault) -> None:
    here, gone = new(database, vault), new(database, vault)
    new(database, vault, unit="0114")
    leave(database, gone, TODAY)

    assert [row["member_id"] for row in listed(database, "skane")] == [here]
    assert listed(database, "1281") == []


def test_units_without_welcome_officer_are_listed(database: Database, vault: Vault) -> None:
    with database.read_only() as session:
        before = units_without_welcome_officer(session, load_tree(session), "1280")
    start(database, assigning(member(database, vault), role="welcome_officer"))
    with database.read_only() as session:
        after = units_without_welcome_officer(session, load_tree(session), "1280")

    assert [row.unit for row in before] == ["1280"]
    assert after == []


def free(database: Database, unit: str) -> set[UUID]:
    """Return the ids of the unit's mentors who have no mentee."""
    with database.read_only() as session:
        return set(list_free_mentors(session, load_tree(session), unit))


def test_mentors_without_mentee_are_listed_as_free(database: Database, vault: Vault) -> None:
    busy, idle = mentor(database, vault), mentor(database, vault)
    above = mentor(database, vault, unit="skane")
    mentorship, _ = begin(database, mentoring(busy, member(database, vault)))

    assert free(database, "1280") == {idle}
    assert free(database, "skane") == {idle, above}
    assert free(database, "SE") == {idle, above}
    with database.transaction() as session:
        end_mentorship(session, mentorship.id, TODAY)
    assert free(database, "1280") == {busy, idle}
