"""Tests that the goal board and the documentation define every goal and figure."""

import json

import pytest

from services.metrics.goals.board_figures import SUMMED_MEASURES
from services.metrics.programme.goals import GOALS
from tests.process import PROJECT

LOCALES = PROJECT / "services/metrics/web/locales"
REPORTED = {
    "days_to_first_task",
    "volunteers",
    "workplaces_reached",
    "young_recruited",
    "union_active_recruited",
    "union_officials_recruited",
}


def meanings(language: str) -> dict[str, str]:
    texts = json.loads((LOCALES / f"{language}.json").read_text(encoding="utf-8"))
    meanings: dict[str, str] = texts["meanings"]
    return meanings


@pytest.mark.parametrize("language", ["sv", "en"])
def test_every_goal_and_figure_has_definition(language: str) -> None:
    assert set(meanings(language)) == {*GOALS, *SUMMED_MEASURES, *REPORTED}


def test_every_definition_on_board_appears_in_documentation() -> None:
    page = " ".join((PROJECT / "docs/goals.md").read_text(encoding="utf-8").split())
    assert [text for text in meanings("en").values() if text not in page] == []
