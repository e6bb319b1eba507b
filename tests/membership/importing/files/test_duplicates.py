"""Tests the detection of duplicate rows within one import file."""

import pytest

from infra.errors import Invalid
from services.membership.importing.files.items import Duplicates

BO = {"name": "Bo Ek", "phone": "0701740605"}


@pytest.mark.parametrize(
    ("first", "second", "field"),
    [
        (
            {"personal_number": "19610102-9806"},
            {"personal_number": "6101029806"},
            "personal_number",
        ),
        (
            {"member_number": "7", "name": "Bo"},
            {"member_number": "7", "name": "Al"},
            "member_number",
        ),
        (BO, {"name": "BO EK", "phone": "+46 70 174 06 05"}, "phone"),
        ({"member_id": "a", "session_id": "s"}, {"member_id": "A", "session_id": "s"}, "member_id"),
    ],
)
def test_second_row_with_same_identity_is_refused(first: dict, second: dict, field: str) -> None:
    duplicates = Duplicates()
    for _ in range(2):
        duplicates.check(2, first)
        with pytest.raises(Invalid) as raised:
            duplicates.check(5, second)
        assert raised.value.errors[field][0].startswith("Row 2 has the same")


def test_family_members_may_share_phone_number() -> None:
    duplicates = Duplicates()
    duplicates.check(2, {**BO, "personal_number": "196101029806"})
    duplicates.check(3, {**BO, "personal_number": "198501019809"})
    duplicates.check(4, {**BO, "name": "Al Ek"})
    with pytest.raises(Invalid):
        duplicates.check(5, BO)


def test_second_welcome_officer_of_a_unit_is_rejected() -> None:
    duplicates = Duplicates()
    for number, unit in enumerate(("SE", "SE", "1281", "1280"), start=1):
        duplicates.check(number, {"unit": "1280", "post_unit": unit, "posts": ["welcome_officer"]})
    with pytest.raises(Invalid, match="Row 4"):
        duplicates.check(5, {"unit": "1280", "posts": ["chair", "welcome_officer"]})
