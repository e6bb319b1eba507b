"""Summarises the outcome of an import."""

from collections import defaultdict
from dataclasses import dataclass, field

from infra.tables.lists import MAX_LISTED, name_rows


@dataclass
class Summary:
    counts: dict[str, int] = field(default_factory=dict)
    """The number of rows for each result status."""
    rejected: dict[str, list[int]] = field(default_factory=lambda: defaultdict(list))
    """The row numbers of rejected rows, grouped by reason."""
    with_dropped_topics: list[int] = field(default_factory=list)
    """The numbers of the rows that were imported without some of their topics."""

    def omissions(self) -> list[str]:
        if not self.with_dropped_topics:
            return []
        rows = name_rows(self.with_dropped_topics)
        return [f"Topics that the party's or the campaign's list lacks are not counted: {rows}."]

    def totals(self) -> str:
        return ", ".join(f"{count} {status}" for status, count in self.counts.items())

    def rejections(self) -> list[str]:
        """Return one line per rejection reason. Reasons beyond MAX_LISTED share one line."""
        reasons = list(self.rejected.items())
        lines = [f"{name_rows(rows)}: {reason}" for reason, rows in reasons[:MAX_LISTED]]
        if others := sorted(row for _, rows in reasons[MAX_LISTED:] for row in rows):
            lines.append(f"{name_rows(others)}: Rejected for other reasons.")
        return lines
