"""Tests whether a cell looks like a value of a field, in order to guess what its column holds.

Nothing is parsed or validated here. A *mark* is a cell that only says yes or no, such as "x".
"""

import re
from collections.abc import Callable, Sequence

from infra.localisation.country.countries import find_country
from infra.programme.vocabulary import SOURCES
from infra.tables.cells import ISO_DAY
from services.membership.importing.files.meanings import MEANING_FIELDS
from services.membership.importing.files.spellings import LANGUAGES, WORDS, fold_words

Test = Callable[[str], object]

DATE_OR_NUMBER = re.compile(r"\d{4}|\d\D\d|\d$")

VALUE_TESTS: dict[str, Test] = {
    "id": re.compile(r"(?i)^[0-9a-f-]{32,36}$").search,
    **dict.fromkeys(("member_number", "postal_code"), re.compile(r"\d").search),
    **dict.fromkeys(
        ("birth_date", "joined_on", "left_on", "role_started_on"), re.compile(r"\d\d").search
    ),
    # A name has a letter, and no @.
    **dict.fromkeys(("name", "first_name", "last_name"), re.compile(r"^(?!.*@).*[^\W\d]").search),
    "personal_number": lambda text: sum(map(str.isdigit, text)) >= len("YYMMDD"),
    # "12 B" fits, but a number with seven digits or more, such as a phone number, does not.
    "house_number": re.compile(r"^[1-9](?!(\D?\d){6})").search,
    "email": lambda text: "@" in text,
    # At least five digits, such as "040-12 34 56", but no date.
    "phone": lambda text: re.search(r"(\d\D{0,3}){5}", text) and not ISO_DAY.match(text),
    "paid_until": lambda text: (
        DATE_OR_NUMBER.search(text)
        or WORDS["fee_paid"].fullmatch(text)
        or WORDS["money"].fullmatch(text)
        or WORDS["exempt"].fullmatch(text)
        or WORDS["fee_not_paid"].fullmatch(text)
    ),
    "gender": lambda text: any(
        WORDS[gender].fullmatch(text) for gender in ("woman", "man", "other")
    ),
    "country": find_country,
    "language": lambda text: fold_words(text) in LANGUAGES,
    "source": lambda text: text in SOURCES,
}
"""Tests whether a value could belong to a field. They are lenient, since cells are often untidy."""

MARKED_FIELDS = (
    *MEANING_FIELDS,
    "paid_until",
    "gender",
    "member_number",
    "recruited_by",
    "union.official",
)
"""The fields in which a value such as "yes", "x" or "1" makes sense."""


def may_be_value_of(field: str, text: str) -> bool:
    if is_mark(text) and field not in (*MARKED_FIELDS, "house_number"):
        return False
    return field not in VALUE_TESTS or bool(VALUE_TESTS[field](text))


def is_mark(text: str) -> bool:
    return bool(WORDS["marked"].fullmatch(text) or WORDS["unmarked"].fullmatch(text))


def is_filled(text: str) -> bool:
    """Return whether a cell is more than a placeholder. An "x" can be either, and counts."""
    return bool(WORDS["marked"].fullmatch(text)) or not WORDS["nothing"].fullmatch(text)


def at_least_half(values: Sequence[str], test: Test) -> bool:
    return sum(bool(test(cell)) for cell in values) * 2 >= len(values)
