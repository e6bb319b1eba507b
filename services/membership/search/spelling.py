"""Compares names as people type them: without case and accents, and by the start of each word."""

import re
import unicodedata
from collections.abc import Collection

from services.membership.personal_data.normalisation import fold_name

WORD = re.compile(r"[^\W_]+")
PLAIN_LETTERS = str.maketrans("øæœđðłħŧŋıþ", "oaoddlhtnit")
"""Letters that Unicode does not split into a letter and an accent."""

OTHER_SPELLING = str.maketrans({"æ": "ae", "œ": "oe", "þ": "th"})
"""Kjær is typed as Kjär or Kjaer."""

JOINERS = str.maketrans("", "", "-\u2010\u2011\u2013'\u2019`\u00b4")
"""Anna-Karin is also typed as Annakarin, and O'Brien as OBrien."""


def typed_words(text: str) -> set[str]:
    decomposed = unicodedata.normalize("NFKD", fold_name(text))
    letters = "".join(each for each in decomposed if not unicodedata.combining(each))
    return set(WORD.findall(letters.translate(PLAIN_LETTERS)))


def words_of_name(name: str) -> set[str]:
    """The words of a stored name, in each spelling that finds it."""
    spellings = (name, name.translate(JOINERS))
    others = (fold_name(each).translate(OTHER_SPELLING) for each in spellings)
    return {word for each in (*spellings, *others) for word in typed_words(each)}


def matches_name(name: str, typed: Collection[str]) -> bool:
    """Whether each typed word is the start of a word of the name."""
    words = words_of_name(name)
    return all(any(word.startswith(start) for word in words) for start in typed)
