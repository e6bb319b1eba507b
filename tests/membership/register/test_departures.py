"""Tests that assignments and mentorships end when a member leaves or transfers."""

from datetime import date

from infra.database import Database
from services.membership.member_details.vault import Vault
from services.membership.posts.assignments import (
    AssignmentRequest,
    end_assignment,
    lock_open_assignments,
)
from services.membership.posts.models import Assignment
from services.membership.welcome.mentorships import lock_open_mentorships
from tests.membership.concurrency import locked
from tests.membership.factories.assignments import (
    STARTED,
    assignment_request,
    create_assignment,
    create_mentorship,
    elected_post_request,
    mentorship_request,
    seed_mentor,
)
from tests.membership.factories.members import (
    clear_outbox,
    leave,
    published_events,
    seed_member,
    transfer,
)

LEFT = date(2024, 9, 1)


def ended(database: Database) -> dict[str, str]:
    """Return the end dates of published `assignment_ended` events by assignment id."""
    facts = [data for name, data in published_events(database) if name == "assignment_ended"]
    return {data["assignment_id"]: data["ended_on"] for data in facts}


def ids(*requests: AssignmentRequest) -> set[str]:
    """Return the requests' ids as strings, as they appear in events."""
    return {str(request.id) for request in requests}


def test_leaving_ends_all_assignments_and_mentorships(database: Database, vault: Vault) -> None:
    holder = seed_mentor(database, vault)
    post, task = elected_post_request(holder, unit="skane"), assignment_request(holder)
    create_assignment(database, post)
    create_assignment(database, task)
    create_mentorship(database, mentorship_request(holder, seed_member(database, vault)))
    clear_outbox(database)

    leave(database, holder, LEFT)
    leave(database, holder, LEFT)

    facts = published_events(database)
    assert [name for name, _ in facts] == [
        "member_left",
        *["assignment_ended"] * 3,
        "mentorship_ended",
    ]
    assert ids(post, task) < set(ended(database))
    assert {data.get("ended_on", "2024-09-01") for _, data in facts} == {"2024-09-01"}


def test_mentorship_ends_when_mentee_leaves(database: Database, vault: Vault) -> None:
    one, other = seed_mentor(database, vault), seed_member(database, vault)
    create_mentorship(database, mentorship_request(one, other))

    leave(database, other, LEFT)

    with database.transaction() as session:
        assert lock_open_mentorships(session, one) == []
        assert len(lock_open_assignments(session, one)) == 1


def test_backdated_departure_cannot_end_assignment_before_start_date(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    create_assignment(database, assignment_request(holder, started_on=date(2024, 10, 1)))

    leave(database, holder, LEFT)

    assert list(ended(database).values()) == ["2024-10-01"]


def test_leaving_does_not_change_already_ended_assignments(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    assignment, _ = create_assignment(database, assignment_request(holder))
    with database.transaction() as session:
        end_assignment(session, locked(session, Assignment, assignment.id), STARTED)
    clear_outbox(database)

    leave(database, holder, LEFT)

    assert [name for name, _ in published_events(database)] == ["member_left"]


def test_transfer_ends_assignments_in_former_units(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    branch, district = elected_post_request(holder), elected_post_request(holder, unit="skane")
    party = elected_post_request(holder, unit="SE")
    for request in (branch, district, party):
        create_assignment(database, request)
    clear_outbox(database)

    assert transfer(database, holder, "1281", LEFT)[1]
    assert not transfer(database, holder, "1281", LEFT)[1]
    assert set(ended(database)) == ids(branch)

    transfer(database, holder, "0114", LEFT)
    assert set(ended(database)) == ids(branch, district)
    assert [name for name, _ in published_events(database)].count("member_transferred") == 2
