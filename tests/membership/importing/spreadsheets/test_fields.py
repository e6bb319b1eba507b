"""Tests the conversion of CSV rows to request bodies."""

import pytest

from infra.core.errors import Invalid
from infra.validation.schema import schema_of
from services.campaign.conversations.schemas import ConversationRequest
from services.membership.importing.spreadsheets.fields import BodyFields, types_of
from services.membership.member_details.schemas import MemberRequest


@pytest.fixture(scope="module")
def member() -> BodyFields:
    return BodyFields(types_of(schema_of(MemberRequest)))


@pytest.fixture(scope="module")
def conversation() -> BodyFields:
    return BodyFields(types_of(schema_of(ConversationRequest)))


def test_numbers_and_lists_are_converted(conversation: BodyFields) -> None:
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


def test_dotted_column_names_become_nested_fields(member: BodyFields) -> None:
    cells = {"union.organisation": "Kommunal", "union.official": "ja", "affiliations": "ssu"}
    assert member.body(cells) == {
        "union": {"organisation": "Kommunal", "official": True},
        "affiliations": ["ssu"],
    }


def test_phone_number_stays_text(member: BodyFields) -> None:
    assert member.body({"phone": "0701234567"}) == {"phone": "0701234567"}


def test_non_numeric_count_is_refused_with_field_error(conversation: BodyFields) -> None:
    with pytest.raises(Invalid) as refusal:
        conversation.body({"count": "tolv"})
    assert refusal.value.errors == {"count": ["Not a whole number."]}
