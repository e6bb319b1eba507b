"""Tests for race conditions in consultations and conferences, on PostgreSQL."""

from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.errors import Conflict
from infra.organisation import units
from services.campaign.activities.use_cases import plan_activity
from services.campaign.consultations.schedule import open_or_close_one
from services.campaign.consultations.use_cases import answer_consultation
from tests.campaign.activities.sample_activities import planning_of
from tests.campaign.consultations.sample_consultations import (
    HOUR,
    NOW,
    answering,
    ask,
    migrated,
    published,
    someone,
)
from tests.databases import copied
from tests.membership.concurrency import during
from tests.servers import PostgresServer

NAME = "campaign_consultations"
TABLES = "consultation, consultation_unit, consultation_answer, activity, conference_year, outbox"


@pytest.fixture(scope="module")
def server(databases: PostgresServer) -> Iterator[Database]:
    """Yield a campaign database on PostgreSQL."""
    database = migrated(copied(databases, NAME, "campaign"))
    yield database
    database.close()


@pytest.fixture
def postgresql(server: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The shared database with its test data cleared, and the clock frozen at NOW."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    with server.transaction() as session:
        session.execute(text(f"TRUNCATE {TABLES} CASCADE"))
    return server


def asked(database: Database, **changes: Any) -> UUID:
    """Create a consultation in its own transaction and return its id."""
    with database.transaction() as session:
        return ask(session, **changes).id


def work(consultation_id: UUID, **changes: Any) -> Callable[[Session], Any]:
    """Return a function that submits an answer, as the service does."""
    request = answering(**changes)

    def answer(session: Session) -> Any:
        return answer_consultation(session, units.load_tree(session), consultation_id, *request)

    return answer


def turn(session: Session) -> bool:
    """Open or close the next due consultation, as one step of the scheduled job does."""
    return open_or_close_one(session, units.load_tree(session))


def told(database: Database) -> list[str]:
    """Return the names of the published events, in order."""
    with database.read_only() as session:
        return [name for name, _ in published(session)]


def test_second_concurrent_answer_from_same_member_conflicts(postgresql: Database) -> None:
    consultation_id, member_id = asked(postgresql), someone()
    one, other = (work(consultation_id, member_id=member_id, option=option) for option in (0, 1))

    assert isinstance(during(postgresql, one, other).exception(), Conflict)
    assert told(postgresql) == ["consultation_opened", "consultation_answered"]


def test_concurrent_replay_of_answer_is_stored_once(postgresql: Database) -> None:
    same = work(asked(postgresql), member_id=someone())

    assert during(postgresql, same, same).result()[1] is False
    assert told(postgresql) == ["consultation_opened", "consultation_answered"]


def test_concurrent_first_answers_open_consultation_once(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation_id = asked(postgresql, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)

    assert during(postgresql, work(consultation_id), work(consultation_id)).exception() is None
    answered = ["consultation_answered"] * 2
    assert told(postgresql) == ["consultation_opened", *answered]


def test_consultation_closes_once_after_pending_answer_commits(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation_id = asked(postgresql)
    with postgresql.transaction() as session:
        work(consultation_id)(session)
        monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
        with postgresql.transaction() as other:
            assert not turn(other)
    with postgresql.transaction() as session:
        assert turn(session)
        with postgresql.transaction() as other:
            assert not turn(other)

    assert told(postgresql)[1:] == ["consultation_answered", "consultation_closed"]


def test_answer_is_refused_if_consultation_closes_concurrently(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation_id = asked(postgresql)

    def close(session: Session) -> None:
        monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
        assert turn(session)
        # Simulate another replica whose clock is behind.
        monkeypatch.setattr(clock, "now", lambda: NOW)

    assert isinstance(during(postgresql, close, work(consultation_id)).exception(), Conflict)
    assert told(postgresql) == ["consultation_opened", "consultation_closed"]


def test_second_concurrent_conference_in_same_year_conflicts(postgresql: Database) -> None:
    def plan(month: int) -> Callable[[Session], Any]:
        starts_at = datetime(2026, month, 20, 8, tzinfo=UTC)
        times = {"starts_at": starts_at, "ends_at": starts_at + timedelta(hours=8)}
        request = planning_of(unit="SE", kind="conference", **times)
        return lambda session: plan_activity(session, units.load_tree(session), request)

    assert isinstance(during(postgresql, plan(5), plan(9)).exception(), Conflict)
    assert told(postgresql) == ["activity_planned"]
