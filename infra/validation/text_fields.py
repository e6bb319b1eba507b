"""Marshmallow fields for texts that have to match a pattern, or to be free of contact details."""

import re
from collections.abc import Callable
from typing import Any

from marshmallow import validate

from infra.core.errors import FaultyPart
from infra.validation.faulty_parts import part_error
from infra.validation.fields import Text
from infra.validation.times_and_dates import hide_times_and_dates

LONG_NUMBER = re.compile(r"\d(?:[ ()./\u2013-]{0,3}\d){5,}")


class PatternText(Text):
    """A string that must match `pattern` after `clean`. `error` is the message for a mismatch."""

    def __init__(
        self,
        pattern: str,
        error: str,
        max_length: int,
        clean: Callable[[str], str] = str,
        **kwargs: Any,
    ) -> None:
        super().__init__(max_length=max_length, **kwargs)
        self.validators.append(validate.Regexp(pattern, error=error))
        self._clean = clean

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        cleaned = self._clean(value) if isinstance(value, str) else value
        return super()._deserialize(cleaned, attr, data, **kwargs)


def check_no_contact_details(text: str, long_number: re.Pattern[str] = LONG_NUMBER) -> None:
    """Refuse an `@`, and a number of six digits or more that is not a time or a date."""
    if at_sign := re.search("@", text):
        raise part_error(text, FaultyPart("at_sign", *at_sign.span()))
    if number := long_number.search(hide_times_and_dates(text)):
        raise part_error(text, FaultyPart("long_number", *number.span()))


class Label(Text):
    """A short text with no `@` and no long number, to keep out contact details."""

    def __init__(self, max_length: int = 80, **kwargs: Any) -> None:
        super().__init__(max_length=max_length, **kwargs)
        self.validators.append(check_no_contact_details)
