"""Tests that name search tolerates casual spelling, for both members and prospects."""

from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.joining.prospects.retention import delete_old_prospects
from services.membership.member_details.name_index import ProspectNameWord
from services.membership.member_details.vault import Vault
from services.membership.register.lists.search import (
    SearchRequest,
    search_members,
    search_prospects,
)
from tests.membership.factories.members import create_member
from tests.membership.factories.prospects import create_prospect

pytestmark = pytest.mark.slow


def search(database: Database, vault: Vault, name: str) -> set[UUID]:
    details = dict.fromkeys(("unit", "phone", "email", "personal_number", "member_number"))
    request = SearchRequest(name=name, **details)
    with database.read_only() as session:
        tree = load_tree(session)
        members = search_members(session, tree, vault, "1280", request)
        prospects = search_prospects(session, tree, vault, "1280", request)
        return {member.id for member in members} | {prospect.id for prospect in prospects}


@pytest.mark.parametrize(
    ("name", "finding", "missing"),
    [
        ("Eva-Britt D\u00b4Angelo", ["Evabritt", "Britt", "dangelo", "D'Angelo"], ["Evad"]),
        ("Linnéa Lindén", ["Linnea", "Linden", "li", "lin", "linde L"], ["Linnes", "nea", "Lis"]),
        ("Jan Müller", ["Muller", "MÜL"], ["Mullers", "Jan X"]),
        ("Søren Bjørk", ["Sören Björk", "bjork soren"], ["Sören Ek"]),
        ("Łukasz Kjær-Groß", ["Lukasz", "Kjär", "Kjaer", "Kjær", "gross"], ["Kjer"]),
        ("Pat O'Brien", ["O\u2019Brien", "OBrien", "brien"], ["Obrian"]),
        ("Ольга 王", ["оль", "王"], ["李"]),
    ],
)
def test_search_matches_word_prefixes_regardless_of_accents(
    any_database: Database, vault: Vault, name: str, finding: list[str], missing: list[str]
) -> None:
    both = {
        create_member(any_database, vault, name=name).id,
        create_prospect(any_database, vault, name=name).id,
    }

    for typed in finding:
        assert both <= search(any_database, vault, typed), typed
    for typed in missing:
        assert not both & search(any_database, vault, typed), typed


def test_search_reads_on_after_the_first_candidates(
    any_database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.register.lists.search.CANDIDATES_PER_PART", 2)
    members = {create_member(any_database, vault, name="Ylva Quist").id for _ in range(5)}

    assert search(any_database, vault, "Quist") == members


def test_reregistered_prospect_is_found_by_new_name(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault, name="Kim Ek")
    create_prospect(database, vault, name="Kim Lund")

    assert search(database, vault, "Lund") == {prospect.id}
    assert search(database, vault, "Ek") == set()


def test_prospect_is_removed_from_name_index_after_joining_or_expiring(
    database: Database, vault: Vault
) -> None:
    def indexed() -> set[UUID]:
        with database.read_only() as session:
            return set(session.scalars(select(ProspectNameWord.prospect_id)))

    joins = create_prospect(database, vault)
    expires = create_prospect(database, vault)
    create_member(database, vault, prospect_id=joins.id)
    assert indexed() == {expires.id}

    with database.transaction() as session:
        delete_old_prospects(session, clock.today())
    assert indexed() == set()
