"""Marshmallow fields and limits that the campaign service's subjects share."""

from datetime import date, datetime
from typing import Annotated, Any

from marshmallow import validate

from infra.localisation.clock import TIME_ZONE
from infra.localisation.country.contact_detection import find_contact_details
from infra.validation.faulty_parts import part_error
from infra.validation.fields import Text

FIRST_DAY = date(2015, 1, 1)
"""The earliest date that a request may contain."""

FIRST_INSTANT = datetime(2015, 1, 1, tzinfo=TIME_ZONE)

MAX_TOPIC_LENGTH = 50
LETTER = "[A-Za-zÀ-ÖØ-öø-ɏ]"
WORDS = rf"^{LETTER}+(?:[ _-]{LETTER}+)*\Z"
MAX_TOPICS = 20


class ImpersonalText(Text):
    """A text field that rejects contact details and personal identity numbers."""

    def __init__(self, min_length: int = 1, max_length: int = 200, **kwargs: Any) -> None:
        super().__init__(min_length, max_length, **kwargs)
        self.validators.append(_check_impersonal)


def _check_impersonal(text: str) -> None:
    if found := find_contact_details(text):
        raise part_error(text, found)


class TopicWord(Text):
    """A conversation topic. Only words are allowed, to keep personal data out of statistics."""

    def __init__(
        self, pattern: str = WORDS, error: str = "Write a word or a few, in letters."
    ) -> None:
        super().__init__(max_length=MAX_TOPIC_LENGTH)
        self.validators.append(validate.Regexp(pattern, error=error))


Topics = Annotated[list[Annotated[str, TopicWord()]], validate.Length(max=MAX_TOPICS)]
