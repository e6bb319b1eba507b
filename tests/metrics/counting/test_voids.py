"""Tests that voided events no longer count, regardless of event order."""

from datetime import date
from itertools import permutations

import pytest

from tests.metrics.factories import (
    ANNA,
    BO,
    DAYS,
    ROLE_IDS,
    SampleEvent,
    deliver,
    elected,
    leader_split,
    merged,
    nonzero_counters,
    role_ended,
    role_started,
)
from tests.metrics.feeds import Metrics

pytestmark = pytest.mark.slow

PLACE = ("1001", "welcome_officer")


def revised(event: SampleEvent, revision: int, name: str | None = None) -> SampleEvent:
    """Return a copy of the event with the given revision and, optionally, a new name."""
    return name or event[0], {**event[1], "revision": revision}


# Five events have 120 orders. Every 17th is tried, to keep the test fast.
@pytest.mark.parametrize("order", range(0, 120, 17))
def test_corrected_end_date_replaces_voided_one(metrics: Metrics, order: int) -> None:
    start = role_started(ROLE_IDS[0], *PLACE, DAYS[0])
    end = role_ended(ROLE_IDS[0], *PLACE, DAYS[1])
    events = [
        start,
        end,
        revised(start, 1, "role_voided"),
        revised(start, 1),
        revised(role_ended(ROLE_IDS[0], *PLACE, DAYS[3]), 1),
    ]
    deliver(metrics, *list(permutations(events))[order])

    prefixes = ("roles.welcome_officer.",)
    assert nonzero_counters(metrics, prefixes, DAYS[2]), "the voided end no longer applies"
    assert not nonzero_counters(metrics, prefixes, DAYS[3]), "the corrected end applies"


def test_voided_role_does_not_count_as_first_task(metrics: Metrics) -> None:
    start = role_started(ROLE_IDS[0], *PLACE, DAYS[0])
    start[1].update(first=True, days_since_joined=5)
    deliver(metrics, revised(start, 1, "role_voided"), start)

    assert nonzero_counters(metrics, ("roles.", "first_task"), DAYS[5]) == {}


@pytest.mark.parametrize("order", range(6))
def test_officers_are_counted_separately_after_merge_is_voided(
    metrics: Metrics, order: int
) -> None:
    deliver(metrics, elected(ROLE_IDS[0], ANNA, "1001", DAYS[0]))
    merge = merged(ANNA, BO)
    void = {"member_id": str(ANNA), "into_id": str(BO), "revision": 1}
    events = [merge, ("merge_voided", void), elected(ROLE_IDS[1], BO, "1002", DAYS[0])]
    deliver(metrics, *list(permutations(events))[order])

    assert [leader_split(metrics, unit) for unit in ("SE", "1001")] == [{"due": 2}, {"due": 1}]


@pytest.mark.parametrize("order", range(6))
def test_voided_first_ask_moves_the_count_to_the_next(metrics: Metrics, order: int) -> None:
    first = {"prospect_id": str(ANNA), "unit": "1001", "asked_on": str(DAYS[0])}
    second = {**first, "asked_on": str(DAYS[8])}
    events = [("prospect_asked", first), ("prospect_ask_voided", first), ("prospect_asked", second)]

    def asked_by(day: date) -> int:
        return nonzero_counters(metrics, ("prospects_asked",), day).get(
            ("SE", "prospects_asked"), 0
        )

    for event in list(permutations(events))[order]:
        deliver(metrics, event)
    assert asked_by(DAYS[1]) == 0
    assert asked_by(DAYS[9]) == 1

    deliver(metrics, ("prospect_ask_voided", second))
    assert asked_by(DAYS[9]) == 0


def test_mentorship_ended_on_its_first_day_never_counts(metrics: Metrics) -> None:
    day = {"unit": "1001", "started_on": str(DAYS[1]), "ended_on": str(DAYS[1])}
    deliver(metrics, ("mentorship_started", day), ("mentorship_ended", day))

    for until in DAYS:
        assert not any(nonzero_counters(metrics, ("mentorships",), until).values())


def test_resumed_mentorship_counts_as_active(metrics: Metrics) -> None:
    start = {"unit": "1001", "started_on": str(DAYS[0])}
    end = {"unit": "1001", "ended_on": str(DAYS[1])}
    deliver(metrics, ("mentorship_voided", {**start, **end}), ("mentorship_started", start))
    deliver(metrics, ("mentorship_ended", end), ("mentorship_started", start))

    assert nonzero_counters(metrics, ("mentorships",), DAYS[5])["SE", "mentorships"] == 1
