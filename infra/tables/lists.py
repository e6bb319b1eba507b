"""Shortens long lists in messages."""

from collections.abc import Sequence

MAX_LISTED = 20


def name_rows(numbers: Sequence[int]) -> str:
    """Format ascending row numbers as "row 2" or "rows 2-4, 7"."""
    runs = list_runs(numbers)
    if runs.endswith("…"):
        return f"{len(numbers)} rows ({runs})"
    return f"{'row' if len(numbers) == 1 else 'rows'} {runs}"


def list_runs(numbers: Sequence[int]) -> str:
    """Format ascending numbers as "2-4, 7". After MAX_LISTED runs, the list ends with "…"."""
    runs: list[list[int]] = []
    for number in numbers:
        if runs and runs[-1][-1] == number - 1:
            runs[-1][1:] = [number]
        else:
            runs.append([number])
    names = ["-".join(map(str, run)) for run in runs[:MAX_LISTED]]
    return ", ".join(names) + (", …" if len(runs) > MAX_LISTED else "")


def list_some(names: Sequence[str]) -> str:
    """Join up to MAX_LISTED names with commas, followed by "and N more" if needed."""
    more = f" and {len(names) - MAX_LISTED} more" if len(names) > MAX_LISTED else ""
    return ", ".join(names[:MAX_LISTED]) + more
