"""Filters lists by interest and competence."""

import json
from dataclasses import dataclass
from typing import Annotated

from sqlalchemy import ColumnElement, String, cast, or_, true
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.errors import invalid
from infra.validation.fields import QueryFlag, Text
from services.membership.fields import current_word
from services.membership.vocabulary.models import VocabularyWord
from services.membership.vocabulary.schemas import VocabularyText


@dataclass(frozen=True, kw_only=True)
class InterestQuery:
    interest: Annotated[VocabularyText, Text(high=50, post_load=current_word)] | None = None


@dataclass(frozen=True, kw_only=True)
class WordsQuery(InterestQuery):
    """Filters members by interest and competence.

    `mapped=true` selects members with at least one interest or competence, and `mapped=false`
    selects those with none.
    """

    competence: VocabularyText | None = None
    mapped: QueryFlag | None = None

    @property
    def filters_by_words(self) -> bool:
        return (self.interest, self.competence, self.mapped) != (None, None, None)


def check_word(session: Session, kind: str, word: str | None) -> None:
    if word is not None and session.get(VocabularyWord, (kind, word)) is None:
        message = "This word is not in the vocabulary. GET /vocabulary lists the words."
        raise invalid(kind, message)


def has_word(
    session: Session, column: InstrumentedAttribute[list[str]], kind: str, word: str | None
) -> ColumnElement[bool]:
    """Return an SQL condition that the JSON list in `column` contains `word`.

    If `word` is None, every row matches. Raises Invalid if the word is not in the vocabulary.
    """
    check_word(session, kind, word)
    if word is None:
        return true()
    # The stored JSON may have non-ASCII letters such as å either escaped or unescaped, so match
    # both forms.
    texts = (f'"{word}"', json.dumps(word))
    return or_(*(cast(column, String).contains(text, autoescape=True) for text in texts))
