"""Tests filtering member and prospect lists by interest and competence."""

from typing import Any

import pytest

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.validation.schema import load
from services.membership.joining.prospects.queries import list_prospects_to_contact
from services.membership.joining.prospects.schemas import ProspectsQuery
from services.membership.member_details.queries import MembersQuery, list_members
from services.membership.member_details.vault import Vault
from tests.membership.factories.members import seed_member
from tests.membership.factories.prospects import create_prospect
from tests.support.typed_requests import request_of


def test_members_can_be_filtered_by_interest_and_competence(
    any_database: Database, vault: Vault
) -> None:
    recent = {"unit": "1281", "joined_on": clock.today(), "paid_until": clock.today()}
    care = seed_member(
        any_database, vault, interests=["vård", "skola"], competences=["ekonomi"], **recent
    )
    school = seed_member(any_database, vault, interests=["skola"], **recent)
    unknown = seed_member(any_database, vault, **recent)

    def listed(**changes: Any) -> set[Any]:
        query = request_of(MembersQuery, {"unit": "1281", **changes})
        with any_database.read_only() as session:
            return {member.id for member in list_members(session, load_tree(session), query).items}

    assert listed(interest="vård") == {care}
    assert listed(interest="skola") == {care, school}
    assert listed(interest="skola", competence="ekonomi") == {care}
    assert listed(mapped=False) == {unknown}
    assert listed(mapped=True) == {care, school}
    with pytest.raises(Invalid) as refused:
        listed(competence="skola")
    assert set(refused.value.errors) == {"competence"}


def test_prospects_are_listed_by_interest_and_source(database: Database, vault: Vault) -> None:
    care = create_prospect(database, vault, interests=["vård"], source="union")
    create_prospect(database, vault, interests=["skola"])

    def listed(**changes: Any) -> list[Any]:
        with database.read_only() as session:
            query = request_of(ProspectsQuery, {"unit": "1280", **changes})
            return [
                prospect.id
                for prospect in list_prospects_to_contact(session, load_tree(session), query).items
            ]

    assert listed(interest="vård") == listed(source="union") == [care.id]
    assert listed(interest="vård", source="digital") == []


def test_filter_translates_outdated_interest_to_current_name() -> None:
    assert load(ProspectsQuery, {"unit": "1280", "interest": "jobb"}).interest == "arbete"
