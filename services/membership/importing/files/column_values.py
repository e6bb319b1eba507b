"""Proposes a field for each of a file's columns, judging by its values as well as its header.

`judge_columns` takes three steps:

1. It matches the headers, but refuses a match that the values contradict, such as a column "Phone"
   that is full of dates.
2. For a field that still has no column, it tries a vaguer header whose values fit. For example,
   a column "Contact" that is full of e-mail addresses becomes `email`.
3. It finds the decisive columns, which say who is a member, has paid or may be contacted. Such a
   column is either proposed, or the uploader is asked about it if they leave it out.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from functools import cache, partial
from typing import NamedTuple

from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.programme.current import PROGRAMME
from services.membership.importing.files.columns import SKIPPED, Columns, is_free, with_name_parts
from services.membership.importing.files.decisive_columns import DECISIVE_FIELDS, guess_decisive
from services.membership.importing.files.header_guesses import OTHER_PERSON, propose_columns
from services.membership.importing.files.spellings import WORDS
from services.membership.importing.files.unit_spellings import names_association, stem_of
from services.membership.importing.files.value_tests import (
    VALUE_TESTS,
    Test,
    at_least_half,
    is_filled,
    is_mark,
    may_be_value_of,
)

Samples = Mapping[str, Sequence[str]]
"""Maps each column's header to some of its distinct values."""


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
        elif guess := guess_decisive(header, values, fields):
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
    if not is_known and is_ordinary_field and guess_decisive(header, samples[header], fields):
        return False
    # Among phone numbers, a "no" is only a placeholder, and is ignored. But a column "Phone" that
    # has nothing but "no" holds no phone numbers, so those cells are then tested, and fail.
    values = [text for text in samples[header] if is_filled(text)]
    if not values:
        values = [text for text in samples[header] if is_mark(text)]
    if not values:
        return is_known
    return at_least_half(values, partial(may_be_value_of, field))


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
            if is_candidate and at_least_half(values, value_test):
                proposed[header] = field
                break


def _second_guesses() -> tuple[tuple[str, Test, Test], ...]:
    """Return the fields that may have a vague header, with a test of the header and of a value."""
    return (
        ("email", _is_about_member, VALUE_TESTS["email"]),
        ("personal_number", _is_about_member, PERSONAL_NUMBERS.is_in),
        ("first_name", WORDS["some_name"].fullmatch, lambda text: " " not in text),
        ("member_number", WORDS["some_number"].fullmatch, re.compile(r"^\D{0,4}\d{1,12}$").search),
        ("unit", WORDS["some_unit"].fullmatch, lambda text: stem_of(text) in _branch_stems()),
        ("association", WORDS["some_unit"].fullmatch, names_association),
    )


@cache
def _branch_stems() -> set[str]:
    return {stem_of(unit.name) for unit in PROGRAMME.units if unit.kind == "branch"}


def _is_about_member(header: str) -> bool:
    """Return whether the header is about the member, rather than about another person."""
    return not OTHER_PERSON.search(header)
