"""The party's words for interests and competences: added once, and asked for in every join."""

from pathlib import Path
from typing import Any

import pytest
from sqlalchemy import event

from infra.database import Database
from infra.errors import Conflict, Invalid
from infra.organisation.topics import ALIASES
from infra.validation.query_strings import Paging
from infra.validation.schema import load
from services.campaign.topics.use_cases import add_topics, list_topics
from services.membership.members.joins import join_all
from services.membership.members.schemas import MemberPatch
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from services.membership.vocabulary.models import VocabularyWord, is_word
from services.membership.vocabulary.schemas import VocabularyQuery, WordRequest
from services.membership.vocabulary.use_cases import (
    add_interests,
    add_word,
    check_words,
    list_words,
)
from tests.databases import new_database
from tests.membership.sample_members import joining


def add(database: Database, word: str, kind: str = "interest", label: str | None = None) -> Any:
    """Add a word."""
    with database.transaction() as session:
        request = WordRequest(kind=kind, word=word, label=label)
        return add_word(session, request)


def check(database: Database, **request: list[str]) -> None:
    """Ask whether all words of a request are there."""
    with database.read_only() as session:
        check_words(session, load(MemberPatch, {"name": "Åsa Öberg", **request}))


def listed(database: Database, kind: str | None = None) -> list[VocabularyWord]:
    """All words."""
    with database.read_only() as session:
        query = VocabularyQuery(kind=kind, limit=500, cursor=None)
        return list(list_words(session, query).items)


def test_the_vocabulary_begins_with_words_of_both_kinds(database: Database) -> None:
    found = {(str(each.kind), each.word): each.label for each in listed(database)}

    assert found["interest", "skola"] == "Skola"
    assert found["interest", "hbtq"] == "HBTQ"
    assert found["competence", "sociala_medier"] == "Sociala medier"
    assert all(is_word(word) for _, word in found)
    assert list(found) == sorted(found)


def test_a_word_that_is_added_may_be_used_of_its_kind_alone(database: Database) -> None:
    with pytest.raises(Invalid):
        check(database, interests=["cykling"])
    added, new = add(database, "cykling")

    check(database, interests=["cykling", "skola"])
    with pytest.raises(Invalid) as refused:
        check(database, interests=["cykling"], competences=["cykling"])

    assert (added.label, new) == ("cykling", True)
    assert set(refused.value.errors) == {"competences"}
    assert "cykling" in {each.word for each in listed(database, "interest")}
    assert "cykling" not in {each.word for each in listed(database, "competence")}


def test_a_word_again_is_the_word_that_is_there(database: Database) -> None:
    add(database, "cykling", label="På cykel")

    again, new = add(database, "cykling", label="På cykel")

    assert (again.label, new) == ("På cykel", False)
    with pytest.raises(Conflict):
        add(database, "cykling", label="Cykel")
    with pytest.raises(Conflict):
        add(database, "cykling")


@pytest.mark.parametrize(
    "word", ["å", "eu-frågor", "mänskliga rättigheter", "c_64", "سكن", "आवास", "住房", "x" * 50]
)
def test_a_word_may_be_of_any_script(word: str) -> None:
    loaded = load(WordRequest, {"kind": "interest", "word": word})

    assert loaded == WordRequest(kind="interest", word=word, label=None)


@pytest.mark.parametrize(
    "word",
    [
        *("", " ", "-", "_", "Skola", "skola ", "-skola", "a@b", "a.b", "a\nb", "a\u00a0b"),
        *("o\u0308", "x" * 51, "🙂", "\u200b"),
    ],
)
def test_a_word_that_is_none_is_refused(word: str) -> None:
    with pytest.raises(Invalid) as refused:
        load(WordRequest, {"kind": "interest", "word": word})

    assert set(refused.value.errors) == {"word"}


def test_what_is_in_no_vocabulary_spoils_its_own_join_alone(
    database: Database, vault: Vault
) -> None:
    rows = [
        joining(interests=["skola"], competences=["ekonomi"]),
        joining(interests=["skola", "finns inte"]),
        joining(interests=["finns inte"], competences=["skola"]),
        joining(),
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


def test_every_topic_of_conversations_is_an_interest(database: Database, tmp_path: Path) -> None:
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
    interests = {each.word.replace("_", " ") for each in listed(database, "interest")}
    assert interests == topics - set(ALIASES)


def test_an_old_word_is_stored_as_the_one_that_replaced_it() -> None:
    changes = load(MemberPatch, {"interests": ["jobb", "mänskliga rättigheter"]})

    assert changes.interests == ["arbete", "mänskliga_rättigheter"]


def test_a_batch_asks_for_all_its_words_at_once_and_not_again(
    database: Database, vault: Vault
) -> None:
    asked: list[str] = []
    event.listen(database.engine, "before_cursor_execute", lambda *args: asked.append(args[2]))
    rows = [joining(interests=["skola"], competences=["ekonomi"]) for _ in range(1000)]

    for some in (rows[:900], rows[900:]):
        with database.transaction() as session:
            join_all(session, lock_tree(session), some, vault)

    assert len([each for each in asked if "FROM vocabulary_word" in each]) == 1


def test_nobody_is_asked_for_words_that_are_not_given(database: Database) -> None:
    asked: list[str] = []
    event.listen(database.engine, "before_cursor_execute", lambda *args: asked.append(args[2]))

    check(database, interests=[])
    check(database)

    assert not [each for each in asked if "vocabulary_word" in each]


def test_each_database_has_its_own_vocabulary(database: Database, tmp_path: Path) -> None:
    other = new_database(f"sqlite:///{tmp_path}/other.db", "membership")
    add(database, "cykling")
    check(database, interests=["cykling"])

    with pytest.raises(Invalid):
        check(other, interests=["cykling"])
    other.close()
