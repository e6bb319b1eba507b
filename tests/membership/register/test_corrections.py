"""Tests for correcting memberships and undoing a member's departure."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID

import pytest

from infra.core.errors import Conflict, Forbidden, Invalid
from infra.database import Database
from infra.database.queries import get_row
from infra.localisation import clock
from services.membership.member_details.matches import Erased
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.departure_undo import void_departure
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.roles.held_roles import lock_open_roles
from services.membership.welcome.mentorship_upkeep import lock_open_mentorships
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import (
    STARTED,
    create_mentorship,
    create_role,
    elected_office_request,
    mentorship_request,
    role_request,
    seed_mentor,
)
from tests.membership.factories.imports import Register
from tests.membership.factories.members import (
    JOINED,
    clear_outbox,
    leave,
    published_events,
    seed_member,
    transfer,
)

LEFT = date(2024, 9, 1)
LATER = date(2024, 10, 1)


def stay(
    database: Database, member_id: UUID, left_on: date = LEFT, reach: Any = str
) -> dict[UUID, str]:
    """Undo a member's departure.

    Returns the roles and mentorships that could not be reopened, as {id: reason}.
    """
    with database.transaction() as session:
        row = get_row(session, Member, member_id, lock=True)
        return void_departure(session, lock_tree(session), row, left_on, reach)


def correct(database: Database, member_id: UUID, **changes: Any) -> Member:
    with database.transaction() as session:
        row = get_row(session, Member, member_id, lock=True)
        correct_membership(session, lock_tree(session), row, CorrectionRequest(**changes), {})
        return row


def rejoin(database: Database, member_id: UUID, unit: str = "1280") -> None:
    with database.transaction() as session:
        request = RejoinRequest(unit=unit, joined_on=LATER, source="digital")
        rejoin_member(session, lock_tree(session), locked(session, Member, member_id), request)


def event_names(database: Database) -> list[str]:
    return [name for name, _ in published_events(database)]


def test_undoing_departure_restores_membership_and_roles(database: Database, vault: Vault) -> None:
    holder = seed_mentor(database, vault)
    mentee = seed_member(database, vault)
    held_role = elected_office_request(holder)
    create_role(database, held_role)
    create_mentorship(database, mentorship_request(holder, mentee))
    leave(database, holder, LEFT)
    clear_outbox(database)

    assert stay(database, holder) == {}

    with database.transaction() as session:
        row = get_row(session, Member, holder)
        assert row.status == "member"
        assert row.left_on is None
        assert row.reason is None
        assert held_role.id in {open_role.id for open_role in lock_open_roles(session, holder)}
        assert len(lock_open_mentorships(session, mentee)) == 1
    events = published_events(database)
    assert [name for name, _ in events][:2] == ["membership_voided", "member_joined"]
    assert sorted(event_names(database)[2:]) == sorted(
        ["role_voided", "role_started"] * 2 + ["mentorship_voided", "mentorship_started"]
    )
    assert events[0][1]["left_on"] == str(LEFT)
    assert events[0][1]["revision"] == 1
    clear_outbox(database)
    assert stay(database, holder) == {}
    assert published_events(database) == []


def test_undoing_departure_does_not_restore_role_held_by_successor(
    database: Database, vault: Vault
) -> None:
    former = seed_member(database, vault)
    successor = seed_member(database, vault)
    held_role = elected_office_request(former)
    task = role_request(former)
    create_role(database, held_role)
    create_role(database, task)
    leave(database, former, LEFT)
    create_role(database, elected_office_request(successor, started_on=LATER))

    refusals = stay(database, former)

    assert list(refusals) == [held_role.id]
    assert "Another member holds this role" in refusals[held_role.id]
    with database.transaction() as session:
        assert [open_role.id for open_role in lock_open_roles(session, former)] == [task.id]


def test_undoing_earlier_departure_combines_two_memberships(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    create_role(database, role_request(holder))
    leave(database, holder, LEFT)
    rejoin(database, holder, "1281")
    clear_outbox(database)

    stay(database, holder)

    with database.transaction() as session:
        row = get_row(session, Member, holder)
        assert row.joined_unit == "1280"
        assert row.joined_on == JOINED
        assert row.unit == "1281"
        assert row.previous_left_on is None
        assert row.moved_on == LATER
    assert event_names(database)[:4] == [
        "membership_voided",
        "membership_voided",
        "member_joined",
        "member_transferred",
    ]


def test_undoing_departure_requires_access_to_previous_unit(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    leave(database, holder, LEFT)
    rejoin(database, holder, "1281")

    def reach(unit: str) -> None:
        if unit != "1281":
            raise Forbidden

    with pytest.raises(Forbidden):
        stay(database, holder, reach=reach)


def test_undoing_departure_with_wrong_date_is_rejected(database: Database, vault: Vault) -> None:
    former = seed_member(database, vault)
    leave(database, former, LEFT)

    with pytest.raises(Invalid) as refused:
        stay(database, former, LATER)

    assert set(refused.value.errors) == {"left_on"}


def test_leaving_date_and_reason_can_be_corrected(database: Database, vault: Vault) -> None:
    former = seed_member(database, vault)
    create_role(database, role_request(former))
    leave(database, former, LEFT)
    clear_outbox(database)

    corrected = correct(database, former, left_on=LATER, reason="death")

    assert corrected.left_on == LATER
    assert corrected.reason == "death"
    events = dict(published_events(database))
    assert events["membership_voided"]["reason"] == "own_request"
    assert events["member_left"]["left_on"] == str(LATER)
    assert events["member_left"]["reason"] == "death"
    assert events["role_ended"]["ended_on"] == str(LATER)


def test_join_date_and_unit_can_be_corrected(database: Database, vault: Vault) -> None:
    newcomer = seed_member(database, vault)
    create_role(database, role_request(newcomer, unit="skane"))
    clear_outbox(database)
    joined_on = JOINED - timedelta(days=10)

    corrected = correct(database, newcomer, joined_on=joined_on, unit="1281", source="union")

    assert corrected.joined_on == joined_on
    assert corrected.unit == "1281"
    events = dict(published_events(database))
    assert events["membership_voided"]["unit"] == "1280"
    assert events["member_joined"]["unit"] == "1281"
    assert events["member_joined"]["revision"] == 1
    days = (STARTED - joined_on).days
    assert events["role_voided"]["days_since_joined"] == days - 10
    assert events["role_started"]["days_since_joined"] == days
    clear_outbox(database)
    correct(database, newcomer, joined_on=joined_on, unit="1281", source="union")
    assert published_events(database) == []


def test_first_transfer_is_updated_when_original_unit_is_corrected(
    database: Database, vault: Vault
) -> None:
    moved = seed_member(database, vault)
    transfer(database, moved, "1281", LEFT)
    clear_outbox(database)

    corrected = correct(database, moved, unit="0114")

    assert corrected.joined_unit == "0114"
    assert corrected.unit == "1281"
    assert dict(published_events(database))["member_transferred"]["from_unit"] == "0114"


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"joined_on": clock.today() + timedelta(days=1)}, "joined_on"),
        ({"joined_on": STARTED + timedelta(days=1)}, "joined_on"),
        ({"unit": "skane"}, "unit"),
        ({"reason": "death"}, "reason"),
        ({"left_on": LEFT}, "left_on"),
    ],
)
def test_invalid_correction_error_names_the_field(
    database: Database, vault: Vault, changes: dict[str, Any], field: str
) -> None:
    holder = seed_member(database, vault)
    create_role(database, role_request(holder))
    clear_outbox(database)

    with pytest.raises(Invalid) as refused:
        correct(database, holder, **changes)

    assert set(refused.value.errors) == {field}
    assert published_events(database) == []


def test_unit_cannot_be_corrected_while_member_holds_elected_office(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    create_role(database, elected_office_request(holder))

    with pytest.raises(Conflict, match="Ask a chair to end or void them"):
        correct(database, holder, unit="1281")


def test_imported_former_member_is_not_published_until_reinstated(
    database: Database, vault: Vault
) -> None:
    imported = seed_member(database, vault, left_on=LEFT, reason="unpaid")

    correct(database, imported, reason="death")
    assert published_events(database) == []
    stay(database, imported)

    assert event_names(database) == ["member_joined"]


def test_imported_past_membership_is_not_published_after_correction(
    database: Database, vault: Vault
) -> None:
    imported = seed_member(database, vault, left_on=LEFT, reason="unpaid")
    rejoin(database, imported)
    leave(database, imported, LATER)
    clear_outbox(database)

    correct(database, imported, reason="death")
    stay(database, imported, LATER)

    joins = [
        data["joined_on"] for name, data in published_events(database) if name == "member_joined"
    ]
    assert joins == [str(LATER)] * 2


def test_joining_day_cannot_be_corrected_to_before_the_birth(
    database: Database, vault: Vault
) -> None:
    member_id = seed_member(database, vault, birth_date="1990")
    with pytest.raises(Invalid) as refused:
        Changes(database, vault).correct(member_id, joined_on="1989")
    assert set(refused.value.errors) == {"joined_on"}


def test_joining_day_cannot_be_corrected_into_an_erased_membership(
    database: Database, vault: Vault
) -> None:
    register = Register(database, vault)
    person = {"name": "Bo Ek", "unit": "1280", "member_number": "7"}
    register.erase(
        register.add(person | {"joined_on": str(JOINED), "left_on": str(LEFT), "reason": "unpaid"})
    )
    member_id = register.add(person | {"joined_on": str(LATER)})
    with pytest.raises(Erased):
        correct(database, member_id, joined_on=JOINED)
