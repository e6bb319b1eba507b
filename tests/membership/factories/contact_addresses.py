"""Stores and finds a unit's contact address."""

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.vault import Vault
from services.membership.organisation.contact_addresses import (
    ContactAddressResponse,
    find_contact_address,
    set_contact_address,
)


def store(database: Database, vault: Vault, unit: str, email: str | None) -> None:
    with database.transaction() as session:
        set_contact_address(session, load_tree(session), vault, unit, email)


def find(database: Database, vault: Vault, unit: str) -> ContactAddressResponse:
    with database.read_only() as session:
        return find_contact_address(session, load_tree(session), vault, unit)
