"""The party's list of conversation topics."""

from collections.abc import Collection, Iterable, Sequence, Set
from weakref import WeakKeyDictionary

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.paging import Page, page
from infra.errors import Invalid, NotFound
from infra.events import outbox
from infra.validation.query_strings import Paging
from services.campaign.topics.events import TopicAdded
from services.campaign.topics.models import Topic

# Topics are never deleted, so cached topics never become invalid.
_cached_topics: WeakKeyDictionary[object, set[str]] = WeakKeyDictionary()


def list_topics(session: Session, query: Paging) -> Page[Topic]:
    return page(session, select(Topic), (Topic.word,), query, ascending=True)


def add_topics(session: Session, words: Collection[str]) -> Sequence[Topic]:
    """Add the topics that do not exist yet. Return the rows of all the given topics."""
    now = clock.now()
    rows = [{"word": word, "added_at": now} for word in set(words)]
    new_words = insert_ignore(session, Topic, rows, "word")
    outbox.append(session, *(TopicAdded(word=word) for word in sorted(new_words)))
    return session.scalars(select(Topic).where(Topic.word.in_(words)).order_by(Topic.word)).all()


def retire_topic(session: Session, word: str, *, retired: bool) -> Topic:
    if not known_topics(session, [word]):
        raise NotFound("The party's list has no such topic. `GET /topics` lists them.")
    topic = session.get_one(Topic, word)
    topic.retired = retired
    return topic


def known_topics(session: Session, words: Iterable[str]) -> Set[str]:
    """Return the items of `words` that are on the party's topic list."""
    topics = set(words)
    cached = _cached_topics.setdefault(session.get_bind(), set())
    if not topics <= cached:
        cached.update(session.scalars(select(Topic.word)))
    return topics & cached


def check_topics(session: Session, words: Sequence[str]) -> None:
    check_known_topics(known_topics(session, words), words)


def check_known_topics(known: Set[str], words: Sequence[str]) -> None:
    """Raise Invalid if any of the words is not a known topic.

    The error identifies each unknown word by its position, as `topics.<index>`.
    """
    unknown = [index for index, word in enumerate(words) if word not in known]
    if unknown:
        message = "The party's list has no such topic. `GET /topics` lists them."
        raise Invalid(message, {f"topics.{index}": [message] for index in unknown})
