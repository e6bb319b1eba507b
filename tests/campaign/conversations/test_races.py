"""Tests for race conditions between two concurrent transactions on PostgreSQL."""

import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import text
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.database.queries import get_row
from infra.errors import Conflict
from infra.organisation import units
from infra.organisation.tree import Tree
from services.campaign.conversations.former_volunteers import (
    erase_volunteers,
    reassign_conversations,
)
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.conversations.void import correct_conversation, void_conversation
from services.campaign.members.former_members import store_erased
from tests.campaign.conversations.sample_conversations import log, made, published, report
from tests.databases import copied
from tests.process import eventually
from tests.servers import PostgresServer


@pytest.fixture(scope="module")
def database(databases: PostgresServer) -> Iterator[Database]:
    """Yield a campaign database on PostgreSQL with the sample units."""
    database = made(copied(databases, "conversation_races", "campaign"))
    yield database
    database.close()


@pytest.fixture(scope="module")
def tree(database: Database) -> Tree:
    """Return the tree of sample units."""
    with database.read_only() as session:
        return units.load_tree(session)


def during(
    database: Database, first: Callable[[Session], Any], second: Callable[[Session], Any]
) -> Any:
    """Run `second` while the transaction of `first` is open, and return its result.

    Asserts that `second` blocks until `first` commits.
    """
    begun = threading.Event()

    def later() -> Any:
        with database.transaction() as session:
            # Signal that the second transaction is open, before it takes any lock.
            begun.set()
            return second(session)

    with ThreadPoolExecutor(1) as pool:
        with database.transaction() as session:
            first(session)
            waiting = pool.submit(later)
            assert begun.wait(90)
            eventually(lambda: waiting.done() or waits(database), "the second waits")
            assert not waiting.done()
        return waiting.result(90)


def waits(database: Database) -> bool:
    """Return whether any transaction is waiting for a lock."""
    with database.read_only() as session:
        query = "SELECT count(*) FROM pg_locks WHERE NOT granted"
        return bool(session.scalar(text(query)))


def events_of(database: Database, *ids: Any) -> list[str]:
    """Return the names of the events published for these report ids."""
    with database.read_only() as session:
        events = published(session)
    wanted = {str(each) for each in ids}
    return [name for name, data in events if data["conversation_id"] in wanted]


def voiding(conversation_id: Any, reason: str) -> Callable[[Session], Any]:
    """Return a function that reads a report and then voids it, as the route does."""

    def work(session: Session) -> Any:
        loaded = get_row(session, Conversation, conversation_id)
        voided, new = void_conversation(session, conversation_id, reason)
        assert voided is loaded
        return new

    return work


def test_concurrent_voids_publish_one_event(database: Database) -> None:
    with database.transaction() as session:
        wanted = log(session).id
    first, again = voiding(wanted, "mistake"), voiding(wanted, "mistake")

    assert during(database, first, again) is False
    assert events_of(database, wanted) == ["conversation_logged", "conversation_voided"]
    with pytest.raises(Conflict), database.transaction() as session:
        voiding(wanted, "duplicate")(session)


def test_concurrent_identical_corrections_are_applied_once(database: Database, tree: Tree) -> None:
    with database.transaction() as session:
        wrong = log(session).id
    right = report(count=7)

    def correcting(session: Session) -> bool:
        get_row(session, Conversation, wrong)
        return correct_conversation(session, tree, wrong, right)[1]

    assert during(database, correcting, correcting) is False
    assert events_of(database, wrong, right.id) == [
        "conversation_logged",
        "conversation_voided",
        "conversation_logged",
    ]


def test_second_concurrent_correction_raises_conflict(database: Database, tree: Tree) -> None:
    with database.transaction() as session:
        wrong = log(session).id
    ids = [uuid4(), uuid4()]

    def correcting(number: int) -> Callable[[Session], Any]:
        return lambda session: (
            get_row(session, Conversation, wrong),
            correct_conversation(session, tree, wrong, report(id=ids[number])),
        )

    with pytest.raises(Conflict):
        during(database, correcting(0), correcting(1))
    assert len(events_of(database, wrong, *ids)) == 3


def test_correction_rolls_back_if_its_id_is_taken_concurrently(
    database: Database, tree: Tree
) -> None:
    with database.transaction() as session:
        wrong = log(session).id
    right = report(count=7)

    with pytest.raises(Conflict):
        during(
            database,
            lambda session: log_conversation(session, tree, right),
            lambda session: correct_conversation(session, tree, wrong, right),
        )
    assert events_of(database, wrong, right.id) == ["conversation_logged"] * 2
    with database.read_only() as session:
        assert get_row(session, Conversation, wrong).voided_at is None


def test_report_logged_during_erasure_is_stored_anonymously(database: Database, tree: Tree) -> None:
    erased = uuid4()
    wanted = report(held_on=clock.today(), logged_by=str(erased))

    conversation, new = during(
        database,
        lambda session: store_erased(session, [erased]),
        lambda session: log_conversation(session, tree, wanted),
    )

    assert new
    assert conversation.logged_by is None


def test_erasure_clears_and_merge_replaces_logged_by(database: Database, tree: Tree) -> None:
    erased, merged, into = uuid4(), uuid4(), uuid4()
    with database.transaction() as session:
        first = log(session, logged_by=str(erased)).id
        second = log(session, logged_by=str(merged)).id
    with database.transaction() as session:
        erase_volunteers(session, [erased])
        reassign_conversations(session, merged, into)
    with database.read_only() as session:
        assert get_row(session, Conversation, first).logged_by is None
        assert get_row(session, Conversation, second).logged_by == str(into)
