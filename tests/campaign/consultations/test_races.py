"""Tests for race conditions in consultations and conferences, on PostgreSQL."""

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.activities.use_cases import plan_activity
from services.campaign.consultations.ballots import BallotBox
from services.campaign.consultations.schedule import open_or_close_one
from services.campaign.members.merges import merge_members
from tests.campaign.factories.activities import activity_request
from tests.campaign.factories.consultations import (
    CIPHER,
    HOUR,
    NOW,
    add_two_districts,
    make_answer,
    make_consultation,
    next_member,
)
from tests.campaign.factories.outbox import published_names
from tests.support.concurrency import run_overlapping

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.sample.with_args(add_two_districts)]


def commit_consultation(database: Database, **changes: Any) -> UUID:
    """Create a consultation in its own transaction and return its id."""
    with database.transaction() as session:
        return make_consultation(session, **changes).id


def answer_action(consultation_id: UUID, **changes: Any) -> Callable[[Session], Any]:
    """Return a function that submits an answer, as the service does."""
    return lambda session: make_answer(session, consultation_id, **changes)


def sums(database: Database) -> list[int]:
    with database.read_only() as session:
        return session.scalars(select(BallotBox)).one().read_option_counts(CIPHER)


def advance_next(session: Session) -> bool:
    """Open or close the next consultation that is due, like the scheduled job."""
    return open_or_close_one(session, units.load_tree(session), CIPHER)


def test_second_concurrent_answer_from_same_member_conflicts(postgresql: Database) -> None:
    consultation_id = commit_consultation(postgresql)
    member_id = next_member()
    one, other = (
        answer_action(consultation_id, member_id=member_id, option=option) for option in (0, 1)
    )

    assert isinstance(run_overlapping(postgresql, one, other).exception(), Conflict)
    assert sums(postgresql) == [1, 0, 0]


def test_concurrent_answers_in_one_unit_all_count(postgresql: Database) -> None:
    answer = answer_action(commit_consultation(postgresql))
    for total in (2, 4):
        run_overlapping(postgresql, answer, answer).result()
        assert sums(postgresql) == [total, 0, 0]


def test_consultation_is_not_closed_until_pending_answer_is_committed(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation_id = commit_consultation(postgresql)
    with postgresql.transaction() as session:
        answer_action(consultation_id)(session)
        monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
        with postgresql.transaction() as other:
            assert not advance_next(other)
    with postgresql.transaction() as session:
        assert advance_next(session)
        with postgresql.transaction() as other:
            assert not advance_next(other)

    assert published_names(postgresql)[1:] == ["consultation_closed"]


def test_answer_is_refused_if_consultation_closes_concurrently(
    postgresql: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    consultation_id = commit_consultation(postgresql)

    def close(session: Session) -> None:
        monkeypatch.setattr(clock, "now", lambda: NOW + HOUR)
        assert advance_next(session)
        # Simulate another replica whose clock is behind.
        monkeypatch.setattr(clock, "now", lambda: NOW)

    assert isinstance(
        run_overlapping(postgresql, close, answer_action(consultation_id)).exception(), Conflict
    )
    assert published_names(postgresql) == ["consultation_opened", "consultation_closed"]


def test_second_concurrent_conference_in_same_year_conflicts(postgresql: Database) -> None:
    def plan(month: int) -> Callable[[Session], Any]:
        starts_at = datetime(2026, month, 20, 8, tzinfo=UTC)
        times = {"starts_at": starts_at, "ends_at": starts_at + timedelta(hours=8)}
        request = activity_request(unit="SE", kind="conference", **times)
        return lambda session: plan_activity(session, units.load_tree(session), request)

    assert isinstance(run_overlapping(postgresql, plan(5), plan(9)).exception(), Conflict)
    assert published_names(postgresql) == ["activity_planned"]


def test_answer_during_merge_counts_once(postgresql: Database) -> None:
    consultation_id = commit_consultation(postgresql)
    member_id = next_member()
    into_id = next_member()
    with postgresql.transaction() as session:
        answer_action(consultation_id, member_id=into_id)(session)

    def merge(session: Session) -> None:
        merge_members(session, member_id, into_id)

    second = run_overlapping(postgresql, merge, answer_action(consultation_id, member_id=member_id))
    assert isinstance(second.exception(), Conflict)
    assert sums(postgresql) == [1, 0, 0]
