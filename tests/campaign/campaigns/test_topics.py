"""Tests for the party's append-only topic list."""

from pathlib import Path
from typing import Any

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation import units
from infra.validation.query_strings import Paging
from samtal.demo.conversations import TOPICS
from services.campaign.campaigns.topics import add_topics, check_topics, list_topics
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversation, log_conversations
from tests.campaign.factories.conversations import conversation_request
from tests.campaign.factories.outbox import published_events


def count_topic_queries(database: Database, reports: list[ConversationRequest]) -> int:
    """Log the reports and return the number of queries on the topic table."""
    seen: list[str] = []

    def note(_conn: Any, _cursor: Any, statement: str, *_: Any) -> None:
        if "FROM topic" in statement:
            seen.append(statement)

    event.listen(database.engine, "before_cursor_execute", note)
    with database.transaction() as session:
        log_conversations(session, units.load_tree(session), reports)
    event.remove(database.engine, "before_cursor_execute", note)
    return len(seen)


def topic_words(session: Session) -> list[str]:
    page = list_topics(session, Paging(limit=500, cursor=None))
    return [topic.word for topic in page.items]


def test_common_topics_are_available_by_default(database: Database) -> None:
    with database.read_only() as session:
        topics = topic_words(session)
        check_topics(session, TOPICS)
    assert len(topics) >= 40
    assert {"skola", "vård", "omsorg", "trygghet", "jobb"} <= set(topics)


def test_adding_topic_is_idempotent(database: Database) -> None:
    with database.transaction() as session:
        first = {topic.word: topic.added_at for topic in add_topics(session, ["simhall"])}
    with database.transaction() as session:
        again = add_topics(session, ["simhall", "skola", "simhall"])
        assert [topic.word for topic in again] == ["simhall", "skola"]
        assert again[0].added_at == first["simhall"]
        check_topics(session, ["simhall"])
        assert published_events(session) == [("topic_added", {"word": "simhall"})]


def test_each_unknown_topic_is_reported_with_its_index(database: Database) -> None:
    with database.read_only() as session, pytest.raises(Invalid) as refusal:
        check_topics(session, ["nagelvård", "skola", "Skola"])
    assert set(refusal.value.errors) == {"topics.0", "topics.2"}


def test_topic_list_is_cached(database: Database) -> None:
    with database.transaction() as session:
        add_topics(session, ["simhall"])
    assert count_topic_queries(database, [conversation_request(topics=["skola"])]) == 0
    assert (
        count_topic_queries(
            database,
            [conversation_request(topics=["simhall"]) for _ in range(2)],
        )
        == 1
    )
    assert count_topic_queries(database, [conversation_request(topics=["jobb", "simhall"])]) == 0
    unknown = [conversation_request(topics=["nagelvård"]) for _ in range(50)]
    assert count_topic_queries(database, unknown) == 1


def test_topic_added_by_another_process_is_accepted_immediately(
    database: Database, tmp_path: Path
) -> None:
    assert count_topic_queries(database, [conversation_request(topics=["simhall"])]) == 1
    other = Database(f"sqlite:///{tmp_path}/campaign.db", "campaign")
    with other.transaction() as session:
        add_topics(session, ["simhall"])
    other.close()
    with database.transaction() as session:
        sent = conversation_request(topics=["simhall"])
        assert log_conversation(session, units.load_tree(session), sent).is_new
