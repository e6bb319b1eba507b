"""Validates national identity numbers with the python-stdnum module configured for the party."""

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import date
from importlib import import_module
from itertools import pairwise

from stdnum.cz import rc as czech_numbers

from infra.localisation.country import swedish_numbers
from infra.programme.current import PROGRAMME

WORD_WITH_DIGIT = re.compile(r"\b[A-Za-z]{0,6}[0-9](?:[\w.+-]{0,22}\w)?")
"""A word that could be a personal number, such as "010190-123A", with up to six letters first."""

MIN_DIGITS = 7


def _refuse(_: str) -> str:
    raise ValueError("no personal numbers")


@dataclass(frozen=True, kw_only=True)
class PersonalNumbers:
    """One country's rules for personal identity numbers. The defaults suit a country with none."""

    advice: str = "This organisation stores no personal numbers. Leave the field out."
    pattern: str = r"\S"
    normalise: Callable[[str], str] = _refuse
    birth_date: Callable[[str], date | None] = lambda _: None
    has_birth_date: bool = False
    is_in: Callable[[str], bool] = lambda _: False
    """Returns whether a free text contains a personal number."""
    restore_zeros: Callable[[str], str] = str
    """Restores the leading zeros that a spreadsheet has removed from a personal number."""


def rules_of(module_name: str | None) -> PersonalNumbers:
    if module_name is None:
        return PersonalNumbers()
    if module_name != swedish_numbers.MODULE:
        return _library_rules(module_name)
    return PersonalNumbers(
        advice=swedish_numbers.ADVICE,
        pattern=swedish_numbers.PATTERN,
        normalise=swedish_numbers.normalise,
        birth_date=swedish_numbers.birth_date,
        has_birth_date=True,
        is_in=swedish_numbers.is_in,
        restore_zeros=swedish_numbers.restore_zeros,
    )


def _finnish_birth_date(number: str) -> date:
    century = 1800 if number[6] == "+" else 2000 if number[6] in "ABCDEF" else 1900
    return date(century + int(number[4:6]), int(number[2:4]), int(number[:2]))


def _icelandic_birth_date(number: str) -> date:
    century = 1900 if number[9] == "9" else 2000
    return date(century + int(number[4:6]), int(number[2:4]), int(number[:2]))


BIRTH_DATES: dict[str, Callable[[str], date]] = {
    "fi.hetu": _finnish_birth_date,
    "is_.kennitala": _icelandic_birth_date,
    "sk.rc": czech_numbers.get_birth_date,
}
"""Reads the date of birth from the kinds of number for which python-stdnum does not."""


def _library_rules(module_name: str) -> PersonalNumbers:
    module = import_module(f"stdnum.{module_name}")
    read_date = getattr(module, "get_birth_date", BIRTH_DATES.get(module_name))

    def birth_date(number: str) -> date | None:
        with suppress(ValueError):
            return read_date(number) if read_date else None
        return None

    def is_in(text: str) -> bool:
        words = WORD_WITH_DIGIT.findall(text)
        # Neighbouring words are also tried together, because a number can contain a space.
        joined_pairs = [first + second for first, second in pairwise(words)]
        candidates = [*words, *joined_pairs]
        return any(
            sum(map(str.isdigit, candidate)) >= MIN_DIGITS and module.is_valid(candidate)
            for candidate in candidates
        )

    def restore_zeros(cell: str) -> str:
        spellings = (cell, f"0{cell}", f"00{cell}", f"000{cell}")
        return next(filter(module.is_valid, spellings), cell)

    return PersonalNumbers(
        advice="Not a personal number. Check its digits.",
        normalise=module.validate,
        birth_date=birth_date,
        has_birth_date=read_date is not None,
        is_in=is_in,
        restore_zeros=restore_zeros,
    )


PERSONAL_NUMBERS = rules_of(PROGRAMME.country.personal_number)
