from collections.abc import Iterable
from weakref import WeakKeyDictionary

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.paging import Page, page
from infra.database.queries import matches
from infra.errors import Conflict, Invalid
from services.membership.vocabulary.models import KIND_OF_FIELD, VocabularyWord, Words
from services.membership.vocabulary.schemas import VocabularyQuery, WordRequest

_cached: WeakKeyDictionary[object, Words] = WeakKeyDictionary()
"""A cache of vocabulary words per database.

Words are never removed, so it needs no invalidation.
"""


def add_word(session: Session, request: WordRequest) -> tuple[VocabularyWord, bool]:
    label = request.label or request.word
    word = VocabularyWord(kind=request.kind, word=request.word, label=label)
    new = bool(insert_ignore(session, VocabularyWord, [word], "word"))
    stored = session.get_one(VocabularyWord, (request.kind, request.word))
    if stored.label != label:
        raise Conflict(
            "The vocabulary has this word with another label. Use that label, or add another word."
        )
    return stored, new


def add_interests(session: Session, words: Iterable[str]) -> None:
    """Add these topics to the vocabulary as interests, ignoring duplicates."""
    rows = [{"kind": "interest", "word": word, "label": word.capitalize()} for word in words]
    insert_ignore(session, VocabularyWord, rows, "word")


def list_words(session: Session, query: VocabularyQuery) -> Page[VocabularyWord]:
    statement = select(VocabularyWord).where(*matches(VocabularyWord, query, "kind"))
    key = (VocabularyWord.kind, VocabularyWord.word)
    return page(session, statement, key, query, ascending=True)


def check_words(session: Session, request: object) -> None:
    """Raise Invalid if `interests` or `competences` has a word outside the vocabulary."""
    check_known_words(known_words(session, [request]), request)


def known_words(session: Session, requests: Iterable[object]) -> Words:
    """Return the words in these requests that exist in the vocabulary.

    Runs at most one query.
    """
    used = {
        word for request in requests for field in KIND_OF_FIELD for word in _words(request, field)
    }
    cached = _cached.setdefault(session.get_bind(), set())
    if not used <= cached:
        words = session.execute(select(VocabularyWord.kind, VocabularyWord.word))
        cached.update((kind, word) for kind, word in words)
    return used & cached


def check_known_words(known: Words, request: object) -> None:
    """Like `check_words`, but check against a precomputed result of `known_words`."""
    wrong = [field for field in KIND_OF_FIELD if not _words(request, field) <= known]
    if wrong:
        message = "Holds a word that is not in the vocabulary. GET /vocabulary lists the words."
        raise Invalid("Unknown words.", {field: [message] for field in wrong})


def _words(request: object, field: str) -> Words:
    return {(KIND_OF_FIELD[field], word) for word in getattr(request, field, None) or ()}
