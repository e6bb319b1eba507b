"""Tests the detection of duplicate conversations and completions within one file."""

import pytest

from infra.core.errors import Invalid
from services.membership.importing.files.items import Duplicates


@pytest.mark.parametrize("field", ["id", "member_id"])
def test_second_row_with_same_identity_is_refused(field: str) -> None:
    duplicates = Duplicates()
    for _ in range(2):
        duplicates.check(2, {field: "a", "session_id": "s"})
        with pytest.raises(Invalid) as raised:
            duplicates.check(5, {field: "A", "session_id": "s"})
        assert raised.value.errors[field][0].startswith("Row 2 has the same")
