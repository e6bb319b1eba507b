"""Tests adding vocabulary words and validating requests against the vocabulary."""

from pathlib import Path
from typing import Any

import pytest
from sqlalchemy import event

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.programme.current import PROGRAMME
from infra.validation.query_strings import Paging
from infra.validation.schema import load
from services.campaign.campaigns.topics import add_topics, list_topics
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import (
    VocabularyQuery,
    VocabularyWord,
    WordRequest,
    add_interests,
    add_word,
    check_words,
    is_word,
    list_words,
)
from services.membership.organisation.units import lock_tree
from services.membership.register.new_memberships import join_all
from tests.membership.factories.members import join_request
from tests.support.databases import new_database


def add(database: Database, word: str, kind: str = "interest", label: str | None = None) -> Any:
    with database.transaction() as session:
        request = WordRequest(kind=kind, word=word, label=label)
        return add_word(session, request)


def check(database: Database, **request: list[str]) -> None:
    """Validate the words of a member update against the vocabulary."""
    with database.read_only() as session:
        check_words(session, load(MemberPatch, {"name": "Åsa Öberg", **request}))


def words_of(database: Database, kind: str | None = None) -> list[VocabularyWord]:
    """Return all vocabulary words, optionally of one kind."""
    with database.read_only() as session:
        query = VocabularyQuery(kind=kind, limit=500, cursor=None)
        return list(list_words(session, query).items)


def test_initial_vocabulary_has_interests_and_competences(database: Database) -> None:
    labels = {(str(word.kind), word.word): word.label for word in words_of(database)}

    assert labels["interest", "skola"] == "Skola"
    assert labels["interest", "hbtq"] == "HBTQ"
    assert labels["competence", "sociala_medier"] == "Sociala medier"
    assert all(is_word(word) for _, word in labels)
    assert list(labels) == sorted(labels)


def test_interest_cannot_be_used_as_competence(database: Database) -> None:
    with pytest.raises(Invalid):
        check(database, interests=["cykling"])
    created = add(database, "cykling")

    check(database, interests=["cykling", "skola"])
    with pytest.raises(Invalid) as refused:
        check(database, interests=["cykling"], competences=["cykling"])

    assert created.value.label == "cykling"
    assert created.is_new is True
    assert set(refused.value.errors) == {"competences"}
    assert "cykling" in {word.word for word in words_of(database, "interest")}
    assert "cykling" not in {word.word for word in words_of(database, "competence")}


def test_adding_word_is_idempotent_only_with_same_label(database: Database) -> None:
    add(database, "cykling", label="På cykel")

    again = add(database, "cykling", label="På cykel")

    assert again.value.label == "På cykel"
    assert again.is_new is False
    with pytest.raises(Conflict):
        add(database, "cykling", label="Cykel")
    with pytest.raises(Conflict):
        add(database, "cykling")


@pytest.mark.parametrize(
    "word", ["å", "eu-frågor", "mänskliga rättigheter", "c_64", "سكن", "आवास", "住房", "x" * 50]
)
def test_word_can_use_any_alphabet(word: str) -> None:
    loaded = load(WordRequest, {"kind": "interest", "word": word})

    assert loaded == WordRequest(kind="interest", word=word, label=None)


@pytest.mark.parametrize(
    "word",
    [
        *("", " ", "-", "_", "Skola", "skola ", "-skola", "a@b", "a.b", "a\nb", "a\u00a0b"),
        *("o\u0308", "x" * 51, "🙂", "\u200b"),
    ],
)
def test_malformed_word_is_rejected(word: str) -> None:
    with pytest.raises(Invalid) as refused:
        load(WordRequest, {"kind": "interest", "word": word})

    assert set(refused.value.errors) == {"word"}


def test_unknown_word_does_not_fail_other_batch_items(database: Database, vault: Vault) -> None:
    rows = [
        join_request(interests=["skola"], competences=["ekonomi"]),
        join_request(interests=["skola", "finns inte"]),
        join_request(interests=["finns inte"], competences=["skola"]),
        join_request(),
    ]

    with database.transaction() as session:
        outcomes = join_all(session, lock_tree(session), rows, vault)

    assert [outcome.created for outcome in outcomes] == [True, False, False, True]
    problems = [outcome.problem for outcome in outcomes if outcome.problem is not None]
    assert [set(problem.errors) for problem in problems] == [
        {"interests"},
        {"interests", "competences"},
    ]
    assert "finns inte" not in str([problem.errors for problem in problems])


def test_every_conversation_topic_is_valid_interest(database: Database, tmp_path: Path) -> None:
    campaign = new_database(f"sqlite:///{tmp_path}/campaign.db", "campaign")
    with campaign.transaction() as session:
        add_topics(session, ["simhall"])
        page = list_topics(session, Paging(limit=500, cursor=None))
        topics = {topic.word for topic in page.items}
    campaign.close()
    with database.transaction() as session:
        add_interests(session, ["simhall", "skola"])

    assert {"jobb", "mänskliga rättigheter", "simhall"} < topics
    for word in topics:
        check(database, interests=[word])
    interests = {word.word for word in words_of(database, "interest")}
    assert interests == topics - set(PROGRAMME.topic_aliases)


def test_old_word_is_replaced_by_current_word() -> None:
    changes = load(MemberPatch, {"interests": ["jobb", "mänskliga rättigheter"]})

    assert changes.interests == ["arbete", "mänskliga_rättigheter"]


@pytest.mark.slow
def test_vocabulary_is_queried_once_and_then_cached(database: Database, vault: Vault) -> None:
    statements: list[str] = []
    event.listen(database.engine, "before_cursor_execute", lambda *args: statements.append(args[2]))
    with database.transaction() as session:
        add_interests(session, ["simhall"])
    rows = [join_request(interests=["simhall"], competences=["ekonomi"]) for _ in range(1000)]

    for some in (rows[:900], rows[900:]):
        with database.transaction() as session:
            join_all(session, lock_tree(session), some, vault)

    assert len([statement for statement in statements if "FROM vocabulary_word" in statement]) == 1


def test_request_without_words_does_not_query_vocabulary(database: Database) -> None:
    statements: list[str] = []
    event.listen(database.engine, "before_cursor_execute", lambda *args: statements.append(args[2]))

    check(database, interests=[])
    check(database)

    assert not [statement for statement in statements if "vocabulary_word" in statement]


def test_each_database_has_its_own_vocabulary(database: Database, tmp_path: Path) -> None:
    other = new_database(f"sqlite:///{tmp_path}/other.db", "membership")
    add(database, "cykling")
    check(database, interests=["cykling"])

    with pytest.raises(Invalid):
        check(other, interests=["cykling"])
    other.close()
