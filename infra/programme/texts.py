"""Texts by language in requests and responses."""

from collections.abc import Mapping
from typing import Annotated

from marshmallow import ValidationError

from infra.programme.current import PROGRAMME
from infra.validation.fields import Text

Texts = Mapping[str, Annotated[str, Text(max_length=10_000)]]
"""A text in each of the programme's languages, by the language's code."""


def check_languages(texts: Mapping[str, object]) -> None:
    if set(texts) != set(PROGRAMME.languages):
        raise ValidationError(f"Give exactly these languages: {', '.join(PROGRAMME.languages)}.")
