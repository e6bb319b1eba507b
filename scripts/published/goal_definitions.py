"""Generates the table of goals in docs/goals.md, with the definitions that the goal board shows."""

from collections.abc import Iterator

from infra.programme.loader import DEFAULT, find_folder, load_programme


def goals_table() -> Iterator[str]:
    """Yield the table of the default programme's goals."""
    yield "| goal | key | definition |"
    yield "| --- | --- | --- |"
    for key, goal in load_programme(find_folder(DEFAULT)).goals.items():
        meaning = goal.meaning["en"] if goal.meaning else ""
        yield f"| {goal.name['en']} | `{key}` | {meaning} |"
