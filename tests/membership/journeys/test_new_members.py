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
from tests.membership.factories.assignments import (
    assignment_request,
    create_assignment,
    create_mentorship,
    mentorship_request,
    seed_mentor,
)
from tests.membership.factories.journeys import (
    handle_obligations,
    obligation_met,
    obligation_opened,
)
from tests.membership.factories.members import Row, leave, seed_member
from tests.typed_requests import request_of

TODAY = clock.today()


def ahead(days: int) -> date:
    """Return today's date plus the given number of days."""
    return TODAY + timedelta(days=days)


def new(database: Database, vault: Vault, ago: int = 10, **changes: Any) -> UUID:
    """Create a member and return their id. `ago` is the number of days since they joined."""
    return seed_member(database, vault, **{"joined_on": ahead(-ago), **changes})


def new_members_of(database: Database, unit: str = "SE") -> list[Row]:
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
    handle_obligations(
        database,
        obligation_opened(later, due_on=ahead(9)),
        obligation_opened(late, due_on=ahead(-3)),
        obligation_opened(late, "member_education", due_on=ahead(90)),
        obligation_opened(soon, "member_education", due_on=ahead(2)),
        obligation_met(obligation_opened(done), TODAY),
    )

    rows = new_members_of(database)

    assert [row["member_id"] for row in rows[:3]] == [late, soon, later]
    assert {row["member_id"] for row in rows[3:]} == {done, unheard}
    assert [row["due_on"] for row in rows] == [ahead(-3), ahead(2), ahead(9), None, None]
    assert rows[0]["education"]["due_on"] == ahead(90)


def test_member_stays_listed_until_training_is_offered(database: Database, vault: Vault) -> None:
    owed, done = new(database, vault, 300), new(database, vault, 300)
    introduction = obligation_opened(done)
    handle_obligations(
        database, obligation_opened(owed), introduction, obligation_met(introduction, TODAY)
    )

    assert [row["member_id"] for row in new_members_of(database)] == [owed]


@pytest.mark.parametrize("source", ["import", "digital"])
def test_only_recent_members_are_listed(database: Database, vault: Vault, source: str) -> None:
    recent, veteran = (new(database, vault, days, source=source) for days in (10, 400))
    handle_obligations(database, obligation_opened(veteran, "member_education", due_on=ahead(90)))

    assert [row["member_id"] for row in new_members_of(database)] == [recent]


def test_list_contains_only_current_members_of_requested_unit(
    database: Database, vault: Vault
) -> None:
    here, gone = new(database, vault), new(database, vault)
    new(database, vault, unit="0114")
    leave(database, gone, TODAY)

    assert [row["member_id"] for row in new_members_of(database, "skane")] == [here]
    assert new_members_of(database, "1281") == []


def test_units_without_welcome_officer_are_listed(database: Database, vault: Vault) -> None:
    with database.read_only() as session:
        before = units_without_welcome_officer(session, load_tree(session), "1280")
    create_assignment(
        database, assignment_request(seed_member(database, vault), role="welcome_officer")
    )
    with database.read_only() as session:
        after = units_without_welcome_officer(session, load_tree(session), "1280")

    assert [row.unit for row in before] == ["1280"]
    assert after == []


def free(database: Database, unit: str) -> set[UUID]:
    """Return the ids of the unit's mentors who have no mentee."""
    with database.read_only() as session:
        return set(list_free_mentors(session, load_tree(session), unit))


def test_mentors_without_mentee_are_listed_as_free(database: Database, vault: Vault) -> None:
    busy, idle = seed_mentor(database, vault), seed_mentor(database, vault)
    above = seed_mentor(database, vault, unit="skane")
    mentorship, _ = create_mentorship(
        database, mentorship_request(busy, seed_member(database, vault))
    )

    assert free(database, "1280") == {idle}
    assert free(database, "skane") == {idle, above}
    assert free(database, "SE") == {idle, above}
    with database.transaction() as session:
        end_mentorship(session, mentorship.id, TODAY)
    assert free(database, "1280") == {busy, idle}
