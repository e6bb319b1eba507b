"""Tests race conditions when roles and mentorships start, on PostgreSQL."""

from collections.abc import Callable
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.roles.held_roles import start_role
from services.membership.roles.schemas import RoleRequest
from services.membership.welcome.mentorships import MentorshipRequest, start_mentorship
from tests.membership.concurrency import locked, locked_tree
from tests.membership.factories.held_roles import (
    create_role,
    mentorship_request,
    role_request,
)
from tests.membership.factories.journeys import (
    handle_obligations,
    obligation_met,
    obligation_opened,
)
from tests.membership.factories.members import published_events, seed_member
from tests.support.concurrency import run_overlapping

LEAVING = DepartureRequest(left_on=date(2024, 9, 1), reason="own_request")


def seed_branch_member(database: Database, vault: Vault) -> UUID:
    """Create a member in the test branch."""
    return seed_member(database, vault, unit="0003")


def starts(request: RoleRequest) -> Callable[[Session], Any]:
    """Return a function that starts the role, as the service does."""

    def work(session: Session) -> Any:
        tree = locked_tree(session)
        return start_role(session, tree, request)

    return work


def branch_officer_request(holder: UUID) -> RoleRequest:
    """Build a request to make the member the branch's welcome officer."""
    return role_request(holder, unit="0003", role="welcome_officer")


def test_concurrent_requests_cannot_both_fill_one_officer_role(
    small_postgresql: Database, vault: Vault
) -> None:
    one, other = (
        starts(branch_officer_request(seed_branch_member(small_postgresql, vault)))
        for _ in range(2)
    )

    refused = run_overlapping(small_postgresql, one, other).exception()

    assert isinstance(refused, Conflict)
    assert "Another member holds this role" in refused.detail
    assert [name for name, _ in published_events(small_postgresql)] == ["role_started"]


def test_identical_concurrent_requests_create_one_role(
    small_postgresql: Database, vault: Vault
) -> None:
    work = starts(branch_officer_request(seed_branch_member(small_postgresql, vault)))

    second = run_overlapping(small_postgresql, work, work).result()

    assert not second.is_new
    assert len(published_events(small_postgresql)) == 1


def test_only_one_concurrent_role_is_flagged_as_first(
    small_postgresql: Database, vault: Vault
) -> None:
    holder = seed_branch_member(small_postgresql, vault)
    one, other = (starts(role_request(holder, unit="0003")) for _ in range(2))

    run_overlapping(small_postgresql, one, other).result()

    assert sorted(data["first"] for _, data in published_events(small_postgresql)) == [False, True]


def test_role_is_rejected_while_member_is_leaving(small_postgresql: Database, vault: Vault) -> None:
    holder = seed_branch_member(small_postgresql, vault)

    def leave(session: Session) -> Any:
        return end_membership(session, locked(session, Member, holder), LEAVING)

    refused = run_overlapping(
        small_postgresql, leave, starts(role_request(holder, unit="0003"))
    ).exception()

    assert isinstance(refused, Invalid)
    assert [name for name, _ in published_events(small_postgresql)] == ["member_left"]


def test_concurrently_started_role_is_ended_when_member_leaves(
    small_postgresql: Database, vault: Vault
) -> None:
    holder = seed_branch_member(small_postgresql, vault)

    def leave(session: Session) -> Any:
        return end_membership(session, locked(session, Member, holder), LEAVING)

    run_overlapping(small_postgresql, starts(role_request(holder, unit="0003")), leave).result()

    names = [name for name, _ in published_events(small_postgresql)]
    assert names == ["role_started", "member_left", "role_ended"]


def test_concurrent_requests_cannot_give_mentee_two_mentors(
    small_postgresql: Database, vault: Vault
) -> None:
    mentee = seed_branch_member(small_postgresql, vault)
    pairs = []
    for _ in range(2):
        mentor = seed_branch_member(small_postgresql, vault)
        create_role(small_postgresql, role_request(mentor, unit="0003", role="mentor"))
        pairs.append(mentorship_request(mentor, mentee, unit="0003"))

    def begins(request: MentorshipRequest) -> Callable[[Session], Any]:
        def work(session: Session) -> Any:
            tree = locked_tree(session)
            return start_mentorship(session, tree, request)

        return work

    refused = run_overlapping(small_postgresql, begins(pairs[0]), begins(pairs[1])).exception()

    assert isinstance(refused, Conflict)


def test_older_obligation_events_do_not_overwrite_newer_versions(
    small_postgresql: Database, vault: Vault
) -> None:
    members = [seed_branch_member(small_postgresql, vault) for _ in range(5)]
    events = [
        obligation_opened(member_id, kind)
        for member_id in members
        for kind in ("digital_introduction", "member_education")
    ]

    handle_obligations(small_postgresql, *events)
    handle_obligations(
        small_postgresql, *(obligation_met(event, date(2024, 5, 20)) for event in events), *events
    )

    with small_postgresql.read_only() as session:
        owed = session.execute(text("SELECT count(*) FROM journey_owed WHERE version = 2"))
        assert owed.scalar() == 10
