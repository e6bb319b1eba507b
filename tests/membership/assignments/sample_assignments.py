"""Test helpers that create members, assignments and mentorships."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

from infra.database import Database
from services.membership.assignments.models import Assignment
from services.membership.assignments.schemas import AssignmentRequest
from services.membership.assignments.use_cases import start_assignment
from services.membership.lifecycle.joins import join
from services.membership.lifecycle.use_cases import end_membership
from services.membership.members.schemas import LeaveRequest
from services.membership.mentorships.models import Mentorship
from services.membership.mentorships.schemas import MentorshipRequest
from services.membership.mentorships.use_cases import start_mentorship
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from tests.membership.sample_members import clear_published, joining

JOINED = date(2024, 5, 6)
STARTED = date(2024, 6, 1)


def member(database: Database, vault: Vault, **changes: Any) -> UUID:
    """Create a member, clear the outbox and return the member's id."""
    request = joining(**{"joined_on": JOINED, **changes})
    with database.transaction() as session:
        join(session, lock_tree(session), request, vault)
        clear_published(session)
    assert request.id is not None
    return request.id


def assigning(member_id: UUID, **changes: Any) -> AssignmentRequest:
    """Build an assignment request with default values."""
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
    return AssignmentRequest(**{**request, **changes})


def elected(member_id: UUID, **changes: Any) -> AssignmentRequest:
    """Build an assignment request for an elected post."""
    post = {"role": "elected_post", "title": "Ordförande", "sphere": "party"}
    return assigning(member_id, **{**post, **changes})


def start(database: Database, request: AssignmentRequest) -> tuple[Assignment, bool]:
    """Start an assignment in its own transaction."""
    with database.transaction() as session:
        return start_assignment(session, lock_tree(session), request)


def mentoring(mentor_id: UUID, mentee_id: UUID, **changes: Any) -> MentorshipRequest:
    """Build a mentorship request with default values."""
    request = {"id": uuid4(), "mentor_id": mentor_id, "mentee_id": mentee_id, "unit": "1280"}
    return MentorshipRequest(**{**request, "started_on": STARTED, **changes})


def mentor(database: Database, vault: Vault, **changes: Any) -> UUID:
    """Create a member with the mentor role in the branch, and return their id."""
    member_id = member(database, vault)
    start(database, assigning(member_id, role="mentor", **changes))
    forget(database)
    return member_id


def begin(database: Database, request: MentorshipRequest) -> tuple[Mentorship, bool]:
    """Give a member a mentor."""
    with database.transaction() as session:
        return start_mentorship(session, lock_tree(session), request)


def leave(database: Database, member_id: UUID, left_on: date) -> None:
    """End a membership, along with its assignments and mentorships."""
    with database.transaction() as session:
        end_membership(session, member_id, LeaveRequest(left_on=left_on, reason="own_request"))


def forget(database: Database) -> None:
    """Empty the outbox, so that the test sees only later events."""
    with database.transaction() as session:
        clear_published(session)
