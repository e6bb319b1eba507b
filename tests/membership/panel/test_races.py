"""Tests concurrent panel answers, draws and wave closing on PostgreSQL."""

from collections.abc import Callable, Iterator
from datetime import timedelta
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.database import Database
from infra.errors import Conflict
from infra.organisation.units import load_tree
from services.membership.panel.models import Wave
from services.membership.panel.queries import waves_with_counts
from services.membership.panel.sampling import invite_sample
from services.membership.panel.schemas import InvitationsRequest, PanelRequest
from services.membership.panel.use_cases import close_finished_wave, close_wave, record_answer
from services.membership.personal_data.vault import Vault
from tests.membership.concurrency import during, emptied, migrated
from tests.membership.panel.sample_waves import people, said, tokens, wave
from tests.membership.sample_members import published
from tests.servers import PostgresServer

TABLES = ("panel_drawn", "panel_draw", "panel_invitation", "panel_tally", "panel_wave")


@pytest.fixture(scope="module")
def shared(databases: PostgresServer) -> Iterator[Database]:
    """A migrated membership database on a real PostgreSQL server."""
    with migrated(databases, "membership_panel") as made:
        yield made


@pytest.fixture
def postgresql(shared: Database, vault: Vault) -> Database:
    """The shared database, reset to the small unit tree and twenty members."""
    people(emptied(shared, *TABLES), vault, 20, "0003")
    return shared


def answering(token: str) -> Callable[[Session], Any]:
    """Return a function that submits an answer, as the service does."""
    return lambda session: record_answer(session, PanelRequest(token=token, **said()))


def closing(found: Wave) -> Callable[[Session], Any]:
    """Return a function that closes the wave."""
    return lambda session: close_wave(session, found.id)


def test_token_used_twice_concurrently_counts_once(postgresql: Database) -> None:
    panel_wave = wave(postgresql)
    token, *_ = tokens(postgresql, panel_wave.id, 20)

    refused = during(postgresql, answering(token), answering(token)).exception()

    assert isinstance(refused, Conflict)
    assert answered(postgresql, panel_wave) == 1


def test_concurrent_answers_in_one_district_are_all_counted(postgresql: Database) -> None:
    panel_wave = wave(postgresql)
    first, second, *_ = tokens(postgresql, panel_wave.id, 20)

    assert during(postgresql, answering(first), answering(second)).exception() is None
    assert answered(postgresql, panel_wave) == 2


def test_answer_racing_with_close_is_published_or_rejected(postgresql: Database) -> None:
    panel_wave = wave(postgresql)
    first, *others = tokens(postgresql, panel_wave.id, 20)
    answer(postgresql, *others[:9])

    assert during(postgresql, answering(first), closing(panel_wave)).exception() is None
    assert len(published(postgresql)) == 10

    again = wave(postgresql)
    third, *_ = tokens(postgresql, again.id, 20)
    refused = during(postgresql, closing(again), answering(third)).exception()
    assert isinstance(refused, Conflict)
    assert len(published(postgresql)) == 10


def test_concurrent_closes_publish_wave_once(postgresql: Database) -> None:
    panel_wave = wave(postgresql)
    answer(postgresql, *tokens(postgresql, panel_wave.id, 20)[:10])

    during(postgresql, closing(panel_wave), closing(panel_wave)).result()

    assert len(published(postgresql)) == 10


def test_replica_skips_wave_that_another_replica_is_closing(postgresql: Database) -> None:
    panel_wave = wave(postgresql)
    tomorrow = panel_wave.closes_on + timedelta(days=1)
    with postgresql.transaction() as session:
        assert close_finished_wave(session, tomorrow)
        with postgresql.transaction() as other:
            assert not close_finished_wave(other, tomorrow)


def test_second_of_two_identical_concurrent_draws_gets_no_tokens(postgresql: Database) -> None:
    panel_wave = wave(postgresql)

    def draw(session: Session) -> Any:
        tree = load_tree(session)
        return invite_sample(session, tree, panel_wave.id, InvitationsRequest(seed=1, size=5))[1]

    assert during(postgresql, draw, draw).result() is None


def answered(database: Database, found: Wave) -> int:
    """Return the wave's number of answers."""
    with database.read_only() as session:
        (shown,) = waves_with_counts(session, [found])
    return int(shown.answered)


def answer(database: Database, *answering_tokens: str) -> None:
    """Submit one answer for each token."""
    with database.transaction() as session:
        for token in answering_tokens:
            record_answer(session, PanelRequest(token=token, **said()))
