"""Generates the tables in docs/goals.md, with the definitions that the goal board shows."""

import re
from collections.abc import Iterator
from pathlib import Path

from infra.programme.loader import DEFAULT, find_folder, load_programme
from infra.programme.vocabulary import FIGURES

PROJECT = Path(__file__).resolve().parents[2]


def goals_table() -> Iterator[str]:
    """Yield the table of the default programme's goals."""
    yield "| goal | key | definition |"
    yield "| --- | --- | --- |"
    for key, goal in load_programme(find_folder(DEFAULT)).goals.items():
        meaning = goal.meaning["en"] if goal.meaning else ""
        yield f"| {goal.name['en']} | `{key}` | {meaning} |"


def figures_table() -> Iterator[str]:
    """Yield the table of the figures that have no target."""
    names = screen_texts("en", "name")
    meanings = screen_texts("en", "meaning")
    yield "| figure | key | definition |"
    yield "| --- | --- | --- |"
    for key in FIGURES:
        yield f"| {names[key]} | `{key}` | {meanings[key]} |"


def screen_texts(language: str, kind: str) -> dict[str, str]:
    """Return the web application's texts `goals.KIND.KEY` by key. `kind` is name or meaning."""
    files = sorted(PROJECT.glob(f"web/**/texts/**/{language}.js"))
    catalogue = "".join(path.read_text(encoding="utf-8") for path in files)
    return dict(re.findall(rf'"goals\.{kind}\.(\w+)":\s+"(.+)"', catalogue))
