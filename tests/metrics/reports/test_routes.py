"""Tests whose departures the annual report's route shows, and which years it accepts."""

from uuid import uuid4

from tests.access.client import ok
from tests.conftest import System

SCOPES = "metrics:read membership:read"


def test_earlier_years_keep_departures_from_other_units(system: System) -> None:
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2023-05-01"}
    ok(system.call("POST", "campaign", "/conversations", {**report, "count": 7}))
    system.settle()
    path = "/annual-report?unit=1280&first_year=2023&year=2024"
    own, other = (
        ok(system.call("GET", "metrics", path, token=system.token(SCOPES, unit)))
        for unit in ("1280", "1281")
    )
    assert "members_left" in str(own["earlier_goals"])
    assert "members_left" not in str(other)


def test_first_year_cannot_follow_the_last(system: System) -> None:
    response = system.call("GET", "metrics", "/annual-report?first_year=2024&year=2023")
    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"first_year"}
