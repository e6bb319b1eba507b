"""Tests that assignments expire and send reminders exactly once."""

from collections.abc import Iterator
from pathlib import Path
from uuid import UUID

import pytest

from infra.database import Database
from services.campaign.areas.expiry import expire_assignments, send_reminders
from tests.campaign.areas.sample_areas import (
    DAY,
    HOUR,
    MINUTE,
    NOW,
    assign,
    at,
    drawn,
    made,
    made_on_server,
    names_published,
    published,
    release,
)
from tests.servers import PostgresServer


@pytest.fixture(scope="module")
def server(databases: PostgresServer) -> Iterator[Database]:
    """Yield a PostgreSQL campaign database shared by this module's tests."""
    database = made_on_server(databases, "campaign_area_returns")
    yield database
    database.close()


@pytest.fixture
def alone(tmp_path: Path) -> Iterator[Database]:
    """Yield a campaign database on SQLite."""
    database = made(tmp_path)
    yield database
    database.close()


@pytest.fixture(params=["alone", "server"])
def database(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Database:
    """A SQLite or PostgreSQL database with no pending work, and the clock frozen at NOW."""
    found: Database = request.getfixturevalue(request.param)
    tick(found, 400)
    names_published(found, forget=True)
    at(monkeypatch, NOW)
    return found


def tick(database: Database, days: float, limit: int = 100) -> tuple[int, int]:
    """Run expiry and reminders as of NOW + `days`.

    Return the number of assignments ended and the number of reminders due.
    """
    with database.transaction() as session:
        instant = NOW + days * DAY
        ended = expire_assignments(session, instant, limit)
        return ended, send_reminders(session, instant, limit)


def given_out(database: Database, column: int, days: float) -> UUID:
    """Create an area, assign it for `days` days, and return the assignment id."""
    area_id = drawn(database, column, exclusive=False)
    return assign(database, area_id, until=NOW + days * DAY)[0].id


def told(database: Database, name: str) -> list[str]:
    """Return the assignment ids from the published events with this name."""
    return [data["assignment_id"] for _, data in published(database, name)]


def test_reminder_and_expiry_are_each_published_once_on_time(database: Database) -> None:
    assignment_id = str(given_out(database, 0, 3))

    counts = [tick(database, days) for days in (0, 1.99, 2, 2, 2.99, 3, 3, 4)]

    assert counts == [(0, 0), (0, 0), (0, 1), (0, 0), (0, 0), (1, 0), (0, 0), (0, 0)]
    assert names_published(database) == ["area_assigned", "area_expiring", "area_released"]
    assert told(database, "area_expiring") == [assignment_id]
    ((_, data),) = published(database, "area_released")
    assert (data["assignment_id"], data["reason"]) == (assignment_id, "expired")


def test_late_job_sends_no_reminder_for_expired_assignment(
    database: Database,
) -> None:
    given_out(database, 0, 3)

    assert tick(database, 5) == (1, 0)
    assert names_published(database) == ["area_assigned", "area_released"]


def test_released_assignment_gets_no_reminder(database: Database) -> None:
    area_id = drawn(database, exclusive=False)
    assign(database, area_id, until=NOW + 3 * DAY)
    release(database, area_id)

    assert tick(database, 2.5) == (0, 0)
    assert tick(database, 4) == (0, 0)
    assert names_published(database) == ["area_assigned", "area_released"]


def test_job_skips_assignment_already_ended_by_reassignment(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = drawn(database, exclusive=False)
    first, _ = assign(database, area_id, until=NOW + HOUR - MINUTE)
    at(monkeypatch, NOW + HOUR)
    assign(database, area_id, until=NOW + 9 * DAY)

    assert tick(database, 1) == (0, 0)
    assert told(database, "area_released") == [str(first.id)]


def test_assignments_expire_in_batches_earliest_first(database: Database) -> None:
    ids = [str(given_out(database, number, days)) for number, days in enumerate((5, 3, 4))]
    sooner = [ids[1], ids[2], ids[0]]

    assert [tick(database, 4.5, limit=1) for _ in range(3)] == [(1, 1), (1, 1), (0, 0)]
    assert told(database, "area_released") == sooner[:2]
    assert told(database, "area_expiring") == sooner[2:]
