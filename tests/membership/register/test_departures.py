"""Tests that roles and mentorships end when a member leaves or transfers, and the leaving day."""

from datetime import date, timedelta
from uuid import UUID

import pytest

from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.roles.endings import end_role
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest
from services.membership.welcome.mentorship_upkeep import lock_open_mentorships
from tests.membership.client import Client
from tests.membership.concurrency import locked
from tests.membership.factories.changes import LATER, Changes
from tests.membership.factories.held_roles import (
    STARTED,
    create_mentorship,
    create_role,
    elected_office_request,
    mentorship_request,
    role_request,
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
    """Return the end dates of published `role_ended` events by role id."""
    events = [data for name, data in published_events(database) if name == "role_ended"]
    return {data["role_id"]: data["ended_on"] for data in events}


def ids(*requests: RoleRequest) -> set[str]:
    """Return the requests' ids as strings, as they appear in events."""
    return {str(request.id) for request in requests}


def test_leaving_ends_all_roles_and_mentorships(database: Database, vault: Vault) -> None:
    holder = seed_mentor(database, vault)
    role = elected_office_request(holder, unit="skane")
    task = role_request(holder)
    create_role(database, role)
    create_role(database, task)
    create_mentorship(database, mentorship_request(holder, seed_member(database, vault)))
    clear_outbox(database)

    leave(database, holder, LEFT)
    leave(database, holder, LEFT)

    events = published_events(database)
    assert [name for name, _ in events] == [
        "member_left",
        *["role_ended"] * 3,
        "mentorship_ended",
    ]
    assert ids(role, task) < set(ended(database))
    assert {data.get("ended_on", "2024-09-01") for _, data in events} == {"2024-09-01"}


def test_mentorship_ends_when_mentee_leaves(database: Database, vault: Vault) -> None:
    one = seed_mentor(database, vault)
    other = seed_member(database, vault)
    create_mentorship(database, mentorship_request(one, other))

    leave(database, other, LEFT)

    with database.transaction() as session:
        assert lock_open_mentorships(session, one) == []
        assert len(lock_open_roles(session, one)) == 1


def count_mentorships(database: Database, member_id: UUID) -> int:
    with database.transaction() as session:
        return len(lock_open_mentorships(session, member_id))


@pytest.mark.parametrize("mover", ["mentor_id", "mentee_id"])
def test_transfer_ends_a_mentorship_until_it_is_undone(
    database: Database, vault: Vault, mover: str
) -> None:
    request = mentorship_request(seed_mentor(database, vault), seed_member(database, vault))
    create_mentorship(database, request)

    transfer(database, getattr(request, mover), "1281", LEFT)
    assert count_mentorships(database, request.mentee_id) == 0

    transfer(database, getattr(request, mover), "1280", LEFT)
    assert count_mentorships(database, request.mentee_id) == 1


def test_districts_mentor_keeps_mentees_on_moving_within_it(
    database: Database, vault: Vault
) -> None:
    mentor = seed_mentor(database, vault, unit="skane")
    create_mentorship(database, mentorship_request(mentor, seed_member(database, vault)))

    transfer(database, mentor, "1281", LEFT)

    assert count_mentorships(database, mentor) == 1


def test_merge_into_another_unit_ends_a_mentorship_until_it_is_undone(
    database: Database, vault: Vault
) -> None:
    do = Changes(database, vault)
    mentor, mentee = seed_mentor(database, vault), do.join()
    create_mentorship(database, mentorship_request(mentor, mentee))

    do.merge(mentee, do.join(unit="1281"))
    assert count_mentorships(database, mentor) == 0

    do.void_merge(mentee)
    assert count_mentorships(database, mentee) == 1


def test_voided_departure_reopens_no_mentorship_until_the_mentor_moves_back(
    database: Database, vault: Vault
) -> None:
    do = Changes(database, vault)
    mentor, mentee = seed_mentor(database, vault), do.join()
    create_mentorship(database, mentorship_request(mentor, mentee))
    do.leave(mentee)
    do.transfer(mentor)

    do.void_departure(mentee)
    assert count_mentorships(database, mentee) == 0

    transfer(database, mentor, "1280", LATER)
    assert count_mentorships(database, mentee) == 1


def test_backdated_departure_cannot_end_role_before_start_date(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    create_role(database, role_request(holder, started_on=date(2024, 10, 1)))

    leave(database, holder, LEFT)

    assert list(ended(database).values()) == ["2024-10-01"]


def test_leaving_does_not_change_already_ended_roles(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    held_role = create_role(database, role_request(holder)).value
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, held_role.id), STARTED)
    clear_outbox(database)

    leave(database, holder, LEFT)

    assert [name for name, _ in published_events(database)] == ["member_left"]


def test_transfer_ends_roles_in_former_units(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    branch = elected_office_request(holder)
    district = elected_office_request(holder, unit="skane")
    party = elected_office_request(holder, unit="SE")
    for request in (branch, district, party):
        create_role(database, request)
    clear_outbox(database)

    assert transfer(database, holder, "1281", LEFT).has_changed
    assert not transfer(database, holder, "1281", LEFT).has_changed
    assert set(ended(database)) == ids(branch)

    transfer(database, holder, "0114", LEFT)
    assert set(ended(database)) == ids(branch, district)
    assert [name for name, _ in published_events(database)].count("member_transferred") == 2


def test_every_route_refuses_a_future_leaving_day(membership: Client) -> None:
    current, former = (f"/members/{membership.post_member()['id']}" for _ in range(2))
    today = {"left_on": str(clock.today()), "reason": "own_request"}
    assert membership.post(f"{former}/leave", today)[0] == 200
    future = today | {"left_on": str(clock.today() + timedelta(days=1))}
    newcomer = {"name": "Al Ek", "unit": "1280", "joined_on": str(LEFT), "source": "import"}

    refusals = [
        membership.post(f"{current}/leave", future),
        membership.post(f"{former}/correct", future),
        membership.post("/members", newcomer | future),
    ]

    text = "The day is in the future. Record the departure on that day or later."
    assert [body["errors"] for _, body in refusals] == [{"left_on": [text]}] * 3
