"""What became of each row of a file."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field

MAX_LISTED = 20


@dataclass
class Summary:
    counts: Counter[str] = field(default_factory=Counter)
    """The number of rows by the status that they got."""
    rejected: dict[str, list[int]] = field(default_factory=lambda: defaultdict(list))
    """The numbers of the rejected rows, by reason."""

    def rejections(self) -> list[str]:
        """A line for each of the first reasons, and one for the other rows."""
        reasons = list(self.rejected.items())
        lines = [f"{name_rows(rows)}: {reason}" for reason, rows in reasons[:MAX_LISTED]]
        if others := sorted(row for _, rows in reasons[MAX_LISTED:] for row in rows):
            lines.append(f"{name_rows(others)}: Rejected for other reasons.")
        return lines


def name_rows(numbers: Sequence[int]) -> str:
    """Ascending numbers as "row 2" or "rows 2-4, 7"."""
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
    """The first names, and how many more there are."""
    more = f" and {len(names) - MAX_LISTED} more" if len(names) > MAX_LISTED else ""
    return ", ".join(names[:MAX_LISTED]) + more
