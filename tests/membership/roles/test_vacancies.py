"""Tests for listing the required officer roles that units have not filled."""

from datetime import date

import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from services.membership.roles.vacancies import vacancies_of_units
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import apply_units, edition_unit, seed_member, small_edition


@pytest.fixture
def small_with_club(empty: Database) -> Database:
    """A database with the small test organisation and one club."""
    with empty.transaction() as session:
        edition = [*small_edition(), edition_unit("0001-ssu", "club", "0001")]
        apply_units(session, edition)
    return empty


def vacancies_of(database: Database, unit: str = "SE") -> list[tuple[str, str]]:
    """Return the vacancies of a unit and its descendants."""
    with database.read_only() as session:
        roles = vacancies_of_units(session, load_tree(session).subtree(unit))
    return [(code, role) for code in roles for role in roles[code]]


def test_required_roles_depend_on_unit_kind(small_with_club: Database) -> None:
    assert vacancies_of(small_with_club, "norr") == [
        ("0001", "programme_officer"),
        ("0001", "union_leader"),
        ("0001", "welcome_officer"),
        ("0001-by", "welcome_officer"),
        ("0002", "programme_officer"),
        ("0002", "union_leader"),
        ("0002", "welcome_officer"),
        ("norr", "welcome_officer"),
    ]
    assert len(vacancies_of(small_with_club)) == 12


def test_role_is_vacant_again_after_role_ends(small_with_club: Database, vault: Vault) -> None:
    holder = seed_member(small_with_club, vault, unit="0003")
    role = {"role": "welcome_officer", "unit": "0003"}
    held_role = create_role(small_with_club, role_request(holder, **role)).value

    assert ("0003", "welcome_officer") not in vacancies_of(small_with_club)
    with small_with_club.transaction() as session:
        end_role(session, locked(session, HeldRole, held_role.id), date(2024, 9, 1))
    assert ("0003", "welcome_officer") in vacancies_of(small_with_club)


def test_closed_unit_has_no_vacancies(small_with_club: Database) -> None:
    with small_with_club.transaction() as session:
        closing = UnitPatch(on=date(2025, 3, 1), open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "0003", closing)

    assert vacancies_of(small_with_club, "syd") == [("syd", "welcome_officer")]
