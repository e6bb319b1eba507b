"""Finds phone numbers, e-mail addresses and personal identity numbers in free text."""

import re

from phonenumbers import Leniency, PhoneNumberMatcher

from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.localisation.country.phones import REGION

# Matching only one character before the @ keeps the search linear in long texts.
EMAIL = re.compile(r"[^\s@]@[^\s@]+\.[^\s@]")

UUID_PATTERN = re.compile(r"\b[0-9a-f]{8}-(?:[0-9a-f]{4}-){3}[0-9a-f]{12}\b", re.IGNORECASE)
FLAT_RANGE = re.compile(r"\blgh\.? ?\d{4} ?[-\u2013] ?\d{4}(?![ -]*\d)", re.IGNORECASE)
MIN_PHONE_DIGITS = 7

MAX_INVALID_PHONES = 200
"""How many invalid phone numbers to examine in a text before giving up, to limit the time."""


def find_contact_details(text: str) -> str | None:
    """Return the kind of contact detail in the text, or None if there is none.

    The kind is a phrase for an error message, such as "a telephone number".
    """
    if EMAIL.search(text):
        return "an e-mail address"
    # The digits of a UUID, or of flats such as "lgh 0901-0904", can look like a telephone number.
    rest = FLAT_RANGE.sub(" ", UUID_PATTERN.sub(" ", text))
    if sum(character.isdigit() for character in rest) < MIN_PHONE_DIGITS:
        return None
    if PERSONAL_NUMBERS.is_in(rest):
        return "a personal number"
    if any(PhoneNumberMatcher(rest, REGION, Leniency.VALID, MAX_INVALID_PHONES)):
        return "a telephone number"
    return None
