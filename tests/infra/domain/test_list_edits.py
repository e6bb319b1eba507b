"""Tests that an edit from an old page keeps the newer changes to a list."""

from infra.domain.list_edits import merge_list_edit


def test_edit_adds_and_removes_only_what_the_user_changed() -> None:
    assert merge_list_edit(["a", "c"], ["a", "b"], ["b", "d"]) == ["c", "d"]


def test_repeated_edit_changes_nothing_more() -> None:
    assert merge_list_edit(["c", "d"], ["a", "b"], ["b", "d"]) == ["c", "d"]


def test_edit_without_the_earlier_list_replaces_it() -> None:
    assert merge_list_edit(["a", "c"], None, ["b"]) == ["b"]
