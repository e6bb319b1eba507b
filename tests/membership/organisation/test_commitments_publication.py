"""Tests the events published when a unit's commitment is fulfilled or reopened."""

from datetime import date
from uuid import UUID

import pytest
from sqlalchemy import delete, select, text

from infra.database import Database
from services.membership.commitment_queue import ONE_TIME_YEAR, FactChange, queue_commitment_checks
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import count_facts
from services.membership.organisation.commitment_publication import publish_commitments
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import clear_published, published_events, seed_member

pytestmark = pytest.mark.slow

EARLY = date(2025, 2, 1)
DAY = date(2025, 3, 1)
LATER = date(2025, 9, 1)
OFFICER = "planning.programme_officer"

Change = tuple[str, str, str]


def publish_changes(database: Database) -> list[Change]:
    """Run the job that publishes commitment changes, and return the new events.

    Each event is a tuple of ("fulfilled" or "reopened", commitment key, date).
    """
    with database.transaction() as session:
        clear_published(session)
        while publish_commitments(session):
            pass
    names = {"commitment_fulfilled": "fulfilled", "commitment_reopened": "reopened"}
    found = [(names[name], data) for name, data in published_events(database)]
    return [(name, data["key"], data[f"{name}_on"]) for name, data in found]


def count_fact(database: Database, fact: str, day: date, change: int = 1) -> None:
    with database.transaction() as session:
        count_facts(session, [("0001", fact, day)], change)


def test_commitment_is_fulfilled_on_date_of_earliest_activity(small_database: Database) -> None:
    count_fact(small_database, "open_activity", DAY)
    count_fact(small_database, "open_activity", LATER)
    assert publish_changes(small_database) == [
        ("fulfilled", "planning.open_activity", "2025-03-01")
    ]
    assert publish_changes(small_database) == []

    count_fact(small_database, "open_activity", EARLY)
    assert publish_changes(small_database) == [
        ("reopened", "planning.open_activity", "2025-03-01"),
        ("fulfilled", "planning.open_activity", "2025-02-01"),
    ]

    for day in (EARLY, DAY, LATER):
        count_fact(small_database, "open_activity", day, -1)
    assert publish_changes(small_database) == [("reopened", "planning.open_activity", "2025-02-01")]


def test_only_yearly_commitments_are_published_every_year(small_database: Database) -> None:
    for year in (2024, 2025, 2026):
        count_fact(small_database, "conversation", date(year, 5, 1))

    assert sorted(publish_changes(small_database)) == [
        ("fulfilled", "campaign.run", "2024-05-01"),
        ("fulfilled", "campaign.run", "2025-05-01"),
        ("fulfilled", "campaign.run", "2026-05-01"),
        ("fulfilled", "digital.use", "2024-05-01"),
    ]


def test_branch_activity_publishes_only_branch_commitments(small_database: Database) -> None:
    count_fact(small_database, "activity.union_meeting", DAY)

    assert publish_changes(small_database) == [("fulfilled", "union.activity", "2025-03-01")]


def test_commitment_stays_fulfilled_while_someone_holds_the_role(
    database: Database, vault: Vault
) -> None:
    days = (EARLY, DAY)
    requests = [
        role_request(seed_member(database, vault), role="programme_officer", started_on=day)
        for day in days
    ]
    first, second = (create_role(database, request).value.id for request in requests)
    assert publish_changes(database) == [("fulfilled", OFFICER, "2025-02-01")]

    def end(role_id: UUID, day: date) -> None:
        with database.transaction() as session:
            end_role(session, locked(session, HeldRole, role_id), day)

    end(first, LATER)
    assert publish_changes(database) == [
        ("reopened", OFFICER, "2025-09-01"),
        ("fulfilled", OFFICER, "2025-03-01"),
    ]
    end(second, date(2025, 10, 1))
    assert publish_changes(database) == [("reopened", OFFICER, "2025-10-01")]


def test_voided_role_does_not_keep_commitment_fulfilled(database: Database, vault: Vault) -> None:
    requests = [
        role_request(seed_member(database, vault), role="programme_officer", started_on=day)
        for day in (EARLY, LATER)
    ]
    real, mistake = (create_role(database, request).value.id for request in requests)
    assert publish_changes(database) == [("fulfilled", OFFICER, "2025-02-01")]

    with database.transaction() as session:
        void_role(session, locked(session, HeldRole, mistake))
        end_role(session, locked(session, HeldRole, real), DAY)

    assert publish_changes(database) == [("reopened", OFFICER, "2025-03-01")]


def test_existing_role_fulfils_commitment_after_change_is_recorded(
    database: Database, vault: Vault
) -> None:
    create_role(
        database,
        role_request(seed_member(database, vault), role="union_leader", started_on=DAY),
    )
    with database.transaction() as session:
        session.execute(delete(FactChange))
    assert publish_changes(database) == []

    with database.transaction() as session:
        queue_commitment_checks(session, [("1280", ONE_TIME_YEAR)])
    assert publish_changes(database) == [("fulfilled", "union.appoint_leaders", "2025-03-01")]


def test_job_leaves_a_unit_that_is_being_changed_for_later(small_postgresql: Database) -> None:
    with small_postgresql.transaction() as session:
        session.execute(delete(FactChange))
        queue_commitment_checks(session, [("1280", ONE_TIME_YEAR), ("skane", ONE_TIME_YEAR)])

    with small_postgresql.transaction() as writer:
        # This is the row's lock, which a transaction that queues the unit takes before its commit.
        writer.execute(select(FactChange).filter_by(unit="skane").with_for_update())
        with small_postgresql.transaction() as job:
            job.execute(text("SET LOCAL lock_timeout = '5s'"))
            assert publish_commitments(job)
            assert job.scalars(select(FactChange.unit)).all() == ["skane"]
