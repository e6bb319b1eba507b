from dataclasses import dataclass
from typing import Annotated

from marshmallow import ValidationError

from infra.validation.fields import Text, Word
from infra.validation.query_strings import Paging
from services.membership.vocabulary.models import WORD_KINDS, is_word


def _check_word(text: str) -> None:
    if not is_word(text):
        raise ValidationError("Write it in lower case, with letters, digits and - _ or a space.")


VocabularyText = Annotated[str, Text(high=50), _check_word]


@dataclass(frozen=True, kw_only=True)
class TopicData:
    word: Annotated[str, Text(1, 50)]


@dataclass(frozen=True, kw_only=True)
class WordRequest:
    """A word to add to the vocabulary. `label` defaults to the word itself."""

    kind: Annotated[str, Word(*WORD_KINDS)]
    word: VocabularyText
    label: Annotated[str | None, Text(high=100)] = None


@dataclass(frozen=True, kw_only=True)
class WordResponse:
    kind: Annotated[str, Word(*WORD_KINDS)]
    word: Annotated[str, Text(high=50)]
    label: Annotated[str, Text(high=100)]


@dataclass(frozen=True, kw_only=True)
class VocabularyQuery(Paging):
    kind: Annotated[str | None, Word(*WORD_KINDS)] = None
