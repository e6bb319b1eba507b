"""Marshmallow fields for texts that have to match a pattern."""

from collections.abc import Callable
from typing import Any

from marshmallow import validate

from infra.validation.fields import Text

LABEL = r"(?:[^\d@]*\d){0,4}[^\d@]*\Z"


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


class Label(PatternText):
    """A short text with no `@` and at most four digits, to keep out contact details."""

    def __init__(self, max_length: int = 80, **kwargs: Any) -> None:
        super().__init__(LABEL, "Leave out @, and use four digits at most.", max_length, **kwargs)
