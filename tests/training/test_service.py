"""Tests that call jobs directly on the service class."""

from datetime import date, datetime
from typing import Any
from uuid import uuid4

import pytest
from nameko.testing.services import worker_factory

from infra.database import Database
from infra.domain.organisation.units import Units
from infra.localisation import clock
from services.training.service import TrainingService
from tests.training.factories import (
    INTRODUCTION,
    deliver,
    joined,
    obligation_statuses,
)

TODAY = date(2026, 3, 10)


@pytest.fixture
def service(database: Database, monkeypatch: pytest.MonkeyPatch) -> Any:
    monkeypatch.setattr(clock, "today", lambda: TODAY)
    return worker_factory(TrainingService, database=database, units=Units())


def watch_deadlines(service: Any) -> None:
    while service.mark_overdue():
        pass


def test_overdue_job_processes_all_batches(
    service: Any, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.training.obligations.entrypoints.SQLITE_OVERDUE_BATCH_SIZE", 2)
    members = [uuid4() for _ in range(5)]
    with database.transaction() as session:
        deliver(session, [joined(date(2026, 1, 1), member_id) for member_id in members])
    watch_deadlines(service)
    with database.read_only() as session:
        assert {obligation_statuses(session, member_id)[INTRODUCTION] for member_id in members} == {
            "overdue"
        }


@pytest.mark.parametrize(
    ("joined_on", "now", "status"),
    [
        (date(2026, 2, 28), "2026-03-28T22:30:00+00:00", "open"),
        (date(2026, 2, 28), "2026-03-28T23:30:00+00:00", "overdue"),
        (date(2026, 9, 25), "2026-10-25T22:30:00+00:00", "open"),
        (date(2026, 9, 25), "2026-10-25T23:30:00+00:00", "overdue"),
    ],
)
def test_deadline_is_stockholm_midnight_even_when_clocks_change(
    service: Any,
    database: Database,
    monkeypatch: pytest.MonkeyPatch,
    joined_on: date,
    now: str,
    status: str,
) -> None:
    with database.transaction() as session:
        deliver(session, [joined(joined_on)])
    monkeypatch.undo()
    monkeypatch.setattr(clock, "now", lambda: datetime.fromisoformat(now))
    watch_deadlines(service)
    with database.read_only() as session:
        assert obligation_statuses(session)[INTRODUCTION] == status
