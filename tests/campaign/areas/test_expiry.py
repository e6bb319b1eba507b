"""Tests that area assignments expire exactly once."""

from uuid import UUID

import pytest

from infra.database import Database
from services.campaign.areas.assignments import expire_assignments
from services.campaign.service import CampaignService
from tests.campaign.factories.areas import (
    DAY,
    HOUR,
    MINUTE,
    NOW,
    assign,
    freeze_clock,
    make_area,
    release,
)
from tests.campaign.factories.outbox import published_events, published_names

pytestmark = pytest.mark.frozen(now=NOW)


def run_expiry(database: Database, days: float, limit: int = 100) -> int:
    """Expire assignments so many days after `NOW`, and return their number."""
    with database.transaction() as session:
        return expire_assignments(session, NOW + days * DAY, limit)


def assign_new_area(database: Database, column: int, days: float) -> UUID:
    """Create an area, assign it for `days` days, and return the assignment id."""
    area_id = make_area(database, column, exclusive=False)
    return assign(database, area_id, until=NOW + days * DAY).value.id


def published_assignment_ids(database: Database, name: str) -> list[str]:
    """Return the assignment ids from the published events with this name."""
    return [data["assignment_id"] for _, data in published_events(database, name)]


def test_expiry_is_published_once_when_due(any_database: Database) -> None:
    assignment_id = str(assign_new_area(any_database, 0, 3))

    counts = [run_expiry(any_database, days) for days in (0, 2.99, 3, 3, 4)]

    assert counts == [0, 0, 1, 0, 0]
    assert published_names(any_database) == ["area_assigned", "area_released"]
    ((_, data),) = published_events(any_database, "area_released")
    assert data["assignment_id"] == assignment_id
    assert data["reason"] == "expired"


def test_released_assignment_does_not_expire(any_database: Database) -> None:
    area_id = make_area(any_database, exclusive=False)
    assign(any_database, area_id, until=NOW + 3 * DAY)
    release(any_database, area_id)

    assert run_expiry(any_database, 4) == 0
    assert published_names(any_database) == ["area_assigned", "area_released"]


def test_expiry_job_skips_assignment_that_was_already_replaced(
    any_database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = make_area(any_database, exclusive=False)
    first = assign(any_database, area_id, until=NOW + HOUR - MINUTE).value
    freeze_clock(monkeypatch, NOW + HOUR)
    assign(any_database, area_id, until=NOW + 9 * DAY)

    assert run_expiry(any_database, 1) == 0
    assert published_assignment_ids(any_database, "area_released") == [str(first.id)]


def test_assignments_expire_in_batches_earliest_first(any_database: Database) -> None:
    ids = [
        str(assign_new_area(any_database, number, days)) for number, days in enumerate((5, 3, 4))
    ]
    sooner = [ids[1], ids[2], ids[0]]

    assert [run_expiry(any_database, 4.5, limit=1) for _ in range(3)] == [1, 1, 0]
    assert published_assignment_ids(any_database, "area_released") == sooner[:2]


def test_job_expires_all_due_assignments_in_batches(
    service: CampaignService, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.campaign.areas.entrypoints.EXPIRY_BATCH_SIZE", 2)
    for column in range(5):
        assign_new_area(service.database, column, 3)
    freeze_clock(monkeypatch, NOW + 3 * DAY)

    assert [service.expire_assignments() for _ in range(4)] == [True, True, False, False]
    assert published_names(service.database) == ["area_assigned"] * 5 + ["area_released"] * 5
