"""Tests that voided events no longer count, regardless of event order."""

from itertools import permutations

import pytest

from tests.metrics.counting.test_leader_education import ANNA, BO, POSTS, merged, split
from tests.metrics.counting.test_leader_education import started as elected
from tests.metrics.counting.test_officers import ended, started
from tests.metrics.feeds import Metrics
from tests.metrics.sample_events import DAYS, Told, counted, tell

PLACE = ("1001", "welcome_officer")


def revised(told: Told, revision: int, name: str | None = None) -> Told:
    """Return a copy of the event with the given revision and, optionally, a new name."""
    return name or told[0], {**told[1], "revision": revision}


@pytest.mark.parametrize("order", range(0, 120, 17))
def test_corrected_end_date_replaces_voided_one(metrics: Metrics, order: int) -> None:
    start, end = started(POSTS[0], *PLACE, DAYS[0]), ended(POSTS[0], *PLACE, DAYS[1])
    facts = [
        start,
        end,
        revised(start, 1, "assignment_voided"),
        revised(start, 1),
        revised(ended(POSTS[0], *PLACE, DAYS[3]), 1),
    ]
    tell(metrics, *list(permutations(facts))[order])

    days = [counted(metrics, ("welcome_officers",), day) for day in (DAYS[2], DAYS[3])]
    assert [bool(each) for each in days] == [True, False]


def test_voided_assignment_does_not_count_as_first_task(metrics: Metrics) -> None:
    start = started(POSTS[0], *PLACE, DAYS[0])
    start[1].update(first=True, days_since_joined=5)
    tell(metrics, revised(start, 1, "assignment_voided"), start)

    assert counted(metrics, ("welcome_officers", "first_task"), DAYS[5]) == {}


@pytest.mark.parametrize("order", range(6))
def test_voiding_merge_restores_each_members_posts(metrics: Metrics, order: int) -> None:
    tell(metrics, elected(POSTS[0], ANNA, "1001", DAYS[0]))
    merge = merged(ANNA, BO)
    void = {"member_id": str(ANNA), "into_id": str(BO), "revision": 1}
    facts = [merge, ("merge_voided", void), elected(POSTS[1], BO, "1002", DAYS[0])]
    tell(metrics, *list(permutations(facts))[order])

    assert [split(metrics, unit) for unit in ("SE", "1001")] == [{"due": 2}, {"due": 1}]


def test_mentorship_counts_again_after_its_end_is_voided(metrics: Metrics) -> None:
    start = {"unit": "1001", "started_on": str(DAYS[0])}
    end = {"unit": "1001", "ended_on": str(DAYS[1])}
    tell(metrics, ("mentorship_voided", {**start, **end}), ("mentorship_started", start))
    tell(metrics, ("mentorship_ended", end), ("mentorship_started", start))

    assert counted(metrics, ("mentorships",), DAYS[5])["SE", "mentorships"] == 1
