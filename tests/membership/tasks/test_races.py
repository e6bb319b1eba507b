"""Tests concurrent starts of assignments and mentorships on PostgreSQL."""

from collections.abc import Callable, Iterator
from datetime import date
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database
from infra.errors import Conflict, Invalid
from services.membership.assignments.schemas import AssignmentRequest
from services.membership.assignments.use_cases import start_assignment
from services.membership.lifecycle.use_cases import end_membership
from services.membership.members.schemas import LeaveRequest
from services.membership.mentorships.schemas import MentorshipRequest
from services.membership.mentorships.use_cases import start_mentorship
from services.membership.personal_data.vault import Vault
from tests.membership.assignments.sample_assignments import assigning, member, mentoring, start
from tests.membership.concurrency import during, emptied, locked_tree, migrated
from tests.membership.journeys.sample_events import follow, met, opened
from tests.membership.sample_members import published
from tests.servers import PostgresServer

LEAVING = LeaveRequest(left_on=date(2024, 9, 1), reason="own_request")


@pytest.fixture(scope="module")
def shared(databases: PostgresServer) -> Iterator[Database]:
    """A migrated membership database on a real PostgreSQL server."""
    with migrated(databases, "membership_task_races") as made:
        yield made


@pytest.fixture
def postgresql(shared: Database) -> Database:
    """The shared database, reset to the small unit tree with no people."""
    return emptied(shared, "journey", "journey_owed")


def someone(database: Database, vault: Vault) -> UUID:
    """Create a member in the test branch."""
    return member(database, vault, unit="0003")


def starts(request: AssignmentRequest) -> Callable[[Session], Any]:
    """Return a function that starts the assignment, as the service does."""

    def work(session: Session) -> Any:
        tree = locked_tree(session)
        return start_assignment(session, tree, request)

    return work


def welcoming(holder: UUID) -> AssignmentRequest:
    """Build a request for the branch's single welcome officer post."""
    return assigning(holder, unit="0003", role="welcome_officer")


def test_only_one_concurrent_request_gets_single_holder_post(
    postgresql: Database, vault: Vault
) -> None:
    one, other = (starts(welcoming(someone(postgresql, vault))) for _ in range(2))

    refused = during(postgresql, one, other).exception()

    assert isinstance(refused, Conflict)
    assert "Another member holds this post" in refused.detail
    assert [name for name, _ in published(postgresql)] == ["assignment_started"]


def test_identical_concurrent_requests_create_one_assignment(
    postgresql: Database, vault: Vault
) -> None:
    work = starts(welcoming(someone(postgresql, vault)))

    _, new = during(postgresql, work, work).result()

    assert not new
    assert len(published(postgresql)) == 1


def test_only_one_concurrent_assignment_is_flagged_as_first(
    postgresql: Database, vault: Vault
) -> None:
    holder = someone(postgresql, vault)
    one, other = (starts(assigning(holder, unit="0003")) for _ in range(2))

    during(postgresql, one, other).result()

    assert sorted(data["first"] for _, data in published(postgresql)) == [False, True]


def test_assignment_is_rejected_while_member_is_leaving(postgresql: Database, vault: Vault) -> None:
    holder = someone(postgresql, vault)

    def leave(session: Session) -> Any:
        return end_membership(session, holder, LEAVING)

    refused = during(postgresql, leave, starts(assigning(holder, unit="0003"))).exception()

    assert isinstance(refused, Invalid)
    assert [name for name, _ in published(postgresql)] == ["member_left"]


def test_leave_ends_concurrently_started_assignment(postgresql: Database, vault: Vault) -> None:
    holder = someone(postgresql, vault)

    def leave(session: Session) -> Any:
        return end_membership(session, holder, LEAVING)

    during(postgresql, starts(assigning(holder, unit="0003")), leave).result()

    names = [name for name, _ in published(postgresql)]
    assert names == ["assignment_started", "member_left", "assignment_ended"]


def test_concurrent_mentorships_for_one_mentee_conflict(postgresql: Database, vault: Vault) -> None:
    mentee = someone(postgresql, vault)
    pairs = []
    for _ in range(2):
        mentor = someone(postgresql, vault)
        start(postgresql, assigning(mentor, unit="0003", role="mentor"))
        pairs.append(mentoring(mentor, mentee, unit="0003"))

    def begins(request: MentorshipRequest) -> Callable[[Session], Any]:
        def work(session: Session) -> Any:
            tree = locked_tree(session)
            return start_mentorship(session, tree, request)

        return work

    refused = during(postgresql, begins(pairs[0]), begins(pairs[1])).exception()

    assert isinstance(refused, Conflict)


def test_batch_of_journey_events_keeps_latest_versions(postgresql: Database, vault: Vault) -> None:
    members = [someone(postgresql, vault) for _ in range(5)]
    events = [
        opened(each, kind)
        for each in members
        for kind in ("digital_introduction", "member_education")
    ]

    follow(postgresql, *events)
    follow(postgresql, *(met(each, date(2024, 5, 20)) for each in events), *events)

    with postgresql.read_only() as session:
        owed = session.execute(text("SELECT count(*) FROM journey_owed WHERE version = 2"))
        assert owed.scalar() == 10
