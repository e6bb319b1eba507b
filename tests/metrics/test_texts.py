"""Tests that the goal board defines every figure, and that every counter is documented."""

import re

import pytest

from infra.programme.counters import COUNTERS, OWN
from infra.programme.vocabulary import FIGURES
from services.metrics.counting.reported_totals import SEGMENTS, UNION_SEGMENTS, YEARLY_TOTALS
from services.metrics.goals.figures import SUMMED_MEASURES
from tests.support.process import PROJECT

KEYS = {*SUMMED_MEASURES, *YEARLY_TOTALS, *SEGMENTS, *UNION_SEGMENTS, "days_to_first_task"}


def screen_texts(language: str, kind: str) -> dict[str, str]:
    """Return the web application's texts `goals.KIND.KEY` by key. `kind` is name or meaning."""
    files = sorted(PROJECT.glob(f"web/**/texts/**/{language}.js"))
    catalogue = "".join(path.read_text(encoding="utf-8") for path in files)
    return dict(re.findall(rf'"goals\.{kind}\.(\w+)":\s+"(.+)"', catalogue))


@pytest.mark.parametrize("language", ["sv", "en"])
def test_every_figure_has_name_and_definition(language: str) -> None:
    assert set(screen_texts(language, "meaning")) == KEYS == set(FIGURES)
    assert set(screen_texts(language, "name")) >= KEYS


def test_every_counter_is_in_the_documented_table() -> None:
    page = (PROJECT / "docs/goals.md").read_text(encoding="utf-8")
    first_cells = " ".join(re.findall(r"^\| ([^|]+)", page, re.MULTILINE))
    missing = set(COUNTERS) - set(re.findall(r"`(\w+)", first_cells))
    assert missing == set(), "Add these counters to the table in docs/goals.md."


def test_every_counter_has_a_button_on_its_goals_page() -> None:
    source = (PROJECT / "web/screens/goals/next_step.js").read_text(encoding="utf-8")
    table = source.partition("const STEPS = {")[2].partition("\n};")[0]
    counters = set(re.findall(r"^  (\w+):", table, re.MULTILINE))
    # The party's own counters are reported on the goal's page itself.
    assert counters == set(COUNTERS) - {OWN}, "Give each counter an entry in STEPS."


def test_every_goals_button_needs_the_scope_of_its_screen() -> None:
    def screens_in(file: str) -> set[tuple[str, str]]:
        source = (PROJECT / file).read_text(encoding="utf-8")
        return set(re.findall(r'path: "(.+?)",[^}]*?scope: "(.+?)"', source))

    linked = screens_in("web/screens/goals/next_step.js")
    assert ("/courses", "training:write") in linked
    assert linked <= screens_in("web/routes.js")
