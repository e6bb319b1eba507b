"""Tests that a person who registers twice in the same unit stays one prospect."""

from datetime import date, timedelta
from typing import Any

import pytest

from infra.database import Database
from services.membership.joining.prospects.queries import decrypt_prospect
from services.membership.member_details.vault import Vault
from tests.membership.factories.members import published_events
from tests.membership.factories.prospects import (
    CONSENT,
    create_prospect,
    decline_prospect,
    stored_prospect,
)

LATER = CONSENT + timedelta(days=40)
ANNA: dict[str, Any] = {"name": "Anna Ek", "email": "anna@example.se", "phone": None}


def test_repeat_registration_adds_details_to_existing_prospect(
    database: Database, vault: Vault
) -> None:
    first = create_prospect(database, vault, **ANNA, interests=["skola"])
    again = {"name": "anna", "email": "Anna@Example.se", "phone": "+46701112233"}
    second = create_prospect(
        database, vault, **again, interests=["vård", "skola"], consent_at=LATER
    )

    assert second.id == first.id
    prospect = stored_prospect(database, first.id)
    assert prospect.interests == ["skola", "vård"]
    assert prospect.registered_on == CONSENT.date()
    assert prospect.heard_on == LATER.date()
    assert decrypt_prospect(vault, prospect)["phone"] == "+46701112233"
    assert decrypt_prospect(vault, prospect)["name"] == "Anna Ek"
    assert (
        create_prospect(database, vault, name=None, email=None, phone="+46701112233").id == first.id
    )
    assert [name for name, _ in published_events(database)] == ["prospect_registered"]


@pytest.mark.parametrize(
    "changes",
    [{"name": "Bo Ek"}, {"unit": "1281"}, {"email": "bo@example.se"}, {"email": None}],
    ids=["relative", "other unit", "other address", "no address"],
)
def test_new_prospect_is_created_if_identifying_details_differ(
    database: Database, vault: Vault, changes: dict[str, Any]
) -> None:
    first = create_prospect(database, vault, **ANNA)
    assert create_prospect(database, vault, **{**ANNA, **changes}).id != first.id


def test_person_who_declined_can_register_as_new_prospect(database: Database, vault: Vault) -> None:
    first = create_prospect(database, vault, **ANNA)
    decline_prospect(database, first.id, date(2024, 3, 2))
    assert create_prospect(database, vault, **ANNA, consent_at=LATER).id != first.id
