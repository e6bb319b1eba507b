"""Tests the detection of duplicate conversations and completions within one file."""

import pytest

from infra.core.errors import Invalid
from samtal.importing.importer import remember_or_reject_repeat


@pytest.mark.parametrize("field", ["id", "member_id"])
def test_second_row_with_same_identity_is_refused(field: str) -> None:
    first_rows: dict[tuple[str, str], int] = {}
    remember_or_reject_repeat(first_rows, 2, {field: "a", "session_id": "s"})
    with pytest.raises(Invalid) as raised:
        remember_or_reject_repeat(first_rows, 5, {field: "A", "session_id": "s"})
    assert raised.value.errors[field][0].startswith("Row 2 has the same")
