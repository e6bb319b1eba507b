"""Marshmallow fields that several features share."""

from collections.abc import Callable
from datetime import UTC, datetime
from typing import Annotated

from marshmallow import ValidationError, validate

from infra.organisation.topics import ALIASES
from infra.validation.fields import Text, check_distinct
from infra.validation.text_fields import PatternText
from services.membership.personal_data.normalisation import (
    MAX_EMAIL_LENGTH,
    normalise_email,
    normalise_personal_number,
    normalise_phone,
)

# Instants near the minimum or maximum date overflow when converted to UTC.
CONSENT_PERIOD = validate.Range(
    datetime(1900, 1, 1, tzinfo=UTC),
    datetime(9000, 1, 1, tzinfo=UTC),
    error="Use an instant between the years 1900 and 9000.",
)


REPLACED_WORDS = {**ALIASES, "mänskliga rättigheter": "mänskliga_rättigheter"}

SEPARATORS = r"\s\u2010-\u2015\u2212\-"
"""Whitespace and dashes, including the Unicode dashes that word processors insert."""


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
