"""Compares names as people type them: without case and accents, and by the start of each word."""

import re
import unicodedata
from collections.abc import Collection

from services.membership.personal_data.normalisation import fold_name

WORD = re.compile(r"[^\W_]+")
PLAIN_LETTERS = str.maketrans("øæœđðłħŧŋıþ", "oaoddlhtnit")
"""Letters that Unicode does not split into a letter and an accent."""

OTHER_SPELLING = str.maketrans({"æ": "ae", "œ": "oe", "þ": "th", "'": "", "\u2019": ""})
"""Kjær is typed as Kjär or Kjaer, and O'Brien also as OBrien."""


def typed_words(text: str) -> set[str]:
    decomposed = unicodedata.normalize("NFKD", fold_name(text))
    letters = "".join(each for each in decomposed if not unicodedata.combining(each))
    return set(WORD.findall(letters.translate(PLAIN_LETTERS)))


def words_of_name(name: str) -> set[str]:
    """The words of a stored name, in each spelling that finds it."""
    return typed_words(name) | typed_words(fold_name(name).translate(OTHER_SPELLING))


def matches_name(name: str, typed: Collection[str]) -> bool:
    """Whether each typed word is the start of a word of the name."""
    words = words_of_name(name)
    return all(any(word.startswith(start) for word in words) for start in typed)
