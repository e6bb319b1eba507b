"""Validates and normalises personal numbers, addresses, phone numbers and names."""

import re
import unicodedata
from calendar import monthrange
from collections.abc import Callable, Collection
from datetime import UTC, date, datetime
from functools import lru_cache
from typing import Annotated

import phonenumbers
from email_validator import EmailNotValidError, validate_email
from marshmallow import ValidationError, validate
from stdnum import luhn

from infra import clock
from infra.organisation.topics import ALIASES
from infra.texts.sorting import PLAIN_LETTERS
from infra.validation.fields import Text, check_distinct
from infra.validation.text_fields import PatternText
from services.membership.member_record.vault import PersonalData

REGION = "SE"
MAX_EMAIL_LENGTH = 254
SIMPLE_EMAIL = re.compile(r"(?=.{1,64}@)[a-z0-9]+(?:[._+-][a-z0-9]+)*@(?P<domain>[a-z0-9.-]+)\Z")
"""Matches simple e-mail addresses, which can skip the full validation for speed.

For these addresses, the part before the `@` is already normalised.
"""


PERSONAL_NUMBER = re.compile(r"([0-9]{2})?([0-9]{6})([-+]?)([0-9]{4})")
DASHES = re.compile("[\u2010-\u2015\u2212]")
"""The characters that word processors put in place of a hyphen."""


COORDINATION_DAY_OFFSET = 60
"""A Swedish coordination number adds 60 to the day of birth."""


MAX_DAY = 31

WORD = re.compile(r"[^\W_]+")

OTHER_SPELLING = str.maketrans({"æ": "ae", "œ": "oe", "þ": "th"})
"""Alternative spellings, so that a search for "Kjaer" also finds "Kjær"."""


JOINERS = str.maketrans("", "", "-\u2010\u2011\u2013'\u2019`\u00b4")
"""Removes hyphens and apostrophes from names.

This lets "Annakarin" find "Anna-Karin", and "OBrien" find "O'Brien".
"""


# Instants near the minimum or maximum date overflow when converted to UTC.
CONSENT_PERIOD = validate.Range(
    datetime(1900, 1, 1, tzinfo=UTC),
    datetime(9000, 1, 1, tzinfo=UTC),
    error="Use an instant between the years 1900 and 9000.",
)

REPLACED_WORDS = {**ALIASES, "mänskliga rättigheter": "mänskliga_rättigheter"}

SEPARATORS = r"\s\u2010-\u2015\u2212\-"
"""Whitespace and dashes, including the Unicode dashes that word processors insert."""


def normalise_personal_number(text: str) -> str:
    """Normalise a Swedish personal number to `YYYYMMDDNNNN`.

    If the century is omitted, a plus sign as separator means that the person is 100 or older.
    Raises ValueError if the number is invalid.
    """
    match = PERSONAL_NUMBER.fullmatch(DASHES.sub("-", "".join(text.split())))
    if match is None:
        raise ValueError("no personal number")
    century, born, sign, last = match.groups()
    if not luhn.is_valid(born + last):
        raise ValueError("no personal number")
    digits = f"{century or _century(born, sign)}{born}{last}"
    try:
        birth_date = _birth_date(digits)
    except ValueError:
        raise ValueError("no personal number") from None
    today = clock.today()
    if int(digits[:4]) > today.year or (birth_date is not None and birth_date > today):
        raise ValueError("not born yet")
    return digits


def birth_date_of(birth_date: date | str | None, personal_number: str | None) -> date | None:
    """Return the birth date, falling back to the date in the personal number."""
    if isinstance(birth_date, str):
        return date.fromisoformat(birth_date)
    if birth_date is None and personal_number is not None:
        return _birth_date(personal_number)
    return birth_date


def is_younger(person: PersonalData, age: int, today: date) -> bool:
    """Return whether the person is younger than the given age.

    Returns False if the birth date is unknown.
    """
    born = birth_date_of(person["birth_date"], person["personal_number"])
    if born is None:
        return False
    had_birthday = (today.month, today.day) >= (born.month, born.day)
    return today.year - born.year - (not had_birthday) < age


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


def normalise_phone(text: str) -> str:
    """Return the phone number in E.164 format, such as `+46701740605`.

    A number without a country code is treated as Swedish.
    """
    try:
        number = phonenumbers.parse(text, REGION)
    except phonenumbers.NumberParseException:
        raise ValueError("no telephone number") from None
    # `is_valid_number` is too strict, because it rejects number ranges that are newer than the
    # library.
    if not phonenumbers.is_possible_number(number):
        raise ValueError("no possible telephone number")
    return phonenumbers.format_number(number, phonenumbers.PhoneNumberFormat.E164)


def fold_name(name: str) -> str:
    """Normalise a name for comparison, ignoring case, character width and spacing."""
    caseless = unicodedata.normalize("NFKC", name).casefold()
    return " ".join(unicodedata.normalize("NFKC", caseless).split())


@lru_cache(1024)
def _is_normal_domain(text: str) -> bool:
    try:
        return validate_email(f"a@{text}", check_deliverability=False).domain == text
    except EmailNotValidError:
        return False


def _birth_date(personal_number: str) -> date | None:
    """Return the birth date, or None for a coordination number with an unknown birthday."""
    year, month, day = (int(personal_number[a:b]) for a, b in ((0, 4), (4, 6), (6, 8)))
    if day < COORDINATION_DAY_OFFSET:
        return date(year, month, day)
    day -= COORDINATION_DAY_OFFSET
    # The Tax Agency also issues numbers with month 0, day 0 or an impossible date such as 31 April.
    days_in_month = monthrange(year, month)[1] if month else 0
    if day > MAX_DAY:
        raise ValueError("no such day")
    return date(year, month, day) if 1 <= day <= days_in_month else None


def _century(born: str, sign: str) -> int:
    """Return the first two digits of the birth year, for a birth date given as `YYMMDD`.

    The latest century that does not put the date in the future is chosen. If `sign` is "+", the
    person is 100 or older, so the century before that is chosen.
    """
    today = clock.today()
    day = int(born[4:]) % COORDINATION_DAY_OFFSET
    is_future = (int(born[:2]), int(born[2:4]), day) > (today.year % 100, today.month, today.day)
    return today.year // 100 - is_future - (sign == "+")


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


class NormalisedText(PatternText):
    """A text field whose value is passed through `normalise`.

    `normalise` must raise ValueError for invalid input.
    """

    def __init__(
        self, pattern: str, normalise: Callable[[str], str], error: str, high: int
    ) -> None:
        def normalise_or_refuse(text: str) -> str:
            try:
                return normalise(text)
            except ValueError:
                raise ValidationError(error) from None

        super().__init__(pattern, error, high, post_load=normalise_or_refuse)


Email = Annotated[
    str,
    NormalisedText(
        r"[^@\s]+@[^@\s.]+(?:\.[^@\s.]+)+\Z",
        normalise_email,
        "Not an e-mail address.",
        MAX_EMAIL_LENGTH,
    ),
]

Phone = Annotated[
    str,
    NormalisedText(
        rf"\+?(?:[{SEPARATORS}()/.]{{0,3}}[0-9]){{5,15}}\Z",
        normalise_phone,
        "Not a telephone number.",
        high=40,
    ),
]
"""A telephone number, Swedish unless it has a country code; stored as E.164."""


PersonalNumber = Annotated[
    str,
    NormalisedText(
        rf"[0-9]{{6,8}}[{SEPARATORS}+]{{0,3}}[0-9]{{4}}\Z",
        normalise_personal_number,
        "Write it as YYYYMMDD-NNNN or YYMMDD-NNNN, with a real birth date and check digit.",
        high=15,
    ),
]
"""A Swedish personal or coordination number; stored as YYYYMMDDNNNN."""


def normalise_postal_code(text: str) -> str:
    digits = text.replace(" ", "")
    return f"{digits[:3]} {digits[3:]}" if len(digits) == 5 and digits.isdigit() else text


PostalCode = Annotated[str, Text(high=12, post_load=normalise_postal_code)]
"""A postal code. Five digits are stored as NNN NN, and foreign codes as they are written."""


def current_word(word: str) -> str:
    """Return the replacement for an obsolete vocabulary term, or the term itself."""
    return REPLACED_WORDS.get(word, word)


VocabularyWords = Annotated[
    list[Annotated[str, Text(high=50, post_load=current_word)]],
    validate.Length(max=20),
    check_distinct,
]
"""A list of vocabulary terms. Obsolete terms are replaced on load."""
