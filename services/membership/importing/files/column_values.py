"""Judges a file's columns by their values as well as by their headers."""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cache
from typing import Literal, NamedTuple

from infra.localisation.country.countries import find_country
from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import SOURCES
from services.membership.importing.files.columns import (
    OTHER_PERSON,
    Columns,
    is_free,
    propose_columns,
    with_name_parts,
)
from services.membership.importing.files.meanings import (
    MEANING_FIELDS,
    Mark,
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
    **dict.fromkeys(("name", "first_name", "last_name"), re.compile(r"^(?!.*@).*[^\W\d]").search),
    "personal_number": lambda text: sum(map(str.isdigit, text)) >= len("YYMMDD"),
    "house_number": re.compile(r"^[1-9](?!(\D?\d){6})").search,
    "email": lambda text: "@" in text,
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

TOPICS = ("has_bounced", "paid_until", "refuses_calls", "refuses_mail", "reason")
"""The fields that decide who is a member, has paid or is contacted. The first match counts."""


class Topic(NamedTuple):
    """The field that a column seems to hold, and what the import does about that."""

    field: str
    action: Literal["propose", "ask_if_left_out", "ignore"]


IRRELEVANT = Topic("", "ignore")


def judge_columns(
    samples: Samples, fields: Collection[str], remembered: Columns
) -> tuple[Columns, Columns]:
    """Return the proposed field of each column, and the columns that must not be left out unasked.

    The second result maps each such column to the field, one of TOPICS, that it seems to hold.
    """

    def fits(header: str, field: str, is_known: bool) -> bool:
        # A header that only resembles another field's must not hide a decisive column.
        is_other = not is_known and field not in (*TOPICS, "left_on")
        if is_other and _guess_topic(header, samples[header], fields) != IRRELEVANT:
            return False
        # "No" is a placeholder beside other values, but shows what a column is if it is alone.
        values = [*filter(_is_filled, samples[header])] or [*filter(_is_mark, samples[header])]
        return _at_least_half(values, lambda text: _may_be(field, text)) if values else is_known

    still_fitting = {
        header: field
        for header, field in remembered.items()
        if header in samples and (not field or fits(header, field, is_known=True))
    }
    proposed = dict(propose_columns(list(samples), fields, still_fitting, fits))
    for field, header_test, value_test in SECOND_GUESSES:
        likely = (
            header
            for header, values in samples.items()
            if header not in proposed
            and values
            and header_test(header)
            and _at_least_half(values, value_test)
        )
        is_wanted = field in with_name_parts(fields) and field not in proposed.values()
        if is_wanted and is_free(field, proposed) and (found := next(likely, None)):
            proposed[found] = field
    decisive = {}
    for header, values in samples.items():
        if field := proposed.get(header, ""):
            topic = Topic("reason" if field == "left_on" else field, "propose")
        else:
            topic = _guess_topic(header, values, fields)
        if topic.field in TOPICS:
            decisive[header] = topic.field
            if topic.action == "propose" and not OTHER_PERSON.search(header):
                proposed.setdefault(header, topic.field)
    return proposed, decisive


def _guess_topic(header: str, values: Sequence[str], fields: Collection[str]) -> Topic:
    words = fold_header(header)
    if not values or WORDS["irrelevant"].search(words) or WORDS["exempt"].search(words):
        return IRRELEVANT
    field = next(
        (candidate for candidate in TOPICS if candidate in fields and _is_about(candidate, header)),
        None,
    )
    if field is None:
        has_payments = any(WORDS["paid"].fullmatch(cell) for cell in values)
        return Topic("paid_until", "ask_if_left_out") if has_payments else IRRELEVANT
    propose = Topic(field, "propose")
    ask = Topic(field, "ask_if_left_out")
    if field == "paid_until":
        if not any(map(FITS[field], values)):
            return IRRELEVANT
        # Payment dates and marks raise a question anyway, but an end date or an amount would not.
        names_end = WORDS["until"].search(words) or re.search(r"\d", words)
        has_amounts = not _at_least_half(
            values, lambda text: not re.fullmatch(r"[\d ,.]{2,7}", text)
        )
        return ask if names_end or has_amounts else propose
    _, mark = read_header(field, header)
    if _at_least_half(values, WORDS["date"].fullmatch):
        return propose if mark is Mark.AFFIRMS else IRRELEVANT
    if all(_is_mark(cell) or not _is_filled(cell) for cell in values):
        return ask if mark is Mark.UNCLEAR else propose
    if any(find_wish(fold_words(cell)) for cell in values):
        return propose
    return ask if mark is not Mark.UNCLEAR or WORDS["status"].search(words) else IRRELEVANT


def _is_about(field: str, header: str) -> bool:
    is_marked = field == "reason" and read_header(field, header)[1] is not Mark.UNCLEAR
    return is_marked or bool(WORDS[f"about_{field}"].search(fold_header(header)))


def _may_be(field: str, text: str) -> bool:
    if _is_mark(text) and field not in (*MARKED_FIELDS, "house_number"):
        return False
    return field not in FITS or bool(FITS[field](text))


def _is_mark(text: str) -> bool:
    return bool(WORDS["marked"].fullmatch(text) or WORDS["unmarked"].fullmatch(text))


def _is_filled(text: str) -> bool:
    return bool(WORDS["marked"].fullmatch(text)) or not WORDS["nothing"].fullmatch(text)


def _at_least_half(values: Sequence[str], test: Test) -> bool:
    return sum(bool(test(cell)) for cell in values) * 2 >= len(values)


@cache
def _branch_stems() -> set[str]:
    return {stem_of(unit.name) for unit in PROGRAMME.units if unit.kind == "branch"}


def _is_own(header: str) -> bool:
    """Return whether the header is about the member, rather than about another person."""
    return not OTHER_PERSON.search(header)


SECOND_GUESSES: tuple[tuple[str, Test, Test], ...] = (
    ("email", _is_own, FITS["email"]),
    ("personal_number", _is_own, PERSONAL_NUMBERS.is_in),
    ("first_name", WORDS["some_name"].fullmatch, lambda text: " " not in text),
    ("member_number", WORDS["some_number"].fullmatch, re.compile(r"^\D{0,4}\d{1,12}$").search),
    ("unit", WORDS["some_unit"].fullmatch, lambda text: stem_of(text) in _branch_stems()),
    ("association", WORDS["some_unit"].fullmatch, names_association),
)
"""For a field that no header names: tests of a vaguer header, and of the column's values."""
