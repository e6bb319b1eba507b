"""Tests how an import recognises the member whom `samtal setup` registered."""

import pytest

from infra.database import Database
from infra.security import context
from services.membership.importing.rows.first_chair import SETUP
from services.membership.member_details.same_person import is_same_name
from services.membership.member_details.vault import Vault
from tests.membership.factories.imports import DEPARTURE, Register

CHAIR = {"name": "Kristina Öberg", "email": "oberg@example.org", "unit": "1266"}
ROW = {**CHAIR, "joined_on": "1998-05-04", "member_number": "7003"}


@pytest.fixture
def register(database: Database, vault: Vault) -> Register:
    register = Register(database, vault)
    with context.use_context(context.NOTHING.of(SETUP, "SE")):
        register.add({**CHAIR, "joined_on": "2024-01-01"})
    return register


@pytest.mark.parametrize(
    ("name", "is_same"),
    [
        ("OEBERG, Christina", True),
        ("Anna Kristina Öberg-Lind", True),
        ("Kristian Öberg", False),
        ("Kristina Lind", False),
        ("Öberg", False),
    ],
)
def test_names_may_differ_in_spelling_and_further_parts(name: str, is_same: bool) -> None:
    assert is_same_name(name, "Kristina Öberg") == is_same


def test_only_the_first_row_corrects_the_joining_unit(register: Register) -> None:
    (chair,) = register.store({**ROW, "name": "Christina Oberg", "unit": "0180"})
    assert chair.status == "changed"
    stored = register.read(chair.member.id)
    assert stored.joined_unit == "0180"
    assert stored.unit == "0180"
    assert stored.moved_on is None
    assert stored.registered_by != SETUP
    earlier = {**ROW, "name": "Christina Oberg"}
    assert register.status(earlier) == "changed"
    stored = register.read(chair.member.id)
    assert stored.joined_unit == "0180"
    assert stored.unit == "1266"


def test_relative_with_same_address_is_not_the_chair(register: Register) -> None:
    relative = {**ROW, "name": "Kristian Öberg", "member_number": "7002"}
    outcomes = register.store(relative, {**ROW, "name": "Christina Öberg"})
    assert [outcome.status for outcome in outcomes] == ["created", "changed"]


def test_row_of_a_former_member_is_no_first_row(register: Register) -> None:
    assert register.status({**ROW, **DEPARTURE, "name": "Christina Oberg"}) == "created"
