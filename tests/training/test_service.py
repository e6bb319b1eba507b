"""Tests that call RPC methods and jobs directly on the service class."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, datetime
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.errors import Invalid
from infra.organisation.units import Units
from infra.security.auth import Caller
from services.training.service import TrainingService
from tests.training.factories import (
    INTRODUCTION,
    MEMBER,
    deliver,
    joined,
    left,
    obligation_statuses,
)

TODAY = date(2026, 3, 10)


@pytest.fixture
def service(database: Database, monkeypatch: pytest.MonkeyPatch) -> TrainingService:
    monkeypatch.setattr(clock, "today", lambda: TODAY)
    instance: Any = TrainingService()
    instance.database, instance.units = database, Units()
    return instance


def caller(unit: str) -> Caller:
    return Caller("somebody", frozenset(["training:read"]), unit, 2**40)


def test_rpc_returns_only_obligations_in_callers_units(service: Any, database: Database) -> None:
    moved = date(2026, 2, 1)
    with database.transaction() as session:
        deliver(
            session,
            [
                joined(date(2026, 1, 1)),
                left(moved),
                joined(moved, unit="0180", previous_left_on=moved),
            ],
        )
    by_unit = {}
    for unit in ("SE", "skane", "0180"):
        service.caller = caller(unit)
        response = service.get_obligations(str(MEMBER))
        by_unit[unit] = [(item["unit"], item["status"]) for item in response["items"]]
    cancelled, still_open = [("1280", "cancelled")] * 2, [("0180", "open")] * 2
    assert by_unit["skane"] == cancelled
    assert by_unit["0180"] == still_open
    assert sorted(by_unit["SE"]) == sorted(cancelled + still_open)


@pytest.mark.parametrize("member_id", [None, 1, "nobody", {}, "\ud800"])
def test_rpc_rejects_invalid_member_id(service: Any, member_id: Any) -> None:
    service.caller = caller("SE")
    with pytest.raises(Invalid) as refused:
        service.get_obligations(member_id)
    assert list(refused.value.errors) == ["member_id"]


def watch_deadlines(service: Any) -> None:
    service.mark_overdue()
    service.announce_deadlines()


def test_overdue_job_processes_all_batches(
    service: Any, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.training.obligations.jobs.SQLITE_BATCH_SIZE", 2)
    members = [uuid4() for _ in range(5)]
    with database.transaction() as session:
        deliver(session, [joined(date(2026, 1, 1), each) for each in members])
    watch_deadlines(service)
    with database.read_only() as session:
        assert {obligation_statuses(session, each)[INTRODUCTION] for each in members} == {"overdue"}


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


def test_overdue_job_recovers_after_database_outage(service: Any, database: Database) -> None:
    class Away:
        is_sqlite = True

        @contextmanager
        def transaction(self) -> Iterator[Session]:
            raise OperationalError("SELECT 1", {}, ConnectionError("gone"))
            yield

    service.database = Away()
    watch_deadlines(service)
    service.database = database
    with database.transaction() as session:
        deliver(session, [joined(date(2026, 1, 1))])
    watch_deadlines(service)
    with database.read_only() as session:
        assert obligation_statuses(session)[INTRODUCTION] == "overdue"
