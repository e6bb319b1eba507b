"""Tests what a field such as `logged_by` accepts."""

import pytest
from marshmallow import ValidationError

from infra.domain.person_references import PersonReference
from infra.security import context

MEMBER_ID = "019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5"


@pytest.mark.parametrize("text", [MEMBER_ID, "7", "104233", "81234567", "atlas"])
def test_id_number_or_own_subject_is_accepted(text: str) -> None:
    with context.use_context(context.NOTHING.of("atlas", "SE")):
        assert PersonReference().deserialize(text) == text


def test_id_is_stored_as_an_erasure_looks_for_it() -> None:
    assert PersonReference().deserialize(MEMBER_ID.upper()) == MEMBER_ID


@pytest.mark.parametrize(
    "text",
    [
        *("Zelda Kanarie", "zelda", "zelda7", "zelda@example.org"),
        *("0701740605", "701740605", "46701740605", "004520123456", "4520123456"),
        *("199001010017", "9001010017", "900101-0017"),
    ],
)
def test_name_telephone_or_personal_number_is_refused(text: str) -> None:
    with pytest.raises(ValidationError, match="Send the person's id"):
        PersonReference().deserialize(text)
