"""Tests how benchmark results are judged and shown. The benchmarks themselves are run manually."""

import json

import pytest

from bench import report, write_costs
from bench.limits import AT_LEAST, AT_MOST, STATEMENTS_AND_COMMITS
from bench.results import limit_row, speed_row
from bench.summary import render_summary


def test_published_figures_match_the_stored_results() -> None:
    results = json.loads(report.RESULTS.read_text(encoding="utf-8"))
    assert report.render_table(results) in report.DOCUMENT.read_text(encoding="utf-8")
    assert report.render_chart(results) == report.CHART.read_text(encoding="utf-8")
    assert render_summary(results) in report.README.read_text(encoding="utf-8")


@pytest.mark.parametrize(("excess", "is_met"), [((0, 0), True), ((1, 0), False), ((0, 1), False)])
def test_write_must_meet_both_of_its_limits(excess: tuple[int, int], is_met: bool) -> None:
    name = "conversation, alone"
    cost = [sum(pair) for pair in zip(STATEMENTS_AND_COMMITS[name], excess, strict=True)]
    [row] = write_costs.rows({"statements_and_commits": {name: cost}})
    assert row.is_met is is_met


@pytest.mark.parametrize("machine_speed", [1, 1000])
@pytest.mark.parametrize(("share_of_limit", "is_met"), [(0.99, False), (1.01, True)])
def test_verdict_ignores_the_machine_and_a_disturbed_round(
    machine_speed: int, share_of_limit: float, is_met: bool
) -> None:
    ours = [machine_speed * share_of_limit * AT_LEAST["counting, pika"]] * 3
    theirs = [machine_speed, machine_speed / 10, machine_speed]
    assert speed_row("counting", ours, theirs, "counting, pika").is_met is is_met


@pytest.mark.parametrize(("excess", "is_met"), [(0, True), (1, False)])
def test_count_may_reach_its_limit(excess: int, is_met: bool) -> None:
    name = "requests of a public page"
    assert limit_row("page", AT_MOST[name] + excess, "requests", name).is_met is is_met
