"""Tests for the jobs that expire assignments and send reminders."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from services.campaign.areas.jobs import AreaAssignmentJobs
from tests.campaign.factories.areas import DAY, NOW, assign, freeze_clock, make_area
from tests.campaign.factories.databases import sqlite_database
from tests.campaign.factories.outbox import published_names


@pytest.fixture
def service(tmp_path: Path) -> Iterator[Any]:
    """An in-process service instance with its own database."""
    jobs: Any = AreaAssignmentJobs()
    jobs.name = "campaign"
    jobs.database = sqlite_database(tmp_path)
    yield jobs
    jobs.database.close()


def test_jobs_process_all_due_assignments_in_batches(
    service: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.campaign.areas.jobs.BATCH_SIZE", 2)
    freeze_clock(monkeypatch, NOW)
    for column in range(5):
        assign(service.database, make_area(service.database, column), until=NOW + 3 * DAY)
    for days in (2, 2, 3, 3):
        freeze_clock(monkeypatch, NOW + days * DAY)
        run(service)

    event_names = ["area_assigned", "area_expiring", "area_released"]
    assert published_names(service.database) == [name for name in event_names for _ in range(5)]


def run(service: Any) -> None:
    """Run the reminder job and the expiry job until they have no more to do."""
    while service.send_reminders() or service.expire_assignments():
        pass
