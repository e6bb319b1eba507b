"""Proposes a field for each of a file's columns, judging by its values as well as its header.

`judge_columns` takes three steps:

1. It matches the headers, but refuses a match that the values contradict, such as a column "Phone"
   that is full of dates.
2. For a field that still has no column, it tries a vaguer header whose values fit. For example,
   a column "Contact" that is full of e-mail addresses becomes `email`.
3. It finds the decisive columns, which say who is a member, has paid or may be contacted. Missing
   one could mean mailing somebody who has opted out. So such a column is either proposed, or the
   uploader is asked about it if they leave it out.
"""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cache, partial
from typing import NamedTuple

from infra.localisation.country.countries import find_country
from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import SOURCES
from services.membership.importing.files.columns import (
    OTHER_PERSON,
    SKIPPED,
    Columns,
    is_free,
    propose_columns,
    with_name_parts,
)
from services.membership.importing.files.meanings import (
    MEANING_FIELDS,
    Polarity,
    find_wish,
    read_header,
)
from services.membership.importing.files.spellings import (
    LANGUAGES,
    WORDS,
    fold_header,
    fold_words,
)
from services.membership.importing.files.unit_names import names_association, stem_of
from services.membership.importing.spreadsheets.cells import ISO_DAY

Samples = Mapping[str, Sequence[str]]
"""Maps each column's header to some of its distinct values."""

Test = Callable[[str], object]

DATE_OR_NUMBER = re.compile(r"\d{4}|\d\D\d|\d$")

FITS: dict[str, Test] = {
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

DECISIVE_FIELDS = ("has_bounced", "paid_until", "refuses_calls", "refuses_mail", "reason")
"""The fields of decisive columns. A header that is about several of them gets the first.

`reason` is the reason for leaving, to which any column of membership statuses is mapped.
"""


class Decisive(NamedTuple):
    """The field that a decisive column seems to hold, and whether to propose it or only to ask."""

    field: str
    is_proposed: bool


class Judgement(NamedTuple):
    proposed: Columns
    """The field to propose for each column that seems to have one."""
    decisive: Columns
    """The field that each decisive column seems to hold, whether or not it is proposed."""


def judge_columns(samples: Samples, fields: Collection[str], remembered: Columns) -> Judgement:
    """Propose fields. The choices `remembered` from earlier imports are kept if the values fit."""
    fits = partial(_values_fit, samples, fields)
    still_fitting = {
        header: field
        for header, field in remembered.items()
        if header in samples and (field == SKIPPED or fits(header, field, is_known=True))
    }
    proposed = dict(propose_columns(list(samples), fields, still_fitting, fits))
    _add_second_guesses(proposed, samples, fields)

    decisive = {}
    for header, values in samples.items():
        field = proposed.get(header, SKIPPED)
        if field != SKIPPED:
            # A column of leaving dates says who is a member, as a column of statuses does.
            field = "reason" if field == "left_on" else field
            if field in DECISIVE_FIELDS:
                decisive[header] = field
        elif guess := _guess_decisive(header, values, fields):
            decisive[header] = guess.field
            if guess.is_proposed and _is_about_member(header):
                # A column that is already proposed as SKIPPED stays skipped.
                proposed.setdefault(header, guess.field)
    return Judgement(proposed, decisive)


def _values_fit(
    samples: Samples, fields: Collection[str], header: str, field: str, is_known: bool
) -> bool:
    """Return whether the column's values allow `field`.

    `is_known` is true for a known header such as "Email", and false for one that only resembles it.
    "Do Not Email" resembles it, but is a decisive column, so it must not become the field `email`.
    """
    is_ordinary_field = field not in (*DECISIVE_FIELDS, "left_on")
    if not is_known and is_ordinary_field and _guess_decisive(header, samples[header], fields):
        return False
    # Among phone numbers, a "no" is only a placeholder, and is ignored. But a column "Phone" that
    # has nothing but "no" holds no phone numbers, so those cells are then tested, and fail.
    values = [text for text in samples[header] if _is_filled(text)]
    if not values:
        values = [text for text in samples[header] if _is_mark(text)]
    if not values:
        return is_known
    return _at_least_half(values, partial(_may_be, field))


def _add_second_guesses(
    proposed: dict[str, str], samples: Samples, fields: Collection[str]
) -> None:
    """Give a field that lacks a column the first unused column that passes its two tests."""
    for field, header_test, value_test in _second_guesses():
        is_wanted = field in with_name_parts(fields) and field not in proposed.values()
        if not (is_wanted and is_free(field, proposed)):
            continue
        for header, values in samples.items():
            is_candidate = header not in proposed and values and header_test(header)
            if is_candidate and _at_least_half(values, value_test):
                proposed[header] = field
                break


def _second_guesses() -> tuple[tuple[str, Test, Test], ...]:
    """Return the fields that may have a vague header, with a test of the header and of a value."""
    return (
        ("email", _is_about_member, FITS["email"]),
        ("personal_number", _is_about_member, PERSONAL_NUMBERS.is_in),
        ("first_name", WORDS["some_name"].fullmatch, lambda text: " " not in text),
        ("member_number", WORDS["some_number"].fullmatch, re.compile(r"^\D{0,4}\d{1,12}$").search),
        ("unit", WORDS["some_unit"].fullmatch, lambda text: stem_of(text) in _branch_stems()),
        ("association", WORDS["some_unit"].fullmatch, names_association),
    )


def _guess_decisive(header: str, values: Sequence[str], fields: Collection[str]) -> Decisive | None:
    """Return what a column seems to decide, or None if it is not decisive."""
    words = fold_header(header)
    if not values or WORDS["irrelevant"].search(words) or WORDS["exempt"].search(words):
        return None
    for field in DECISIVE_FIELDS:
        if field in fields and _is_about(field, header):
            if field == "paid_until":
                return _judge_fee_column(words, values)
            return _judge_status_column(field, header, values)
    # The header tells nothing, but a cell that says "paid" does.
    if any(WORDS["paid"].fullmatch(cell) for cell in values):
        return Decisive("paid_until", is_proposed=False)
    return None


def _judge_fee_column(header_words: str, values: Sequence[str]) -> Decisive | None:
    """Propose a column about fees only if a wrong guess would lead to a question.

    "Payment: 2026-03-01" is proposed, because the uploader is later asked what that date means.
    "Expires: 2026-03-01" and "Paid 2026: 300" would be stored as paid fees without any question, so
    those columns are left for the uploader to map.
    """
    if not any(map(FITS["paid_until"], values)):
        return None
    names_end_or_year = WORDS["until"].search(header_words) or re.search(r"\d", header_words)
    amounts = [text for text in values if re.fullmatch(r"[\d ,.]{2,7}", text)]
    is_mostly_amounts = len(amounts) * 2 > len(values)
    return Decisive("paid_until", is_proposed=not (names_end_or_year or is_mostly_amounts))


def _judge_status_column(field: str, header: str, values: Sequence[str]) -> Decisive | None:
    """Judge a column whose header is about the membership, mail, calls or bounces."""
    _, polarity = read_header(field, header)
    # The polarity is SAME if a mark is a refusal or a departure, as under "Unsubscribed". It is
    # OPPOSITE under a header such as "Newsletter", and otherwise UNCLEAR.
    is_header_clear = polarity is not Polarity.UNCLEAR
    if _at_least_half(values, WORDS["date"].fullmatch):
        # Dates decide something under "Unsubscribed", but not under "Last e-mail".
        return Decisive(field, is_proposed=True) if polarity is Polarity.SAME else None
    if all(_is_mark(cell) or not _is_filled(cell) for cell in values):
        # Yes and no can be read if the header shows which of them is the refusal.
        return Decisive(field, is_proposed=is_header_clear)
    if any(find_wish(fold_words(cell)) for cell in values):
        # A word such as "unsubscribed" is clear under any header.
        return Decisive(field, is_proposed=True)
    if is_header_clear or WORDS["status"].search(fold_header(header)):
        # The values are unknown words, but the header suggests that they matter.
        return Decisive(field, is_proposed=False)
    return None


def _is_about(field: str, header: str) -> bool:
    if field == "reason":
        # A header with a clear polarity, such as "Deceased" or "Active", is about the membership.
        _, polarity = read_header(field, header)
        if polarity is not Polarity.UNCLEAR:
            return True
    return bool(WORDS[f"about_{field}"].search(fold_header(header)))


def _may_be(field: str, text: str) -> bool:
    if _is_mark(text) and field not in (*MARKED_FIELDS, "house_number"):
        return False
    return field not in FITS or bool(FITS[field](text))


def _is_mark(text: str) -> bool:
    return bool(WORDS["marked"].fullmatch(text) or WORDS["unmarked"].fullmatch(text))


def _is_filled(text: str) -> bool:
    """Return whether a cell is more than a placeholder. An "x" can be either, and counts."""
    return bool(WORDS["marked"].fullmatch(text)) or not WORDS["nothing"].fullmatch(text)


def _at_least_half(values: Sequence[str], test: Test) -> bool:
    return sum(bool(test(cell)) for cell in values) * 2 >= len(values)


@cache
def _branch_stems() -> set[str]:
    return {stem_of(unit.name) for unit in PROGRAMME.units if unit.kind == "branch"}


def _is_about_member(header: str) -> bool:
    """Return whether the header is about the member, rather than about another person."""
    return not OTHER_PERSON.search(header)
