"""The languages that mail is written in."""

from typing import Annotated

from infra.programme.current import PROGRAMME
from infra.validation.fields import Word

LANGUAGES = tuple(PROGRAMME.languages)
DEFAULT_LANGUAGE = PROGRAMME.language
Language = Annotated[str, Word(*LANGUAGES)]
