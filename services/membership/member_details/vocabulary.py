"""The words that may be used as interests and competences, such as the interest `skola`.

The vocabulary has the programme's words, and those that were added later, by a request or as a
topic for conversations. Members, prospects and tasks store lists of the words, so `check_words`
checks a request that sets such a list, and `word_condition` filters by a word.
"""

import json
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated
from weakref import WeakKeyDictionary

from marshmallow import ValidationError
from sqlalchemy import ColumnElement, Enum, String, cast, or_, select, true
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.core.errors import Conflict, Invalid, unknown_reference
from infra.database import Base, Created, insert_ignore
from infra.database.paging import Page, page_of_items
from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField, QueryBool, Text
from infra.validation.query_strings import Paging
from services.membership.member_details.formats import current_word

KIND_OF_FIELD = {"interests": "interest", "competences": "competence"}
"""Maps each request field to the kind of vocabulary word it holds."""


Words = set[tuple[str, str]]
"""A set of (kind, word) pairs."""


class WordKind(StrEnum):
    """The kind of a vocabulary word.

    This is an enum so that a pagination cursor with an unknown kind is rejected.
    """

    INTEREST = "interest"
    COMPETENCE = "competence"


WORD_KINDS = tuple(kind.value for kind in WordKind)


def _programme_labels() -> dict[tuple[str, str], str]:
    labels = {}
    for kind, words in (("interest", PROGRAMME.topics), ("competence", PROGRAMME.competences)):
        for word, name_by_language in words.items():
            name = name_by_language[PROGRAMME.language]
            labels[kind, word] = name[0].upper() + name[1:]
    return labels


PROGRAMME_LABELS = _programme_labels()
"""The label of each of the programme's own words, by (kind, word)."""


class VocabularyWord(Base):
    """An interest or competence in the vocabulary. `label` is its display name.

    The programme's own words are not stored, only the words that were added later.
    """

    __tablename__ = "vocabulary_word"

    kind: Mapped[WordKind] = mapped_column(
        Enum(WordKind, native_enum=False, length=20, values_callable=lambda _: WORD_KINDS),
        primary_key=True,
    )
    word: Mapped[str] = mapped_column(String(50), primary_key=True)
    label: Mapped[str] = mapped_column(String(100))


def is_word(text: str) -> bool:
    """Return whether the text is a valid vocabulary word.

    A word has lower-case letters of any script and digits, optionally separated by hyphens,
    underscores or spaces. It must be in Unicode NFC, so that equal words compare equal.
    """
    is_trimmed_lower_case = text == text.strip("-_ ") and text == text.lower()
    # The Unicode categories L, M and N are letters, marks such as accents, and numbers.
    are_allowed = (
        character in "-_ " or unicodedata.category(character)[0] in "LMN" for character in text
    )
    if not text or not is_trimmed_lower_case:
        return False
    return unicodedata.is_normalized("NFC", text) and all(are_allowed)


def _check_spelling(text: str) -> None:
    if not is_word(text):
        raise ValidationError("Write it in lower case, with letters, digits and - _ or a space.")


VocabularyText = Annotated[str, Text(max_length=50), _check_spelling]


# The payload of the campaign service's event `topic_added`.
@dataclass(frozen=True, kw_only=True)
class TopicData:
    word: Annotated[str, Text(1, 50)]


@dataclass(frozen=True, kw_only=True)
class WordRequest:
    """A word to add to the vocabulary. `label` defaults to the word itself."""

    kind: Annotated[str, ChoiceField(*WORD_KINDS)]
    word: VocabularyText
    label: Annotated[str | None, Text(max_length=100)] = None


@dataclass(frozen=True, kw_only=True)
class WordResponse:
    kind: Annotated[str, ChoiceField(*WORD_KINDS)]
    """Whether the word is an interest or a competence."""
    word: Annotated[str, Text(max_length=50)]
    """The value to use in requests."""
    label: Annotated[str, Text(max_length=100)]
    """The text to show."""


@dataclass(frozen=True, kw_only=True)
class VocabularyQuery(Paging):
    kind: Annotated[str | None, ChoiceField(*WORD_KINDS)] = None
    """Only words of this kind."""


@dataclass(frozen=True, kw_only=True)
class InterestQuery:
    interest: Annotated[VocabularyText, Text(max_length=50, post_load=current_word)] | None = None
    """Only people who have this interest."""


@dataclass(frozen=True, kw_only=True)
class WordsQuery(InterestQuery):
    competence: VocabularyText | None = None
    """Only members with this competence."""
    mapped: QueryBool | None = None
    """Whether the member has at least one interest or competence."""


def add_word(session: Session, request: WordRequest) -> Created[VocabularyWord]:
    label = request.label or request.word
    word = VocabularyWord(kind=request.kind, word=request.word, label=label)
    is_new = False
    if (request.kind, request.word) not in PROGRAMME_LABELS:
        is_new = bool(insert_ignore(session, VocabularyWord, [word], returning="word"))
    stored = _all_words(session)[request.kind, request.word]
    if stored.label != label:
        raise Conflict(
            "word_in_use",
            "The vocabulary has this word with another label. Use that label, or add another word.",
        )
    return Created(stored, is_new=is_new)


def add_interests(session: Session, words: Iterable[str]) -> None:
    """Add conversation topics to the interests that members can choose, ignoring duplicates."""
    rows = [{"kind": "interest", "word": word, "label": word.capitalize()} for word in words]
    insert_ignore(session, VocabularyWord, rows, returning="word")


def list_words(session: Session, query: VocabularyQuery) -> Page[VocabularyWord]:
    words = [word for word in _all_words(session).values() if query.kind in (None, word.kind)]
    return page_of_items(words, (VocabularyWord.kind, VocabularyWord.word), query)


def _all_words(session: Session) -> dict[tuple[str, str], VocabularyWord]:
    words = {(str(word.kind), word.word): word for word in session.scalars(select(VocabularyWord))}
    for (kind, word), label in PROGRAMME_LABELS.items():
        words[kind, word] = VocabularyWord(kind=WordKind(kind), word=word, label=label)
    return words


def check_words(session: Session, request: object, stored: object = None) -> None:
    """Raise Invalid if a request's `interests` or `competences` has a word outside the vocabulary.

    `stored` is the member, prospect or task that the request changes, if any. It may keep the words
    that it has, even if the programme no longer has them.
    """
    allowed = known_words(session, [request]) | _both_kinds_in(stored)
    check_known_words(allowed, request)


_cached: WeakKeyDictionary[object, Words] = WeakKeyDictionary()
"""A cache of vocabulary words per database.

Words are never removed, so it needs no invalidation.
"""


def known_words(session: Session, requests: Iterable[object]) -> Words:
    """Return the words in these requests that exist in the vocabulary.

    A batch of requests calls this once, and then `check_known_words` for each request.
    """
    used = {word for request in requests for word in _both_kinds_in(request)}
    cached = _cached.setdefault(session.get_bind(), set(PROGRAMME_LABELS))
    if not used.issubset(cached):
        words = session.execute(select(VocabularyWord.kind, VocabularyWord.word))
        cached.update((kind, word) for kind, word in words)
    return used & cached


def check_known_words(known: Words, request: object) -> None:
    """Raise Invalid, naming each of the request's fields that has a word outside `known`."""
    wrong = [field for field in KIND_OF_FIELD if not _words_in(request, field).issubset(known)]
    if wrong:
        message = "Holds a word that is not in the vocabulary. GET /vocabulary lists the words."
        raise _unknown_words(message, wrong, has_interests="interests" in wrong)


def _words_in(record: object, field: str) -> Words:
    """Return the words in a request's or a row's field. A missing or unset field has none."""
    words = getattr(record, field, None) or ()
    return {(KIND_OF_FIELD[field], word) for word in words}


def _both_kinds_in(record: object) -> Words:
    return _words_in(record, "interests") | _words_in(record, "competences")


def check_filter_word(session: Session, kind: str, word: str | None) -> None:
    """Raise Invalid if a list is filtered by a word outside the vocabulary. None is no filter."""
    if word is None or (kind, word) in PROGRAMME_LABELS:
        return
    if session.get(VocabularyWord, (kind, word)) is None:
        message = "This word is not in the vocabulary. GET /vocabulary lists the words."
        raise _unknown_words(message, [kind], has_interests=kind == "interest")


def _unknown_words(message: str, fields: list[str], *, has_interests: bool) -> Invalid:
    # An unknown interest may be a new topic whose event has not arrived yet. Naming campaign as the
    # owner makes the request wait for that service's events, and run again.
    owner = "campaign" if has_interests else "membership"
    return unknown_reference("unknown_word", message, *fields, owner=owner)


def word_condition(
    session: Session, column: InstrumentedAttribute[list[str]], kind: str, word: str | None
) -> ColumnElement[bool]:
    """Return an SQL condition that the JSON list in `column` contains `word`.

    If `word` is None, every row matches. Raises Invalid if the word is not in the vocabulary.
    """
    check_filter_word(session, kind, word)
    if word is None:
        return true()
    # The stored JSON may have letters such as å escaped or unescaped, so match both forms.
    texts = (f'"{word}"', json.dumps(word))
    return or_(*(cast(column, String).contains(text, autoescape=True) for text in texts))
