"""Two at once at a consultation or a conference, on PostgreSQL: one gets it, both are told."""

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
    """A database of campaign on a real server."""
    made = migrated(copied(databases, NAME, "campaign"))
    yield made
    made.close()


@pytest.fixture
def postgresql(server: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """The same with nothing in it, at noon."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    with server.transaction() as session:
        session.execute(text(f"TRUNCATE {TABLES} CASCADE"))
    return server


def asked(database: Database, **changes: Any) -> UUID:
    """A consultation."""
    with database.transaction() as session:
        return ask(session, **changes).id


def work(consultation_id: UUID, **changes: Any) -> Callable[[Session], Any]:
    """The work of answering, as the service does it."""
    request = answering(**changes)

    def answer(session: Session) -> Any:
        return answer_consultation(session, units.load_tree(session), consultation_id, *request)

    return answer


def turn(session: Session) -> bool:
    """What the timer does once."""
    return open_or_close_one(session, units.load_tree(session))


def told(database: Database) -> list[str]:
    """The names of what was published."""
    with database.read_only() as session:
        return [name for name, _ in published(session)]


def test_of_two_answers_of_a_member_at_once_one_is_taken(postgresql: Database) -> None:
    found, member_id = asked(postgresql), someone()
    one, other = (work(found, member_id=member_id, option=option) for option in (0, 1))

    assert isinstance(during(postgresql, one, other).exception(), Conflict)
    assert told(postgresql) == ["consultation_opened", "consultation_answered"]


def test_one_answer_sent_twice_at_once_is_taken_once(postgresql: Database) -> None:
    same = work(asked(postgresql), member_id=someone())

    assert during(postgresql, same, same).result()[1] is False
    assert told(postgresql) == ["consultation_opened", "consultation_answered"]


def test_the_first_two_answers_at_once_open_it_once(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    found = asked(postgresql, opens_at=NOW + HOUR, closes_at=NOW + 2 * HOUR)
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)

    assert during(postgresql, work(found), work(found)).exception() is None
    answered = ["consultation_answered"] * 2
    assert told(postgresql) == ["consultation_opened", *answered]


def test_it_is_closed_once_by_replicas_and_after_the_answer_in_hand(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    found = asked(postgresql)
    with postgresql.transaction() as session:
        work(found)(session)
        monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
        with postgresql.transaction() as other:
            assert not turn(other)
    with postgresql.transaction() as session:
        assert turn(session)
        with postgresql.transaction() as other:
            assert not turn(other)

    assert told(postgresql)[1:] == ["consultation_answered", "consultation_closed"]


def test_replicas_do_not_close_two_consultations_at_once(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each would miss the results of the other one, with which it must be compared."""
    for _ in range(2):
        asked(postgresql)
    monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
    with postgresql.transaction() as session, postgresql.transaction() as other:
        assert turn(session)
        assert not turn(other)
    with postgresql.transaction() as session:
        assert turn(session)

    assert sorted(told(postgresql)) == ["consultation_closed"] * 2 + ["consultation_opened"] * 2


def test_an_answer_that_waits_for_the_closing_is_refused(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    found = asked(postgresql)

    def close(session: Session) -> None:
        monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
        assert turn(session)
        # The clock of another replica is behind.
        monkeypatch.setattr(clock, "now", lambda: NOW)

    assert isinstance(during(postgresql, close, work(found)).exception(), Conflict)
    assert told(postgresql) == ["consultation_opened", "consultation_closed"]


def test_of_two_conferences_of_a_year_at_once_one_is_planned(postgresql: Database) -> None:
    def plan(month: int) -> Callable[[Session], Any]:
        starts_at = datetime(2026, month, 20, 8, tzinfo=UTC)
        times = {"starts_at": starts_at, "ends_at": starts_at + timedelta(hours=8)}
        request = planning_of(unit="SE", kind="conference", **times)
        return lambda session: plan_activity(session, units.load_tree(session), request)

    assert isinstance(during(postgresql, plan(5), plan(9)).exception(), Conflict)
    assert told(postgresql) == ["activity_planned"]
