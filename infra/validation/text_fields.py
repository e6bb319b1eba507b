"""Marshmallow fields for texts that have to match a pattern."""

from typing import Any

from marshmallow import validate

from infra.validation.fields import Text

LABEL = r"(?:[^\d@]*\d){0,4}[^\d@]*\Z"


class PatternText(Text):
    """A text that matches `pattern`; `error` says in words what that means."""

    def __init__(self, pattern: str, error: str, high: int, **kwargs: Any) -> None:
        super().__init__(high=high, **kwargs)
        self.validators.append(validate.Regexp(pattern, error=error))


class Label(PatternText):
    """A text without an address or a telephone number in it."""

    def __init__(self, high: int = 80, **kwargs: Any) -> None:
        super().__init__(LABEL, "Leave out @, and use four digits at most.", high, **kwargs)
