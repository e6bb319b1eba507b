"""Which differences from a format's stored answer fail a test, and how to allow one."""

import pytest

from tests.samtal.backup.formats import comparison

ANNA = {"name": "Anna", "paid": True}
BO = {"name": "Bo", "paid": False}
RENAMED_ROWS = [{"name": "Anna", "has_paid": True}, {"name": "Bo", "has_paid": False}]


def compare(rows: list[dict], number: int = 2) -> list[str]:
    question = {"operation": "shop GET /fees", "answer": {"items": [ANNA, BO]}}
    return list(comparison.differences(question, {"items": rows}, number))


def test_new_field_and_order_make_no_difference() -> None:
    assert compare([BO | {"since": 2020}, ANNA]) == []


@pytest.mark.parametrize(
    ("rows", "said"),
    [
        ([ANNA], 'items.name: was "Bo", and is gone'),
        ([ANNA, BO, BO], 'items.name: was absent, and is "Bo"'),
        ([ANNA, BO | {"paid": None}], "items.paid: was false, and is null"),
        ([ANNA | {"paid": False}, BO | {"paid": True}], "has the same values, but in other rows"),
        (RENAMED_ROWS, "items.paid: was true, false, and is gone"),
    ],
)
def test_lost_or_changed_data_is_named(rows: list[dict], said: str) -> None:
    assert compare(rows)[0] == f"shop GET /fees {said}"


def test_listed_change_does_not_cover_later_formats(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(comparison, "CHANGED", {2: {"shop * items.paid": "removed"}})
    assert compare(RENAMED_ROWS, number=1) == compare(RENAMED_ROWS, number=2) == []
    assert compare(RENAMED_ROWS, number=3) != []


def test_renamed_field_keeps_its_value(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(comparison, "RENAMED", {2: {"shop * items.paid": "has_paid"}})
    assert compare(RENAMED_ROWS) == []
    assert compare([row | {"has_paid": True} for row in RENAMED_ROWS]) != []
