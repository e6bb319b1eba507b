"""The party's list of conversation topics: those in the programme, and those added later.

The table has a row for each added topic. A programme's topic gets a row, without `added_at`, only
when it is retired. If the programme later drops that topic, the row is a leftover, and is ignored.
"""

from collections.abc import Collection, Iterable, Sequence, Set
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from weakref import WeakKeyDictionary

from marshmallow.validate import Length
from sqlalchemy import String, delete, false, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Invalid
from infra.database import Base, UtcDateTime, insert_ignore, upsert_all
from infra.database.change_log import record_each_change
from infra.database.paging import Page, page_of_items
from infra.events import outbox
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.validation.fields import Text
from infra.validation.query_strings import Paging
from services.campaign.events import CampaignEvent
from services.campaign.fields import MAX_TOPIC_LENGTH, TopicWord

MAX_WORDS = 100
MAX_CHANGES = 500
LOWER_CASE_LETTER = "[a-zß-öø-ÿ]"
LOWER_CASE_WORDS = rf"^{LOWER_CASE_LETTER}+(?:[ _-]{LOWER_CASE_LETTER}+)*\Z"
PROGRAMME_WORDS = frozenset({*PROGRAMME.topics, *PROGRAMME.topic_aliases})
# The known topics, by database engine. Topics are never deleted, so an entry never becomes wrong.
_cached_topics: WeakKeyDictionary[object, set[str]] = WeakKeyDictionary()


class Topic(Base):
    """A conversation topic. Forms hide a `retired` topic, but reports may still use it.

    A predefined topic has no `added_at`, and is stored in this table only while it is retired.
    """

    __tablename__ = "topic"

    word: Mapped[str] = mapped_column(String(50), primary_key=True)
    added_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    retired: Mapped[bool] = mapped_column(server_default=false())

    @property
    def alias_of(self) -> str | None:
        return PROGRAMME.topic_aliases.get(self.word)


@dataclass(frozen=True, kw_only=True)
class TopicsRequest:
    words: Annotated[
        list[
            Annotated[str, TopicWord(LOWER_CASE_WORDS, "Write a word or a few, in small letters.")]
        ],
        Length(1, MAX_WORDS),
    ]


@dataclass(frozen=True, kw_only=True)
class TopicResponse:
    """A topic. Clients should hide outdated and retired topics."""

    word: str
    """The topic's name, as it is written in conversation reports."""
    alias_of: str | None
    """The topic to use instead, if this topic is outdated."""
    added_at: datetime | None
    """When the topic was added, or null if it is predefined in the party's programme."""
    retired: bool
    """Whether forms should stop offering the topic. Conversation reports may still use it."""


@dataclass(frozen=True, kw_only=True)
class TopicChange:
    word: Annotated[str, Text(1, MAX_TOPIC_LENGTH)]
    retired: bool


@dataclass(frozen=True, kw_only=True)
class TopicChanges:
    """The topics to retire or reinstate. The other topics are left unchanged."""

    topics: Annotated[list[TopicChange], Length(1, MAX_CHANGES)]


@dataclass(frozen=True, kw_only=True)
class TopicsResponse:
    items: list[TopicResponse]


@dataclass(frozen=True, kw_only=True)
class TopicAdded(CampaignEvent, subject="topic/{word}"):
    """A topic was added to the party's topic list."""

    word: Annotated[str, Text(1, MAX_TOPIC_LENGTH, metadata={"examples": ["skola"]})]


def list_topics(session: Session, query: Paging) -> Page[Topic]:
    return page_of_items(_all_topics(session), (Topic.word,), query)


def offered_topics(session: Session) -> list[str]:
    return [
        topic.word for topic in _all_topics(session) if not topic.retired and not topic.alias_of
    ]


def _all_topics(session: Session) -> list[Topic]:
    topics = {word: Topic(word=word, retired=False) for word in PROGRAMME_WORDS}
    for topic in session.scalars(select(Topic).execution_options(populate_existing=True)):
        is_leftover = topic.added_at is None and topic.word not in PROGRAMME_WORDS
        if not is_leftover:
            topics[topic.word] = topic
    return [topics[word] for word in sorted(topics)]


def add_topics(session: Session, words: Collection[str]) -> Sequence[Topic]:
    """Add the topics that do not exist yet. Return the rows of all the given topics."""
    now = clock.now()
    others = set(words) - PROGRAMME_WORDS
    # A leftover row with the same word would block the insert.
    session.execute(delete(Topic).where(Topic.word.in_(others), Topic.added_at.is_(None)))
    rows = [{"word": word, "added_at": now} for word in others]
    new_words = insert_ignore(session, Topic, rows, returning="word")
    outbox.append(session, *(TopicAdded(word=word) for word in sorted(new_words)))
    return [topic for topic in _all_topics(session) if topic.word in words]


def set_retired(session: Session, request: TopicChanges) -> Sequence[Topic]:
    """Retire or reinstate the topics, and return them. Raises Invalid if one of them is unknown."""
    check_topics(session, [change.word for change in request.topics])
    rows = {change.word: vars(change) for change in request.topics}
    changed_words = [
        topic.word
        for topic in _all_topics(session)
        if topic.word in rows and topic.retired != rows[topic.word]["retired"]
    ]
    if changed_words:
        upsert_all(session, Topic, [rows[word] for word in changed_words], overwrite=["retired"])
        session.execute(delete(Topic).filter_by(added_at=None, retired=False))
    record_each_change(session, dict.fromkeys(changed_words))
    return [topic for topic in _all_topics(session) if topic.word in rows]


def known_topics(session: Session, words: Iterable[str]) -> Set[str]:
    """Return the items of `words` that are on the party's topic list."""
    topics = set(words)
    cached = _cached_topics.setdefault(session.get_bind(), set(PROGRAMME_WORDS))
    if not topics <= cached:
        cached.update(session.scalars(select(Topic.word).where(Topic.added_at.is_not(None))))
    return topics & cached


def check_topics(session: Session, words: Sequence[str], kept: Collection[str] = ()) -> None:
    """Raise Invalid unless each word is a party topic or in `kept` (a record's current topics)."""
    check_known_topics({*known_topics(session, words), *kept}, words)


def check_known_topics(known: Set[str], words: Sequence[str]) -> None:
    """Raise Invalid if any of the words is not a known topic.

    The error identifies each unknown word by its position, as `topics.<index>`.
    """
    unknown = [index for index, word in enumerate(words) if word not in known]
    if unknown:
        message = "There is no such topic. `GET /topics` lists them."
        raise Invalid(message, {f"topics.{index}": [message] for index in unknown})
