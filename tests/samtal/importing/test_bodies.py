"""Tests the conversion of CSV rows to request bodies."""

import pytest

from infra.core.errors import Invalid
from infra.tables.fields import types_of
from infra.validation.schema import schema_of
from samtal.importing.importer import build_body
from services.campaign.conversations.schemas import ConversationRequest

CONVERSATION = types_of(schema_of(ConversationRequest))


def test_numbers_and_lists_are_converted() -> None:
    cells = {
        "id": "0123",
        "unit": "0114",
        "count": "12",
        "topics": "skola| vård |",
        "workplace": "",
    }
    assert build_body(CONVERSATION, cells) == {
        "id": "0123",
        "unit": "0114",
        "count": 12,
        "topics": ["skola", "vård"],
    }


def test_non_numeric_count_is_refused_with_field_error() -> None:
    with pytest.raises(Invalid) as refusal:
        build_body(CONVERSATION, {"count": "tolv"})
    assert refusal.value.errors == {"count": ["Not a whole number."]}
