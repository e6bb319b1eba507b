"""Sorts names as a Swedish list does, without depending on the machine's locales."""

import unicodedata

from services.membership.personal_data.spelling import PLAIN_LETTERS

# In Unicode, `{`, `|` and `}` follow `z`.
SWEDISH_LETTERS = str.maketrans("åäæöøü-", "{||}}y ", "'\u2019")
WITHOUT_ACCENTS = PLAIN_LETTERS | dict.fromkeys(range(0x300, 0x370))


def name_key(name: str) -> str:
    """Return a sort key in which å, ä and ö come last, and case and other accents do not count."""
    swedish = unicodedata.normalize("NFC", name.casefold()).translate(SWEDISH_LETTERS)
    return unicodedata.normalize("NFD", swedish).translate(WITHOUT_ACCENTS)
