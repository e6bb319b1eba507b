"""Normalises names and splits them into words, so that different spellings are found alike."""

import re
import unicodedata
from collections.abc import Callable, Collection
from functools import cache
from itertools import filterfalse

from infra.localisation.texts.sorting import PLAIN_LETTERS


def fold_name(name: str) -> str:
    """Normalise a name for comparison, ignoring case, character width and spacing."""
    caseless = unicodedata.normalize("NFKC", name).casefold()
    return " ".join(unicodedata.normalize("NFKC", caseless).split())


WORD = re.compile(r"[^\W_]+")

OTHER_SPELLING = str.maketrans({"æ": "ae", "œ": "oe", "þ": "th"})
"""Alternative spellings, so that a search for "Kjaer" also finds "Kjær"."""

PERSIAN_LETTERS = str.maketrans("\u064a\u0649\u0643", "\u06cc\u06cc\u06a9")
"""Replaces the Arabic yeh and kaf with the Persian letters, which look the same."""

SEARCH_LETTERS = PLAIN_LETTERS | PERSIAN_LETTERS


JOINERS = str.maketrans("", "", "-\u2010\u2011\u2013'\u2019`\u00b4")
"""Removes hyphens and apostrophes from names.

This lets "Annakarin" find "Anna-Karin", and "OBrien" find "O'Brien".
"""


def typed_words(text: str) -> set[str]:
    """Split text into words for searching, ignoring case, accents and punctuation."""
    decomposed = unicodedata.normalize("NFKD", fold_name(text))
    letters = "".join(filterfalse(unicodedata.combining, decomposed))
    return set(WORD.findall(letters.translate(SEARCH_LETTERS)))


SUFFIX = re.compile(r"(jr|sr|junior|senior|ii|iii|iv|d\. ?\w|ph\.?d)\.?")
"""What can follow a comma in a name without being a first name."""


def name_parts(name: str) -> list[str]:
    """Return a name's words as they are written, from the first name to the surname.

    "Berg, Karin" and "Karin Berg, Jr." both give ["Karin", "Berg"].
    """
    before_comma, *others = name.split(",")
    after_comma = (part for part in others if not SUFFIX.fullmatch(fold_name(part)))
    return " ".join((*after_comma, before_comma)).split() or name.split()


def written_first_name(name: str) -> str | None:
    """Return the first name as it is written, for a greeting."""
    return next(iter(name_parts(name)), None)


def first_name_of(name: str | None) -> str:
    """Return the first name as `same_person.py` compares it, or "" if there is no name.

    Case, accents and hyphens are ignored. The result is stored in `first_name_index`, so a change
    here needs a migration.
    """
    first = written_first_name(fold_name(name or "")) or ""
    # The words come as a set, so sort them to get the same value every time.
    return " ".join(sorted(typed_words(first.translate(JOINERS).translate(OTHER_SPELLING))))


def words_of_name(name: str) -> set[str]:
    """Return the words of a stored name in every spelling that should match it."""
    spellings = {fold_name(variant) for variant in {name, name.translate(JOINERS)}}
    others = {spelling.translate(OTHER_SPELLING) for spelling in spellings}
    return {word for spelling in spellings | others for word in typed_words(spelling)}


def name_matcher(typed: Collection[str]) -> Callable[[str], bool]:
    """Return a function that tells whether every typed word is a prefix of some word in a name."""

    # A search reads thousands of names, but most of their parts, such as "Anna", recur.
    @cache
    def found_in(part: str) -> frozenset[str]:
        words = words_of_name(part)
        return frozenset(start for start in typed if any(word.startswith(start) for word in words))

    return lambda name: set().union(*map(found_in, name.split())).issuperset(typed)
