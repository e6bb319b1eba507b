"""The languages that mail is written in."""

from typing import Annotated

from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField

LANGUAGES = tuple(PROGRAMME.languages)
DEFAULT_LANGUAGE = PROGRAMME.language
Language = Annotated[str, ChoiceField(*LANGUAGES)]


def known_language(stored: str | None) -> Language:
    """Return the stored language, or the default if it is None or not in the programme."""
    return stored if stored is not None and stored in LANGUAGES else DEFAULT_LANGUAGE
