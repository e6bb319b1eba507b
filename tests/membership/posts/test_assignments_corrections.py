"""Tests for voiding a role assignment that was recorded by mistake."""

from uuid import UUID

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.vault import Vault
from services.membership.posts.assignments import (
    AssignmentsQuery,
    first_assignment_day,
    list_assignments,
    void_assignment,
)
from services.membership.posts.models import Assignment
from tests.membership.concurrency import locked
from tests.membership.factories.assignments import (
    STARTED,
    assignment_request,
    create_assignment,
    elected_post_request,
)
from tests.membership.factories.members import clear_outbox, published_events, seed_member


def void(database: Database, assignment_id: UUID) -> bool:
    """Void an assignment. Returns False if it was already voided."""
    with database.transaction() as session:
        return void_assignment(session, locked(session, Assignment, assignment_id))[1]


def test_elected_post_can_be_refilled_after_assignment_is_voided(
    database: Database, vault: Vault
) -> None:
    holder, successor = seed_member(database, vault), seed_member(database, vault)
    post = elected_post_request(holder)
    create_assignment(database, post)
    clear_outbox(database)

    assert void(database, post.id)
    assert not void(database, post.id)

    ((name, data),) = published_events(database)
    assert (name, data["revision"], data["started_on"]) == ("assignment_voided", 1, str(STARTED))
    assert create_assignment(database, elected_post_request(successor))[1]
    query = AssignmentsQuery(
        unit="1280", role=None, member_id=holder, open=None, limit=9, cursor=None
    )
    with database.transaction() as session:
        assert list_assignments(session, load_tree(session), query).items == []
        assert first_assignment_day(session, holder) is None


def test_next_assignment_becomes_first_when_first_is_voided(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    mistake, real = assignment_request(holder), assignment_request(holder)
    create_assignment(database, mistake)
    create_assignment(database, real)
    clear_outbox(database)

    void(database, mistake.id)

    facts = [
        (name, data["assignment_id"], data["first"]) for name, data in published_events(database)
    ]
    assert facts == [
        ("assignment_voided", str(mistake.id), True),
        ("assignment_voided", str(real.id), False),
        ("assignment_started", str(real.id), True),
    ]
