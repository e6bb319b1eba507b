"""Tests listing the commitments that a unit has not fulfilled yet."""

from datetime import date

from services.metrics.counting.commitments import open_commitments
from tests.metrics.factories import (
    DAYS,
    ONCE,
    YEARLY,
    deliver,
    fulfilled,
)
from tests.metrics.feeds import Metrics


def test_yearly_commitment_is_open_again_in_next_year(metrics: Metrics) -> None:
    deliver(metrics, fulfilled("1001", YEARLY, DAYS[0]), fulfilled("1001", ONCE, DAYS[0]))
    with metrics.database.read_only() as session:
        same_year = open_commitments(session, "1001", "branch", DAYS[0])
        later = open_commitments(session, "1001", "branch", date(DAYS[0].year + 1, 1, 1))
        of_a_club = open_commitments(session, "1001-c", "club", DAYS[0])
    assert len(later) == len(same_year) + 1
    assert {YEARLY} == set(later) - set(same_year)
    assert ONCE not in later
    assert of_a_club == []
