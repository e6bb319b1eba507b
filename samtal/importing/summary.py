"""Summarises the outcome of an import."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field

MAX_LISTED = 20


@dataclass
class Summary:
    counts: Counter[str] = field(default_factory=Counter)
    """The number of rows for each result status."""
    rejected: dict[str, list[int]] = field(default_factory=lambda: defaultdict(list))
    """The row numbers of rejected rows, grouped by reason."""

    def rejections(self) -> list[str]:
        """Return one line per rejection reason. Reasons beyond MAX_LISTED share one line."""
        reasons = list(self.rejected.items())
        lines = [f"{name_rows(rows)}: {reason}" for reason, rows in reasons[:MAX_LISTED]]
        if others := sorted(row for _, rows in reasons[MAX_LISTED:] for row in rows):
            lines.append(f"{name_rows(others)}: Rejected for other reasons.")
        return lines


def name_rows(numbers: Sequence[int]) -> str:
    """Format ascending row numbers as "row 2" or "rows 2-4, 7"."""
    runs: list[list[int]] = []
    for number in numbers:
        if runs and runs[-1][-1] == number - 1:
            runs[-1][1:] = [number]
        else:
            runs.append([number])
    names = ["-".join(map(str, run)) for run in runs]
    if len(names) > MAX_LISTED:
        return f"{len(numbers)} rows ({', '.join(names[:MAX_LISTED])}, …)"
    return f"{'row' if len(numbers) == 1 else 'rows'} {', '.join(names)}"


def list_some(names: Sequence[str]) -> str:
    """Join up to MAX_LISTED names with commas, followed by "and N more" if needed."""
    more = f" and {len(names) - MAX_LISTED} more" if len(names) > MAX_LISTED else ""
    return ", ".join(names[:MAX_LISTED]) + more
