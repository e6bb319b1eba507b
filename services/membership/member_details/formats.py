"""The field types for a person's details in requests, such as `Email`, `Phone` and `Note`.

They validate and normalise each value, so that equal values are stored and found alike.
"""

import re
from collections.abc import Callable
from datetime import UTC, datetime
from functools import lru_cache
from typing import Annotated, Any

from email_validator import EmailNotValidError, validate_email
from marshmallow import ValidationError, validate

from infra.core.errors import FaultyPart, PartReason
from infra.domain.mailed_codes import clean_address
from infra.localisation.country.countries import COUNTRIES, HOME_COUNTRY
from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.localisation.country.phones import normalise_phone
from infra.programme.current import PROGRAMME
from infra.validation.faulty_parts import part_error
from infra.validation.fields import ChoiceField, Text, check_distinct
from infra.validation.text_fields import PatternText
from infra.validation.times_and_dates import hide_times_and_dates
from services.membership.member_details.postal_codes import normalise_postal_code
from services.membership.member_details.vault import PersonalData

MAX_PADDED_DIGITS = 12
MAX_EMAIL_LENGTH = 254
SIMPLE_EMAIL = re.compile(r"(?=.{1,64}@)[a-z0-9]+(?:[._+-][a-z0-9]+)*@(?P<domain>[a-z0-9.-]+)\Z")
"""Matches simple e-mail addresses, which can skip the full validation for speed.

For these addresses, the part before the `@` is already normalised.
"""


# Instants near the minimum or maximum date overflow when converted to UTC.
CONSENT_PERIOD = validate.Range(
    datetime(1900, 1, 1, tzinfo=UTC),
    datetime(9000, 1, 1, tzinfo=UTC),
    error="Use an instant between the years 1900 and 9000.",
)


def normalise_personal_number(text: str) -> str:
    """Return a personal number in its standard format. Raises ValueError if it is invalid."""
    return PERSONAL_NUMBERS.normalise(text)


def other_paddings(number: str) -> list[str]:
    """Return the other ways to write a numeric member number, with more or fewer leading zeros."""
    if not number.isdecimal():
        return []
    paddings = {number.lstrip("0").zfill(width) for width in range(1, MAX_PADDED_DIGITS + 1)}
    return sorted(paddings - {number})


def normalise_email(text: str) -> str:
    """Return the address with its domain in lower case. Raises ValueError if invalid."""
    # Check the length first, because the library parses the whole input before rejecting it.
    if len(text) > MAX_EMAIL_LENGTH:
        raise ValueError("too long")
    simple = SIMPLE_EMAIL.match(text)
    if simple is not None and _is_normal_domain(simple["domain"]):
        return text
    try:
        address = validate_email(text, check_deliverability=False).normalized
    except EmailNotValidError:
        raise ValueError("no e-mail address") from None
    if address.casefold() != address.lower():
        # Addresses are compared case-folded, so "ß" would match another mailbox's "ss".
        raise ValueError("ambiguous letters")
    return address


@lru_cache(1024)
def _is_normal_domain(text: str) -> bool:
    try:
        return validate_email(f"a@{text}", check_deliverability=False).domain == text
    except EmailNotValidError:
        return False


class NormalisedText(PatternText):
    """A text field whose value is passed through `normalise`.

    `normalise` must raise ValueError for invalid input.
    """

    def __init__(
        self,
        pattern: str,
        normalise: Callable[[str], str],
        error: str,
        max_length: int,
        **kwargs: Any,
    ) -> None:
        def normalise_or_refuse(text: str) -> str:
            try:
                return normalise(text)
            except ValueError:
                raise ValidationError(error) from None

        super().__init__(pattern, error, max_length, post_load=normalise_or_refuse, **kwargs)


def _email_field(**kwargs: Any) -> NormalisedText:
    pattern = r"[^@\s]+@[^@\s.]+(?:\.[^@\s.]+)+\Z"
    error = "Not an e-mail address."
    return NormalisedText(pattern, normalise_email, error, MAX_EMAIL_LENGTH, **kwargs)


Email = Annotated[str, _email_field()]

PastedEmail = Annotated[str, _email_field(clean=clean_address)]
"""An e-mail address, cleaned of characters that were pasted with it by mistake.

The cleaning can guess wrong, so use this only where a mailed code then verifies the address.
"""

SEPARATORS = r"\s\u2010-\u2015\u2212\-"
"""Whitespace and dashes, including the Unicode dashes that word processors insert."""


Phone = Annotated[
    str,
    NormalisedText(
        rf"\+?(?:[{SEPARATORS}()/.]{{0,3}}[0-9]){{5,15}}\Z",
        normalise_phone,
        "Not a telephone number.",
        max_length=40,
    ),
]
"""A telephone number, national unless it has a country code; stored as E.164."""


PersonalNumber = Annotated[
    str,
    NormalisedText(
        PERSONAL_NUMBERS.pattern, normalise_personal_number, PERSONAL_NUMBERS.advice, 25
    ),
]
"""A national identity number of the party's country, normalised to a single format."""

Gender = Annotated[str, ChoiceField("woman", "man", "other")]

PostalCode = Annotated[str, Text(max_length=12)]
"""A postal code as it is written. `normalise_address` formats it once the country is known."""

Country = Annotated[
    str, PatternText(rf"(?:{'|'.join(COUNTRIES)})\Z", "Use a country's code, such as DE.", 2)
]
"""A country's ISO 3166 alpha-2 code."""


def normalise_address(person: PersonalData) -> PersonalData:
    """Return the personal data with its postal address in the form in which it is stored.

    An address in the programme's country has no `country`, and its postcode is formatted. A foreign
    postcode is left as it is written.
    """
    normal = person.copy()
    if normal.get("country") == HOME_COUNTRY:
        normal["country"] = None
    if (code := normal.get("postal_code")) and not normal.get("country"):
        normal["postal_code"] = normalise_postal_code(code)
    return normal


def current_word(word: str) -> str:
    """Return the replacement for an outdated interest or competence, or else `word` itself."""
    return PROGRAMME.topic_aliases.get(word, word)


MAX_WORDS = 20

VocabularyWords = Annotated[
    list[Annotated[str, Text(max_length=50, post_load=current_word)]],
    validate.Length(max=MAX_WORDS),
    check_distinct,
]
"""A list of interests or competences. Outdated names are replaced by current ones on load."""


CONTACT_DETAILS: dict[PartReason, re.Pattern[str]] = {
    "at_sign": re.compile("@"),
    # 19980503-1234, 9805031234
    "long_number": re.compile(r"(?<!\d)(?:\d{2})?\d{6}[-+ ]?\d{4}(?!\d)"),
    # +46 70 123 45 67, 070-123 45 67
    "telephone_number": re.compile(r"(?:\+|(?<![\d.])0)(?:[ ()/.-]{0,3}\d){6,}"),
}
"""What could be an e-mail address, a personal number or a telephone number."""


class Note(Text):
    """A free-text field that rejects e-mail addresses, phone numbers and personal numbers."""

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        searched = hide_times_and_dates(text)
        for reason, pattern in CONTACT_DETAILS.items():
            if match := pattern.search(searched):
                raise part_error(text, FaultyPart(reason, *match.span()))
        return text
