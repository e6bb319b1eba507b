"""A member whose deadline has not passed is not counted against the unit."""

from datetime import date

import pytest

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.metrics.goals.programme import GOALS
from services.metrics.trends.series import goal_series
from tests.metrics.factories import increment, scoreboard
from tests.metrics.feeds import Metrics

DEADLINE = date(2027, 5, 19)


@pytest.mark.parametrize("kind", ["member_education", "digital_introduction"])
@pytest.mark.parametrize(
    ("today", "value", "status", "waiting"),
    [
        (date(2027, 1, 2), 1, "met", 6),
        (DEADLINE, 1, "met", 6),
        (date(2027, 5, 20), 0.666667, "behind", 0),
    ],
)
def test_course_offer_counts_as_missing_only_after_its_deadline(
    metrics: Metrics,
    monkeypatch: pytest.MonkeyPatch,
    kind: str,
    today: date,
    value: float,
    status: str,
    waiting: int,
) -> None:
    monkeypatch.setattr(clock, "now", lambda: clock.start_of(today))
    key = f"{kind}_offered"
    may = (date(2027, 5, 1), date(2027, 5, 31), "month")
    with metrics.database.transaction() as session:
        increment(session, "1001", f"{kind}.due", DEADLINE, 18)
        increment(session, "1001", f"{kind}.met", DEADLINE, 12)
        (point,) = goal_series(session, load_tree(session), GOALS[key], "1001", may, today).points
    goal = scoreboard(metrics, "1001", 2027, today)[key]
    assert goal.value == value
    assert goal.status == status
    assert goal.split.get("waiting", 0) == waiting
    assert point.value == goal.value
