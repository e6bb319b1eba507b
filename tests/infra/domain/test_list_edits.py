import pytest

from infra.domain.list_edits import apply_list_edit


@pytest.mark.parametrize(
    ("stored", "expected"), [("ab", "ac"), ("abd", "adc"), ("b", "c"), ("abc", "ac"), ("", "c")]
)
def test_edit_keeps_what_others_added_and_removed(stored: str, expected: str) -> None:
    edited = apply_list_edit(list(stored), ["a", "b"], ["a", "c"])

    assert edited == list(expected)
    assert apply_list_edit(edited, ["a", "b"], ["a", "c"]) == edited


def test_list_is_replaced_without_its_earlier_value() -> None:
    assert apply_list_edit(["a", "b"], None, ["c"]) == ["c"]
