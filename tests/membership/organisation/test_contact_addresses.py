"""A unit's contact address: its inheritance, and its protection as personal data."""

import pytest
from marshmallow import ValidationError
from sqlalchemy import select

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.contact_addresses import (
    ContactAddress,
    ContactAddressRequest,
)
from services.membership.organisation.harassment_contacts import find_harassment_contacts
from services.membership.organisation.units import close_unit, get_unit
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from tests.membership.concurrency import locked
from tests.membership.factories.contact_addresses import find, store
from tests.membership.factories.former_members import create_former_member
from tests.membership.factories.members import join_request


def test_unit_inherits_the_nearest_address(database: Database, vault: Vault) -> None:
    contact = find(database, vault, "1280")
    assert contact.email is None
    assert contact.unit is None
    for unit in ("SE", "skane", "1280"):
        store(database, vault, unit, f"{unit}@example.se")
        contact = find(database, vault, "1280")
        assert contact.email == f"{unit}@example.se"
        assert contact.unit == unit
    contact = find(database, vault, "0180")
    assert contact.email == "SE@example.se"
    assert contact.unit == "SE"

    store(database, vault, "1280", None)
    contact = find(database, vault, "1280")
    assert contact.email == "skane@example.se"
    assert contact.unit == "skane"
    with database.read_only() as session:
        assert not any(
            b"example" in content for content in session.scalars(select(ContactAddress.content))
        )


def test_harassment_contacts_list_each_address_above_once(database: Database, vault: Vault) -> None:
    for unit, expected in (("0180", []), ("SE", ["SE"]), ("1280", ["1280", "SE"])):
        store(database, vault, unit, f"{unit}@example.se")
        with database.read_only() as session:
            found = find_harassment_contacts(session, load_tree(session), vault, "1280")
        assert [address.unit for address in found.addresses] == expected


def test_closed_unit_loses_its_address(database: Database, vault: Vault) -> None:
    store(database, vault, "2584", "kiruna@example.se")
    with database.transaction() as session:
        close_unit(session, get_unit(session, "2584"), clock.today())
    assert find(database, vault, "2584").unit != "2584"
    with pytest.raises(Invalid):
        store(database, vault, "2584", "kiruna@example.se")


def test_erasure_removes_address_only_within_reach(database: Database, vault: Vault) -> None:
    member_id = create_former_member(database, vault, join_request(email="asa.k@example.se"))
    for unit in ("1281", "0180"):
        store(database, vault, unit, "Asa.K@example.se")
    with database.transaction() as session:
        rows = export_member(session, vault, member_id)["mentions"]["contact_addresses"]
        assert {address["unit"] for address in rows} == {"1281", "0180"}
        erase_member(
            session, vault, locked(session, Member, member_id), lambda unit: unit != "0180"
        )
    assert find(database, vault, "1281").unit != "1281"
    assert find(database, vault, "0180").unit == "0180"


@pytest.mark.parametrize("email", ["åsa@example.se", "=?utf-8?q?a?=@example.se"])
def test_address_that_would_stop_mail_is_refused(email: str) -> None:
    with pytest.raises(ValidationError):
        ContactAddressRequest(email=email)
