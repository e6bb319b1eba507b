import unicodedata
from enum import StrEnum

from sqlalchemy import Enum, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class WordKind(StrEnum):
    """The kind of a vocabulary word.

    This is an enum so that a pagination cursor with an unknown kind is rejected.
    """

    INTEREST = "interest"
    COMPETENCE = "competence"


WORD_KINDS = tuple(kind.value for kind in WordKind)
KIND_OF_FIELD = {"interests": "interest", "competences": "competence"}
"""Maps each request field to the kind of vocabulary word it holds."""

Words = set[tuple[str, str]]
"""A set of (kind, word) pairs."""


class VocabularyWord(Base):
    """An interest or competence in the vocabulary. `label` is its display name."""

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
    plain = text == text.strip("-_ ") and text == text.lower()
    letters = (each in "-_ " or unicodedata.category(each)[0] in "LMN" for each in text)
    return plain and text != "" and unicodedata.is_normalized("NFC", text) and all(letters)
