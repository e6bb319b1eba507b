"""Refuses a text because of one part of it, and says where that part is without repeating it."""

import re

from marshmallow import ValidationError

from infra.core.errors import FaultyPart, PartMessage, PartReason

PHRASES: dict[PartReason, str] = {
    "email_address": "an e-mail address",
    "telephone_number": "a telephone number",
    "personal_number": "a personal number",
    "long_number": "a number of six digits or more, which could identify a person",
    "at_sign": "an @, which could be part of an e-mail address",
    "line_break": "a line break",
    "control_character": "a control character",
}


def part_error(text: str, found: FaultyPart) -> ValidationError:
    """Build the error for a part of `text`. The part is widened to whole words, to be quoted."""
    start = found.start
    while start > 0 and not text[start - 1].isspace():
        start -= 1
    end = found.end
    while end < len(text) and not text[end].isspace():
        end += 1
    message = PartMessage(
        f"Contains {PHRASES[found.reason]}. Remove it from characters {start + 1} to {end}."
    )
    message.part = FaultyPart(found.reason, start, end)
    return ValidationError(message)


def located_in_sent_text(
    error: ValidationError, sent: str, removed: re.Pattern[str]
) -> ValidationError:
    """Locate a part in `sent`, if it was found after the `removed` characters were taken out."""
    for message in error.messages:
        if isinstance(message, PartMessage) and removed.search(sent):
            kept = [index for index, character in enumerate(sent) if not removed.match(character)]
            reason, start, end = message.part
            return part_error(sent, FaultyPart(reason, kept[start], kept[end - 1] + 1))
    return error
