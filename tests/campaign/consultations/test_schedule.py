"""Tests for the job that opens and closes consultations."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.organisation import units
from services.campaign.consultations.schedule import open_or_close_one
from tests.campaign.consultations.sample_consultations import (
    HOUR,
    NOW,
    Row,
    answer_all,
    ask,
    published,
    sqlite,
)


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """Yield a session with the clock frozen at noon."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    database: Database = sqlite(tmp_path)
    with database.transaction() as session:
        yield session
    database.close()


def turn(session: Session) -> int:
    """Open or close all due consultations, and return the number of state changes."""
    tree, count = units.load_tree(session), 0
    while open_or_close_one(session, tree):
        count += 1
    return count


def told(session: Session, name: str) -> list[Row]:
    """Return the data of all events with this name."""
    return [data for each, data in published(session) if each == name]


def test_job_does_nothing_when_no_consultation_is_due(session: Session) -> None:
    ask(session)
    ask(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    assert turn(session) == 0


def test_consultation_opens_once_when_due(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = ask(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)

    assert (turn(session), turn(session)) == (1, 0)
    opened = {"consultation_id": str(consultation.id), "unit": "SE"}
    assert told(session, "consultation_opened") == [opened]


def test_closing_publishes_results_for_party_and_districts(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = ask(session)
    answer_all(session, consultation.id, "0001", (7, 8, 6))
    answer_all(session, consultation.id, "0002", (5, 6, 7))
    answer_all(session, consultation.id, "0003", (6, 5, 6))
    monkeypatch.setattr(clock, "now", lambda: consultation.closes_at)

    assert (turn(session), turn(session)) == (1, 0)
    counts = {"SE": (18, 19, 19), "norr": (12, 14, 13), "syd": (6, 5, 6)}
    results = [
        {"unit": unit, "option": option, "count": count}
        for unit, row in counts.items()
        for option, count in enumerate(row)
    ]
    closed = {
        "consultation_id": str(consultation.id),
        "unit": "SE",
        "answers": 56,
        "results": results,
    }
    assert told(session, "consultation_closed") == [closed]


def test_closed_event_omits_small_district_and_next_smallest(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation = ask(session, options=["Ja", "Nej"])
    answer_all(session, consultation.id, "0001", (9, 9))
    answer_all(session, consultation.id, "0002", (8, 9))
    answer_all(session, consultation.id, "0003", (2, 2))
    monkeypatch.setattr(clock, "now", lambda: consultation.closes_at)
    turn(session)

    (closed,) = told(session, "consultation_closed")
    assert {cell["unit"] for cell in closed["results"]} == {"SE"}
    assert [cell["count"] for cell in closed["results"]] == [19, 20]


def test_overdue_consultation_is_opened_and_then_closed(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    ask(session, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    monkeypatch.setattr(clock, "now", lambda: NOW + timedelta(days=3))

    assert turn(session) == 2
    assert [name for name, _ in published(session)] == [
        "consultation_opened",
        "consultation_closed",
    ]
