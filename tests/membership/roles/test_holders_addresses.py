"""Tests that a shared address gets no invitation, and that this reveals no member."""

from uuid import uuid4

import pytest

from infra.database import Database
from services.membership.member_details.vault import Vault
from services.membership.roles.shared_addresses import find_sharing
from tests.membership.factories.addresses import address
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import published_events
from tests.membership.factories.officers import acting_as, officer

HOME = "hemma@example.se"


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def uninvited(do: Changes) -> list[bool]:
    events = published_events(do.database)
    return [bool(data.get("uninvited")) for name, data in events if name == "role_started"]


def test_shared_address_gets_role_without_invitation(do: Changes) -> None:
    member_id = do.join(email=HOME)
    spouse = do.join(email=HOME.upper())

    create_role(do.database, role_request(member_id, role="chair"))
    do.leave(spouse)
    create_role(do.database, role_request(member_id, role="registrar"))

    assert uninvited(do) == [True, False]


def test_spouse_of_holder_can_be_registered(do: Changes) -> None:
    holder = officer(do.database, do.vault, "chair", "1280", email=HOME)

    do.join(email=HOME)

    with do.database.read_only() as session:
        assert find_sharing(session, [holder], "1280") == {holder}


def test_caller_who_cannot_see_sharer_learns_nothing(do: Changes) -> None:
    do.join(email=HOME)

    with acting_as(uuid4(), "1281", "chair"):
        member_id = do.join(unit="1281", email=HOME)
        create_role(do.database, role_request(member_id, role="registrar", unit="1281"))

    assert uninvited(do) == [False]


def test_record_from_unrelated_unit_stops_no_invitation(do: Changes) -> None:
    member_id = do.join(email=HOME)
    with acting_as(uuid4(), "1281", "registrar"):
        do.join(unit="1281", email=HOME)

    create_role(do.database, role_request(member_id, role="chair"))

    assert uninvited(do) == [False]


def test_address_that_spouse_left_is_warned_of_until_replaced(do: Changes) -> None:
    chair = officer(do.database, do.vault, "chair", "1280", email=HOME)
    spouse = do.join(email=HOME.upper())
    stranger = officer(do.database, do.vault, "chair", "1281", home="1281", email=HOME)

    do.edit(spouse, email="egen@example.se")

    warned = [address(do, member_id).was_shared for member_id in (chair, spouse, stranger)]
    assert warned == [True, False, False]
    assert address(do, chair).warnings == []
    do.edit(chair, email="ordf@example.se")
    assert not address(do, chair).was_shared
