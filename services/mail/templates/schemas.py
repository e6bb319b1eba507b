from dataclasses import dataclass
from typing import Annotated

from infra.correspondence.languages import DEFAULT_LANGUAGE, Language
from infra.validation.fields import Text, Word
from services.mail.templates.variables import REPLACEABLE


@dataclass(frozen=True, kw_only=True)
class LanguageQuery:
    language: Language = DEFAULT_LANGUAGE


@dataclass(frozen=True, kw_only=True)
class TemplateRequest:
    """Texts with `{{ variables }}` and `{% if variable %}…{% endif %}`."""

    subject: str
    text: Annotated[str, Text(high=10_000)]


@dataclass(frozen=True, kw_only=True)
class Preview:
    """A template, rendered with invented values."""

    subject: Annotated[str, Text(high=10_000)]
    text: Annotated[str, Text(high=100_000)]


@dataclass(frozen=True, kw_only=True)
class TemplateResponse(TemplateRequest):
    kind: Annotated[str, Word(*REPLACEABLE)]
    language: Language
    variables: list[str]
    is_replaced: bool
    preview: Preview


@dataclass(frozen=True, kw_only=True)
class TemplatesResponse:
    items: list[TemplateResponse]
