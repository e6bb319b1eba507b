"""Tests that the import summary accounts for every rejected row."""

from infra.tables.lists import MAX_LISTED, name_rows
from samtal.importing.summary import Summary


def test_rejected_rows_are_grouped_by_reason() -> None:
    summary = Summary(rejected={"Hidden.": [2, 3, 4, 7], "A total.": [9]})
    assert summary.rejections() == ["rows 2-4, 7: Hidden.", "row 9: A total."]


def test_truncated_lists_mention_omitted_rows() -> None:
    summary = Summary(rejected={f"Reason {row}.": [row] for row in range(1, 31)})
    assert summary.rejections()[MAX_LISTED:] == ["rows 21-30: Rejected for other reasons."]
    assert name_rows(range(2, 102, 2)).startswith("50 rows (2, 4, ")
