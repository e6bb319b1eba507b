"""Validates national identity numbers with the python-stdnum module configured for the party."""

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import date
from importlib import import_module
from itertools import pairwise

from infra.domain.country import swedish_numbers
from infra.domain.programme.current import PROGRAMME

WORD_WITH_DIGIT = re.compile(r"\b[A-Za-z]{0,6}[0-9](?:[\w.+-]{0,22}\w)?")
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
        is_in=swedish_numbers.is_in,
        restore_zeros=swedish_numbers.restore_zeros,
    )


def _library_rules(module_name: str) -> PersonalNumbers:
    module = import_module(f"stdnum.{module_name}")

    def birth_date(number: str) -> date | None:
        with suppress(ValueError):
            return module.get_birth_date(number) if hasattr(module, "get_birth_date") else None
        return None

    def is_in(text: str) -> bool:
        words = WORD_WITH_DIGIT.findall(text)
        candidates = (*words, *map("".join, pairwise(words)))
        return any(
            sum(map(str.isdigit, each)) >= MIN_DIGITS and module.is_valid(each)
            for each in candidates
        )

    def restore_zeros(cell: str) -> str:
        spellings = (cell, f"0{cell}", f"00{cell}", f"000{cell}")
        return next(filter(module.is_valid, spellings), cell)

    return PersonalNumbers(
        advice="Not a personal number. Check its digits.",
        normalise=module.validate,
        birth_date=birth_date,
        is_in=is_in,
        restore_zeros=restore_zeros,
    )


PERSONAL_NUMBERS = rules_of(PROGRAMME.country.personal_number)
