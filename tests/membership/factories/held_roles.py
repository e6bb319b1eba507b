"""Factories for roles and mentorships."""

from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID, uuid4

from infra.database import Created, Database
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest
from services.membership.welcome.mentorships import Mentorship, MentorshipRequest, start_mentorship
from tests.membership.factories.members import clear_outbox, seed_member

CONSENT = datetime(2024, 6, 1, 12, tzinfo=UTC)

STARTED = date(2024, 6, 1)


def role_request(member_id: UUID, **changes: Any) -> RoleRequest:
    """Build a role request with default values."""
    request = {
        "id": uuid4(),
        "member_id": member_id,
        "unit": "1280",
        "role": "activity_leader",
        "title": None,
        "sphere": None,
        "area": None,
        "question": None,
        "task_id": None,
        "started_on": STARTED,
        "mandate_until": None,
    }
    return RoleRequest(**{**request, **changes})


def elected_office_request(member_id: UUID, **changes: Any) -> RoleRequest:
    """Build a role request for an elected office."""
    role = {"role": "elected_office", "title": "Ordförande", "sphere": "party"}
    return role_request(member_id, **{**role, **changes})


def create_role(database: Database, request: RoleRequest) -> Created[HeldRole]:
    """Start a role in its own transaction."""
    with database.transaction() as session:
        return start_role(session, lock_tree(session), request)


def mentorship_request(mentor_id: UUID, mentee_id: UUID, **changes: Any) -> MentorshipRequest:
    """Build a mentorship request with default values."""
    request = {"id": uuid4(), "mentor_id": mentor_id, "mentee_id": mentee_id, "unit": "1280"}
    return MentorshipRequest(**{**request, "started_on": STARTED, **changes})


def seed_mentor(database: Database, vault: Vault, **changes: Any) -> UUID:
    """Create a member with the mentor role in the branch, and return their id."""
    member_id = seed_member(database, vault)
    create_role(database, role_request(member_id, role="mentor", **changes))
    clear_outbox(database)
    return member_id


def create_mentorship(database: Database, request: MentorshipRequest) -> Created[Mentorship]:
    """Start a mentorship."""
    with database.transaction() as session:
        return start_mentorship(session, lock_tree(session), request)
