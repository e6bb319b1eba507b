"""Tests that assignments and mentorships end when a member leaves or transfers."""

from datetime import date
from uuid import UUID

from infra.database import Database
from services.membership.assignments.queries import lock_open_assignments
from services.membership.assignments.schemas import AssignmentRequest
from services.membership.assignments.use_cases import end_assignment
from services.membership.lifecycle.use_cases import transfer_member
from services.membership.members.schemas import TransferRequest
from services.membership.mentorships.queries import lock_open_mentorships
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from tests.membership.assignments.sample_assignments import (
    STARTED,
    assigning,
    begin,
    elected,
    forget,
    leave,
    member,
    mentor,
    mentoring,
    start,
)
from tests.membership.sample_members import published

LEFT = date(2024, 9, 1)


def move(database: Database, member_id: UUID, unit: str, on: date = LEFT) -> bool:
    """Transfer a member to another unit. Returns False for a replayed request."""
    with database.transaction() as session:
        tree = lock_tree(session)
        return transfer_member(session, tree, member_id, TransferRequest(unit=unit, on=on))[1]


def ended(database: Database) -> dict[str, str]:
    """Return the end date of each published `assignment_ended` event by assignment id."""
    facts = [data for name, data in published(database) if name == "assignment_ended"]
    return {data["assignment_id"]: data["ended_on"] for data in facts}


def ids(*requests: AssignmentRequest) -> set[str]:
    """Return the requests' ids as strings, as they appear in events."""
    return {str(request.id) for request in requests}


def test_leave_ends_all_assignments_and_mentorships(database: Database, vault: Vault) -> None:
    holder = mentor(database, vault)
    post, task = elected(holder, unit="skane"), assigning(holder)
    start(database, post)
    start(database, task)
    begin(database, mentoring(holder, member(database, vault)))
    forget(database)

    leave(database, holder, LEFT)
    leave(database, holder, LEFT)

    facts = published(database)
    assert [name for name, _ in facts] == [
        "member_left",
        *["assignment_ended"] * 3,
        "mentorship_ended",
    ]
    assert ids(post, task) < set(ended(database))
    assert {data.get("ended_on", "2024-09-01") for _, data in facts} == {"2024-09-01"}


def test_mentorship_ends_when_mentee_leaves(database: Database, vault: Vault) -> None:
    one, other = mentor(database, vault), member(database, vault)
    begin(database, mentoring(one, other))

    leave(database, other, LEFT)

    with database.transaction() as session:
        assert lock_open_mentorships(session, one) == []
        assert len(lock_open_assignments(session, one)) == 1


def test_backdated_leave_ends_later_assignment_on_its_start_date(
    database: Database, vault: Vault
) -> None:
    holder = member(database, vault)
    start(database, assigning(holder, started_on=date(2024, 10, 1)))

    leave(database, holder, LEFT)

    assert list(ended(database).values()) == ["2024-10-01"]


def test_leave_does_not_change_ended_assignments(database: Database, vault: Vault) -> None:
    holder = member(database, vault)
    assignment, _ = start(database, assigning(holder))
    with database.transaction() as session:
        end_assignment(session, assignment.id, STARTED)
    forget(database)

    leave(database, holder, LEFT)

    assert [name for name, _ in published(database)] == ["member_left"]


def test_transfer_ends_assignments_in_units_left_behind(database: Database, vault: Vault) -> None:
    holder = member(database, vault)
    branch, district = elected(holder), elected(holder, unit="skane")
    party = elected(holder, unit="SE")
    for request in (branch, district, party):
        start(database, request)
    forget(database)

    assert move(database, holder, "1281")
    assert not move(database, holder, "1281")
    assert set(ended(database)) == ids(branch)

    move(database, holder, "0114")
    assert set(ended(database)) == ids(branch, district)
    assert [name for name, _ in published(database)].count("member_transferred") == 2
