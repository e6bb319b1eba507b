"""Tests the conversion of CSV rows to request bodies."""

import pytest

from infra.core.errors import Invalid
from infra.tables.days import Days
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
    assert build_body(CONVERSATION, cells, Days([], {})) == {
        "id": "0123",
        "unit": "0114",
        "count": 12,
        "topics": ["skola", "vård"],
    }


def test_choice_is_read_in_any_case_and_other_text_keeps_its_capitals() -> None:
    body = build_body(CONVERSATION, {"arena": "Door", "workplace": "SSAB"}, Days([], {}))
    assert body == {"arena": "door", "workplace": "SSAB"}


@pytest.mark.parametrize(
    ("text", "message"),
    [("tolv", "Not a whole number."), ("", "Is empty. Write the number, or remove the row.")],
)
def test_count_that_is_no_number_is_refused_with_field_error(text: str, message: str) -> None:
    with pytest.raises(Invalid) as refusal:
        build_body(CONVERSATION, {"count": text}, Days([], {}))
    assert refusal.value.errors == {"count": [message]}
