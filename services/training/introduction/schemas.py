from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.validation.fields import Text

MAX_LENGTH = 10_000


@dataclass(frozen=True, kw_only=True)
class IntroductionRequest:
    """The text in Swedish and in English. Null selects the built-in text.

    An empty line ends a paragraph. A line that starts with `# ` is a heading, and one that starts
    with `- ` is an item of a list.
    """

    sv: Annotated[str | None, Text(high=MAX_LENGTH)]
    en: Annotated[str | None, Text(high=MAX_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class IntroductionResponse:
    """The text that members read, in Swedish and in English."""

    sv: Annotated[str, Text(high=MAX_LENGTH)]
    en: Annotated[str, Text(high=MAX_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class OwnIntroduction(IntroductionResponse):
    """`completed_on` is the day on which the member first completed any digital introduction.

    `is_open` is false if head office has closed the course, so that nobody can complete it.
    """

    completed_on: date | None
    is_open: bool


@dataclass(frozen=True, kw_only=True)
class OwnIntroductionRequest:
    """True completes the introduction today. False takes the member's completion back."""

    is_completed: bool
