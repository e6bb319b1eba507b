"""Tests for race conditions in answering, sampling and closing a survey wave."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.vault import Vault
from services.membership.panel.answers import record_answer
from services.membership.panel.models import Wave
from services.membership.panel.sampling import invite_sample
from services.membership.panel.schemas import InvitationsRequest, PanelRequest
from services.membership.panel.use_cases import close_finished_wave, close_wave, waves_with_counts
from tests.membership.concurrency import locked
from tests.membership.factories.members import published_events
from tests.membership.factories.panel import (
    SIGNER,
    answer_fields,
    create_wave,
    draw_tokens,
    seed_members,
)
from tests.support.concurrency import run_overlapping


@pytest.fixture
def with_members(small_postgresql: Database, vault: Vault) -> Database:
    """The small PostgreSQL database with twenty members."""
    seed_members(small_postgresql, vault, 20, "0003")
    return small_postgresql


def answer_work(token: str) -> Callable[[Session], Any]:
    """Return a function that submits an answer, as the service does."""
    return lambda session: record_answer(
        session, SIGNER, PanelRequest(token=token, **answer_fields())
    )


def close_work(found: Wave) -> Callable[[Session], Any]:
    """Return a function that closes the wave."""
    return lambda session: close_wave(session, locked(session, Wave, found.id))


def test_token_used_twice_concurrently_counts_once(with_members: Database) -> None:
    panel_wave = create_wave(with_members)
    token, *_ = draw_tokens(with_members, panel_wave.id, 20)

    refused = run_overlapping(with_members, answer_work(token), answer_work(token)).exception()

    assert isinstance(refused, Conflict)
    assert answered(with_members, panel_wave) == 1


def test_concurrent_answers_in_one_district_are_all_counted(with_members: Database) -> None:
    panel_wave = create_wave(with_members)
    first, second, *_ = draw_tokens(with_members, panel_wave.id, 20)

    assert (
        run_overlapping(with_members, answer_work(first), answer_work(second)).exception() is None
    )
    assert answered(with_members, panel_wave) == 2


def test_accepted_answer_is_not_lost_when_wave_closes_concurrently(
    with_members: Database,
) -> None:
    panel_wave = create_wave(with_members)
    first, *others = draw_tokens(with_members, panel_wave.id, 20)
    submit_answers(with_members, *others[:9])

    assert (
        run_overlapping(with_members, answer_work(first), close_work(panel_wave)).exception()
        is None
    )
    assert len(published_events(with_members)) == 10

    again = create_wave(with_members)
    third, *_ = draw_tokens(with_members, again.id, 20)
    refused = run_overlapping(with_members, close_work(again), answer_work(third)).exception()
    assert isinstance(refused, Conflict)
    assert len(published_events(with_members)) == 10


def test_closing_wave_twice_concurrently_publishes_answers_once(with_members: Database) -> None:
    panel_wave = create_wave(with_members)
    submit_answers(with_members, *draw_tokens(with_members, panel_wave.id, 20)[:10])

    run_overlapping(with_members, close_work(panel_wave), close_work(panel_wave)).result()

    assert len(published_events(with_members)) == 10


def test_replica_skips_wave_that_another_replica_is_closing(with_members: Database) -> None:
    panel_wave = create_wave(with_members)
    tomorrow = panel_wave.closes_on + timedelta(days=1)
    with with_members.transaction() as session:
        assert close_finished_wave(session, tomorrow)
        with with_members.transaction() as other:
            assert not close_finished_wave(other, tomorrow)


def test_concurrent_identical_sampling_requests_draw_once(with_members: Database) -> None:
    panel_wave = create_wave(with_members)

    def draw(session: Session) -> Any:
        tree = load_tree(session)
        return invite_sample(
            session, tree, locked(session, Wave, panel_wave.id), InvitationsRequest(seed=1, size=5)
        ).is_new

    assert run_overlapping(with_members, draw, draw).result() is False


def answered(database: Database, found: Wave) -> int:
    """Return the wave's number of answers."""
    with database.read_only() as session:
        (shown,) = waves_with_counts(session, [found])
    return int(shown.answered)


def submit_answers(database: Database, *answering_tokens: str) -> None:
    """Submit one answer for each token."""
    with database.transaction() as session:
        for token in answering_tokens:
            record_answer(session, SIGNER, PanelRequest(token=token, **answer_fields()))
