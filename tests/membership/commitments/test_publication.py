"""Commitments that facts fulfil are published once, and taken back when the facts are undone."""

from datetime import date
from uuid import UUID

import pytest
from sqlalchemy import delete

from infra.database import Database
from services.membership.assignments.use_cases import end_assignment
from services.membership.commitments.fact_counts import EVER, count_facts, note_changes
from services.membership.commitments.models import FactChange
from services.membership.commitments.publication import publish_commitments
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import load_edition
from tests.membership.assignments.sample_assignments import assigning, member, start
from tests.membership.sample_members import clear_published, published, small_edition

EARLY, DAY, LATER = date(2025, 2, 1), date(2025, 3, 1), date(2025, 9, 1)
OFFICER = "planning.programme_officer"

Change = tuple[str, str, str]


@pytest.fixture
def small(empty: Database) -> Database:
    with empty.transaction() as session:
        load_edition(session, small_edition(), national=False)
        clear_published(session)
    return empty


def changes(database: Database) -> list[Change]:
    """What is published now: the event, the key and the day."""
    with database.transaction() as session:
        clear_published(session)
        while publish_commitments(session):
            pass
    names = {"commitment_fulfilled": "fulfilled", "commitment_reopened": "reopened"}
    found = [(names[name], data) for name, data in published(database)]
    return [(name, data["key"], data[f"{name}_on"]) for name, data in found]


def count(database: Database, fact: str, day: date, change: int = 1) -> None:
    with database.transaction() as session:
        count_facts(session, [("0001", fact, day)], change)


def test_the_first_fact_is_published_and_the_last_undone_is_taken_back(small: Database) -> None:
    count(small, "open_activity", DAY)
    count(small, "open_activity", LATER)
    assert changes(small) == [("fulfilled", "planning.open_activity", "2025-03-01")]
    assert changes(small) == []

    count(small, "open_activity", EARLY)
    assert changes(small) == [
        ("reopened", "planning.open_activity", "2025-03-01"),
        ("fulfilled", "planning.open_activity", "2025-02-01"),
    ]

    for day in (EARLY, DAY, LATER):
        count(small, "open_activity", day, -1)
    assert changes(small) == [("reopened", "planning.open_activity", "2025-02-01")]


def test_yearly_commitments_are_published_for_each_year_and_others_once(small: Database) -> None:
    for year in (2024, 2025, 2026):
        count(small, "conversation", date(year, 5, 1))

    assert sorted(changes(small)) == [
        ("fulfilled", "campaign.run", "2024-05-01"),
        ("fulfilled", "campaign.run", "2025-05-01"),
        ("fulfilled", "campaign.run", "2026-05-01"),
        ("fulfilled", "digital.use", "2024-05-01"),
    ]


def test_what_another_level_undertook_is_not_published(small: Database) -> None:
    count(small, "activity.union_meeting", DAY)

    assert changes(small) == [("fulfilled", "union.activity", "2025-03-01")]


def test_a_role_counts_until_the_last_member_gives_it_up(database: Database, vault: Vault) -> None:
    days = (EARLY, DAY)
    requests = [
        assigning(member(database, vault), role="programme_officer", started_on=day) for day in days
    ]
    first, second = (start(database, request)[0].id for request in requests)
    assert changes(database) == [("fulfilled", OFFICER, "2025-02-01")]

    def end(assignment_id: UUID, day: date) -> None:
        with database.transaction() as session:
            end_assignment(session, assignment_id, day)

    end(first, LATER)
    assert changes(database) == [
        ("reopened", OFFICER, "2025-09-01"),
        ("fulfilled", OFFICER, "2025-03-01"),
    ]
    end(second, date(2025, 10, 1))
    assert changes(database) == [("reopened", OFFICER, "2025-10-01")]


def test_assignments_from_before_the_upgrade_are_published(
    database: Database, vault: Vault
) -> None:
    start(database, assigning(member(database, vault), role="union_leader", started_on=DAY))
    with database.transaction() as session:
        session.execute(delete(FactChange))
    assert changes(database) == []

    with database.transaction() as session:
        note_changes(session, [("1280", EVER)])
    assert changes(database) == [("fulfilled", "union.appoint_leaders", "2025-03-01")]
