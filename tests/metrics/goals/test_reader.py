"""Tests that reasons for leaving are shown only for large units."""

import pytest

from tests.metrics.factories import deliver, scoreboard
from tests.metrics.feeds import Metrics

pytestmark = pytest.mark.slow


def test_reasons_for_leaving_are_shown_only_above_branch_level(metrics: Metrics) -> None:
    left = {"unit": "1001", "left_on": "2026-02-01"}
    deliver(
        metrics,
        *(("member_left", {**left, "reason": reason}) for reason in ("unpaid", "exclusion")),
    )

    goals = {unit: scoreboard(metrics, unit)["members_left"] for unit in ("SE", "north", "1001")}

    assert {goal.value for goal in goals.values()} == {1}
    reasons = {"exclusion": 1, "unpaid": 1}
    assert [goal.split for goal in goals.values()] == [reasons, reasons, {}]
