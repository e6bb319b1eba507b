"""Tests for race conditions between two concurrent transactions on PostgreSQL.

`run_overlapping` runs the second function while the first one's transaction is still open, and
gives the second function's outcome.
"""

from collections.abc import Callable
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.conversations.corrections import correct_conversation, void_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.conversations.volunteers import erase_volunteers, reassign_conversations
from services.campaign.member_merges import store_erased
from tests.campaign.factories.conversations import conversation_request, make_conversation
from tests.campaign.factories.outbox import published_events
from tests.support.concurrency import run_overlapping


@pytest.fixture
def tree(postgresql: Database) -> Tree:
    """Return the tree of sample units."""
    with postgresql.read_only() as session:
        return units.load_tree(session)


def events_of(database: Database, *ids: Any) -> list[str]:
    """Return the names of the events published for these report ids."""
    with database.read_only() as session:
        events = published_events(session)
    wanted = {str(report_id) for report_id in ids}
    return [name for name, data in events if data["conversation_id"] in wanted]


def void_action(conversation_id: Any, reason: str) -> Callable[[Session], Any]:
    """Return a function that reads a report and then voids it, as the route does."""

    def work(session: Session) -> Any:
        loaded = get_row(session, Conversation, conversation_id)
        voided = void_conversation(session, conversation_id, reason)
        assert voided.value is loaded
        return voided.has_changed

    return work


def test_concurrent_voids_publish_one_event(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        wanted = make_conversation(session).id
    first = void_action(wanted, "mistake")
    again = void_action(wanted, "mistake")

    assert run_overlapping(postgresql, first, again).result() is False
    assert events_of(postgresql, wanted) == ["conversation_logged", "conversation_voided"]
    with pytest.raises(Conflict), postgresql.transaction() as session:
        void_action(wanted, "duplicate")(session)


def test_concurrent_identical_corrections_are_applied_once(
    postgresql: Database, tree: Tree
) -> None:
    with postgresql.transaction() as session:
        wrong = make_conversation(session).id
    right = conversation_request(count=7)

    def correcting(session: Session) -> bool:
        get_row(session, Conversation, wrong)
        return correct_conversation(session, tree, wrong, right).is_new

    assert run_overlapping(postgresql, correcting, correcting).result() is False
    assert events_of(postgresql, wrong, right.id) == [
        "conversation_logged",
        "conversation_voided",
        "conversation_logged",
    ]


def test_second_concurrent_correction_raises_conflict(postgresql: Database, tree: Tree) -> None:
    with postgresql.transaction() as session:
        wrong = make_conversation(session).id
    ids = [uuid4(), uuid4()]

    def correcting(number: int) -> Callable[[Session], Any]:
        return lambda session: (
            get_row(session, Conversation, wrong),
            correct_conversation(session, tree, wrong, conversation_request(id=ids[number])),
        )

    with pytest.raises(Conflict):
        run_overlapping(postgresql, correcting(0), correcting(1)).result()
    assert len(events_of(postgresql, wrong, *ids)) == 3  # Logged, voided, and one correction.


def test_correction_is_rolled_back_if_its_id_is_taken(postgresql: Database, tree: Tree) -> None:
    with postgresql.transaction() as session:
        wrong = make_conversation(session).id
    right = conversation_request(count=7)

    with pytest.raises(Conflict):
        run_overlapping(
            postgresql,
            lambda session: log_conversation(session, tree, right),
            lambda session: correct_conversation(session, tree, wrong, right),
        ).result()
    assert events_of(postgresql, wrong, right.id) == ["conversation_logged"] * 2
    with postgresql.read_only() as session:
        assert get_row(session, Conversation, wrong).voided_at is None


def test_report_logged_during_erasure_is_stored_anonymously(
    postgresql: Database, tree: Tree
) -> None:
    erased = uuid4()
    wanted = conversation_request(held_on=clock.today(), logged_by=str(erased))

    created = run_overlapping(
        postgresql,
        lambda session: store_erased(session, [erased]),
        lambda session: log_conversation(session, tree, wanted),
    ).result()

    assert created.is_new
    assert created.value.logged_by is None


def test_report_author_follows_member_merges_and_erasures(postgresql: Database, tree: Tree) -> None:
    erased = uuid4()
    merged = uuid4()
    into = uuid4()
    with postgresql.transaction() as session:
        first = make_conversation(session, logged_by=str(erased)).id
        second = make_conversation(session, logged_by=str(merged)).id
    with postgresql.transaction() as session:
        erase_volunteers(session, [erased])
        reassign_conversations(session, merged, into)
    with postgresql.read_only() as session:
        assert get_row(session, Conversation, first).logged_by is None
        assert get_row(session, Conversation, second).logged_by == str(into)
