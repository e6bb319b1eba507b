"""Finds phone numbers, e-mail addresses and personal identity numbers in free text."""

import re
from itertools import pairwise

from phonenumbers import Leniency, PhoneNumberMatcher

from infra.core.errors import FaultyPart
from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.localisation.country.phones import REGION
from infra.validation.times_and_dates import hide, hide_times_and_dates

# Matching only one character before the @ keeps the search linear in long texts.
EMAIL = re.compile(r"[^\s@]@[^\s@]+\.[^\s@]")

UUID_PATTERN = re.compile(r"\b[0-9a-f]{8}-(?:[0-9a-f]{4}-){3}[0-9a-f]{12}\b", re.IGNORECASE)
FLAT_RANGE = re.compile(r"\blgh\.? ?\d{4} ?[-\u2013] ?\d{4}(?![ -]*\d)", re.IGNORECASE)
MIN_PHONE_DIGITS = 7

MAX_INVALID_PHONES = 200
"""How many invalid phone numbers to examine in a text before giving up, to limit the time."""


def find_contact_details(text: str) -> FaultyPart | None:
    """Return a contact detail or a personal number in the text, or None if there is none."""
    if email := EMAIL.search(text):
        return FaultyPart("email_address", *email.span())
    # The digits of a UUID, or of flats such as "lgh 0901-0904", can look like a telephone number.
    rest = hide(FLAT_RANGE, hide(UUID_PATTERN, text))
    if sum(character.isdigit() for character in rest) < MIN_PHONE_DIGITS:
        return None
    if PERSONAL_NUMBERS.is_in(rest):
        return _locate_personal_number(rest)
    rest = hide_times_and_dates(rest)
    for phone in PhoneNumberMatcher(rest, REGION, Leniency.VALID, MAX_INVALID_PHONES):
        return FaultyPart("telephone_number", phone.start, phone.end)
    return None


def _locate_personal_number(text: str) -> FaultyPart:
    """Return the word, or else the two neighbouring words, that hold the text's personal number."""
    words = [word.span() for word in re.finditer(r"\S+", text)]
    pairs = [(start, end) for (start, _), (_, end) in pairwise(words)]
    for start, end in [*words, *pairs]:
        if PERSONAL_NUMBERS.is_in(text[start:end]):
            return FaultyPart("personal_number", start, end)
    return FaultyPart("personal_number", 0, len(text))
