"""Compares two spellings of a unit's name.

Names are compared by their stems. A stem is the name in lower case, without the words that only say
what kind of unit it is, and without a final s. For example, "Lunds arbetarekommun", "Lunds kommun"
and "Lund" all have the stem "lund". Which words are removed depends on the kind of unit.
"""

import re
import tomllib
import unicodedata
from functools import lru_cache
from pathlib import Path

from rapidfuzz.distance import OSA

from services.membership.importing.files.spellings import abbreviates

_AFFIX_FILE = Path(__file__).parent / "unit_affixes.toml"


def _affix_pattern(before: list[str], after: list[str]) -> re.Pattern[str]:
    return re.compile(f"^(?:{'|'.join(before)}) | (?:{'|'.join(after)})$")


AFFIXES = {
    kind: _affix_pattern(words["before"], words["after"])
    for kind, words in tomllib.loads(_AFFIX_FILE.read_text("utf-8")).items()
}
"""Optional prefixes and suffixes of unit names, for each kind of unit."""


SHORT_FORMS = {"falu": "falun"}
"""Place names that change in front of a suffix, as Falun does in "Falu kommun"."""

REMARK = re.compile(r" \(.*\)$")
MIN_MISSPELT_LETTERS = 5


def fold_unit_name(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", unicodedata.normalize("NFKC", text).casefold()))


def stem_as_kind(folded: str, kind: str) -> str:
    """Strip a unit name of affixes such as "kommun" (municipality), and of a genitive s."""
    name = AFFIXES[kind].sub("", folded) if kind in AFFIXES else folded
    return SHORT_FORMS.get(name, name).removesuffix("s")


def without_accents(text: str) -> str:
    letters = unicodedata.normalize("NFD", text)
    return "".join(letter for letter in letters if not unicodedata.combining(letter))


@lru_cache(4096)
def possible_stems(text: str) -> set[str]:
    """Return the text's stems without accents, both as a branch's name and as an association's."""
    folded = fold_unit_name(text)
    return {without_accents(stem_as_kind(folded, kind)) for kind in ("branch", "association")}


def stem_of(name: str) -> str:
    """Return the shortest possible stem of a name whose kind of unit is unknown."""
    return min(sorted(possible_stems(name)), key=len)


def names_association(text: str) -> bool:
    """Return whether the text has a word that marks an association, such as "förening"."""
    return bool(AFFIXES["association"].search(fold_unit_name(text)))


def has_initial(name: str) -> bool:
    """Return whether a word is shortened to one letter, as in "V Hamnen" for "Västra Hamnen"."""
    return any(len(word) == 1 and word.isalpha() for word in stem_of(name).split())


def may_mean(text: str, name: str) -> bool:
    """Return whether `text` could be a misspelt, abbreviated or annotated form of `name`."""
    is_short = has_initial(text) and abbreviates(stem_of(text), stem_of(name))
    return is_short or _is_misspelling(REMARK.sub("", text), REMARK.sub("", name), edits=1)


def is_part(text: str, name: str) -> bool:
    """Return whether the words of one name are a proper subset of the other name's words."""
    one = set(stem_of(text).split())
    other = set(stem_of(name).split())
    return one < other or other < one


def is_same_unit_name(text: str, name: str) -> bool:
    """Return whether the names have the same stem, as "Limhamn" and "Limhamns förening" do."""
    return _is_misspelling(text, name, edits=0)


def _is_misspelling(text: str, name: str, edits: int) -> bool:
    """Return whether the names differ by at most `edits` typing errors. Digits must be equal."""
    if re.findall(r"\d+", text) != re.findall(r"\d+", name):
        return False
    # A name with fewer than MIN_MISSPELT_LETTERS letters, such as "Lund", must match exactly.
    return any(
        OSA.distance(one, other) <= (edits if len(other) >= MIN_MISSPELT_LETTERS else 0)
        for one in possible_stems(text)
        for other in possible_stems(name)
    )
