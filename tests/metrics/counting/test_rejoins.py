"""Tests the counting of members who leave and rejoin.

A member who rejoins counts as a new recruit, unless they left earlier in the same year.
"""

from infra.database import Database
from services.metrics.counting.queries import values_in_year
from tests.metrics.factories import SampleEvent, unit_data
from tests.metrics.feeds import Metrics

UNITS = ("SE", "north", "1001", "1002")
PARENTS = (None, "SE", "north", "north")

JOINED = ("member_joined", {"unit": "1001", "joined_on": "2023-02-01", "source": "digital"})
LEFT = ("member_left", {"unit": "1001", "left_on": "2024-03-01", "reason": "unpaid"})
SOON = {"unit": "1002", "joined_on": "2024-06-01", "source": "recruiter"}
SOON_BACK = ("member_joined", {**SOON, "rejoined": True, "previous_left_on": "2024-03-01"})
LATE = {"unit": "1002", "joined_on": "2025-01-01", "source": "recruiter"}
LATE_BACK = ("member_joined", {**LATE, "rejoined": True, "previous_left_on": "2024-03-01"})
LEFT_AGAIN = ("member_left", {"unit": "1002", "left_on": "2025-01-01", "reason": "own_request"})
TO_CALL = {"welcome_call.due": 1}


def yearly_counters(
    database: Database, events: list[SampleEvent], *years: int
) -> list[dict[str, dict[str, int]]]:
    """Handle the events and return each year's non-zero counters by unit."""
    metrics = Metrics(database)
    for code, parent in zip(UNITS, PARENTS, strict=True):
        metrics.feeds["membership"].publish("unit_registered", unit_data(code, parent))
    for event in events:
        metrics.feeds["membership"].publish(*event)
    metrics.deliver()
    with database.read_only() as session:
        values = [values_in_year(session, UNITS, year) for year in years]
    return [
        {unit: {name: n for name, n in measures.items() if n} for unit, measures in year.items()}
        for year in values
    ]


def test_rejoining_in_same_year_does_not_count_as_recruitment(
    database: Database,
) -> None:
    (year,) = yearly_counters(database, [JOINED, LEFT, SOON_BACK], 2024)

    assert year == {
        "SE": {"members": 1, "left.unpaid": 1, **TO_CALL},
        "north": {"members": 1, "left.unpaid": 1, **TO_CALL},
        "1001": {"left.unpaid": 1},
        "1002": {"members": 1, **TO_CALL},
    }


def test_member_rejoining_in_later_year_counts_as_recruit(database: Database) -> None:
    before, after = yearly_counters(database, [JOINED, LEFT, LATE_BACK], 2024, 2025)

    assert before["SE"] == before["1001"] == {"left.unpaid": 1}
    assert after["1002"] == after["SE"] == {"members": 1, "recruited.recruiter": 1, **TO_CALL}
    assert after["1001"] == {}


def test_member_is_counted_as_departed_again_after_second_departure(database: Database) -> None:
    (year,) = yearly_counters(database, [JOINED, LEFT, SOON_BACK, LEFT_AGAIN], 2025)

    assert year["SE"] == year["1002"] == {"left.own_request": 1}


def test_each_membership_counts_in_its_own_years(database: Database) -> None:
    events = [JOINED, LEFT, LATE_BACK, LEFT_AGAIN]

    of_2023, of_2024, of_2025 = yearly_counters(database, events, 2023, 2024, 2025)

    assert of_2023["SE"] == {"members": 1, "recruited.digital": 1, **TO_CALL}
    assert of_2024["SE"] == {"left.unpaid": 1}
    assert of_2025["SE"] == {"recruited.recruiter": 1, "left.own_request": 1, **TO_CALL}
