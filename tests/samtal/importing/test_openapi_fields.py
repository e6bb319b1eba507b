"""Tests the conversion of CSV rows to request bodies."""

import pytest

from infra.errors import Invalid
from infra.http import openapi
from samtal.importing.openapi_fields import OpenApiFields
from services.campaign.service import CampaignService
from services.membership.service import MembershipService


@pytest.fixture(scope="module")
def member() -> OpenApiFields:
    return OpenApiFields(openapi.document(MembershipService), "/members")


@pytest.fixture(scope="module")
def conversation() -> OpenApiFields:
    return OpenApiFields(openapi.document(CampaignService), "/conversations")


def test_numbers_and_lists_are_converted(conversation: OpenApiFields) -> None:
    cells = {
        "id": "0123",
        "unit": "0114",
        "count": "12",
        "topics": "skola| vård |",
        "workplace": "",
    }
    assert conversation.body(cells) == {
        "id": "0123",
        "unit": "0114",
        "count": 12,
        "topics": ["skola", "vård"],
    }


def test_dotted_column_names_become_nested_fields(member: OpenApiFields) -> None:
    cells = {"union.organisation": "Kommunal", "union.official": "ja", "affiliations": "ssu"}
    assert member.body(cells) == {
        "union": {"organisation": "Kommunal", "official": True},
        "affiliations": ["ssu"],
    }


def test_phone_number_stays_text(member: OpenApiFields) -> None:
    assert member.body({"phone": "0701234567"}) == {"phone": "0701234567"}


def test_non_numeric_count_is_refused_with_field_error(conversation: OpenApiFields) -> None:
    with pytest.raises(Invalid) as refusal:
        conversation.body({"count": "tolv"})
    assert refusal.value.errors == {"count": ["Not a whole number."]}
