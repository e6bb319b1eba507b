"""Sorts names by the alphabet of the party's main language."""

import unicodedata

from infra.localisation.texts import TEXTS

PLAIN_LETTERS = str.maketrans("øæœđðłħŧŋıþ", "oaoddlhtnit")
"""Replacements for letters that Unicode cannot split into a base letter and an accent."""

WITHOUT_ACCENTS = PLAIN_LETTERS | dict.fromkeys(range(0x300, 0x370))
ALPHABET = str.maketrans(
    {"-": " ", "'": None, "\u2019": None}
    | TEXTS["same_letters"]
    | {
        letter: chr(ord("z") + place)
        for place, letters in enumerate(TEXTS["last_letters"], 1)
        for letter in letters
    }
)


def name_key(name: str) -> str:
    """Return a sort key that ignores case and accents, but keeps letters such as Swedish å."""
    letters = unicodedata.normalize("NFC", name.casefold()).translate(ALPHABET)
    return unicodedata.normalize("NFD", letters).translate(WITHOUT_ACCENTS)
