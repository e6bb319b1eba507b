"""Matches typed names by word prefix, ignoring case and accents."""

import re
import unicodedata
from collections.abc import Collection

from services.membership.personal_data.normalisation import fold_name

WORD = re.compile(r"[^\W_]+")
PLAIN_LETTERS = str.maketrans("øæœđðłħŧŋıþ", "oaoddlhtnit")
"""Replacements for letters that Unicode cannot split into a base letter and an accent."""

OTHER_SPELLING = str.maketrans({"æ": "ae", "œ": "oe", "þ": "th"})
"""Alternative spellings, so that a search for "Kjaer" also finds "Kjær"."""

JOINERS = str.maketrans("", "", "-\u2010\u2011\u2013'\u2019`\u00b4")
"""Removes hyphens and apostrophes from names.

This lets "Annakarin" find "Anna-Karin", and "OBrien" find "O'Brien".
"""


def typed_words(text: str) -> set[str]:
    decomposed = unicodedata.normalize("NFKD", fold_name(text))
    letters = "".join(each for each in decomposed if not unicodedata.combining(each))
    return set(WORD.findall(letters.translate(PLAIN_LETTERS)))


def words_of_name(name: str) -> set[str]:
    """Return the words of a stored name in every spelling that should match it."""
    spellings = (name, name.translate(JOINERS))
    others = (fold_name(each).translate(OTHER_SPELLING) for each in spellings)
    return {word for each in (*spellings, *others) for word in typed_words(each)}


def matches_name(name: str, typed: Collection[str]) -> bool:
    """Return whether every typed word is a prefix of some word in the name."""
    words = words_of_name(name)
    return all(any(word.startswith(start) for word in words) for start in typed)
