"""Texts by language in requests and responses."""

from collections.abc import Mapping
from typing import Annotated

from marshmallow import ValidationError

from infra.programme.current import PROGRAMME
from infra.validation.fields import Text

Texts = Mapping[str, Annotated[str, Text(max_length=10_000)]]
"""A text in each of the programme's languages, by the language's code."""


def check_some_languages(texts: Mapping[str, object]) -> None:
    """Validate the texts of a partial update, which has only the languages that change."""
    if not set(texts) <= set(PROGRAMME.languages):
        raise ValidationError(f"Give only these languages: {', '.join(PROGRAMME.languages)}.")


def check_languages(texts: Mapping[str, object]) -> None:
    if set(texts) != set(PROGRAMME.languages):
        raise ValidationError(f"Give exactly these languages: {', '.join(PROGRAMME.languages)}.")
