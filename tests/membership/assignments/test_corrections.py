"""Tests for voiding an assignment that was a mistake."""

from uuid import UUID

from infra.database import Database
from infra.organisation.units import load_tree
from services.membership.assignments.corrections import void_assignment
from services.membership.assignments.queries import first_assignment_day, list_assignments
from services.membership.assignments.schemas import AssignmentsQuery
from services.membership.personal_data.vault import Vault
from tests.membership.assignments.sample_assignments import (
    STARTED,
    assigning,
    elected,
    forget,
    member,
    start,
)
from tests.membership.sample_members import published


def void(database: Database, assignment_id: UUID) -> bool:
    """Void an assignment. Returns False if it was already voided."""
    with database.transaction() as session:
        return void_assignment(session, assignment_id)[1]


def test_voided_assignment_frees_its_post_and_is_not_listed(
    database: Database, vault: Vault
) -> None:
    holder, successor = member(database, vault), member(database, vault)
    post = elected(holder)
    start(database, post)
    forget(database)

    assert void(database, post.id)
    assert not void(database, post.id)

    ((name, data),) = published(database)
    assert (name, data["revision"], data["started_on"]) == ("assignment_voided", 1, str(STARTED))
    assert start(database, elected(successor))[1]
    query = AssignmentsQuery(
        unit="1280", role=None, member_id=holder, open=None, limit=9, cursor=None
    )
    with database.transaction() as session:
        assert list_assignments(session, load_tree(session), query).items == []
        assert first_assignment_day(session, holder) is None


def test_voiding_first_assignment_marks_next_one_as_first(database: Database, vault: Vault) -> None:
    holder = member(database, vault)
    mistake, real = assigning(holder), assigning(holder)
    start(database, mistake)
    start(database, real)
    forget(database)

    void(database, mistake.id)

    facts = [(name, data["assignment_id"], data["first"]) for name, data in published(database)]
    assert facts == [
        ("assignment_voided", str(mistake.id), True),
        ("assignment_voided", str(real.id), False),
        ("assignment_started", str(real.id), True),
    ]
