"""Tests for the characters that text fields reject."""

import pytest
from marshmallow import ValidationError

from infra.validation.fields import Text

LINE = Text()
LINES = Text(max_length=1000)
NEVER = ["\x00", "\x07", "\v", "\f", "\x1b", "\x7f", "\x85", "\u2028", "\u2029", "\ud800", "a\rb"]


@pytest.mark.parametrize("end", [*NEVER, "\t", "\n", "\r\n"])
def test_single_line_text_rejects_line_breaks_and_control_characters(end: str) -> None:
    assert LINE.deserialize("Öppet möte 🌹") == "Öppet möte 🌹"
    with pytest.raises(ValidationError, match="line break"):
        LINE.deserialize(f"Öppet{end}möte")


def test_multiline_text_rejects_control_characters_except_newline_and_tab() -> None:
    text = "Ett\r\nTvå\n\tTre"
    assert LINES.deserialize(text) == text
    for character in NEVER:
        with pytest.raises(ValidationError, match="control character"):
            LINES.deserialize(f"Ett{character}två")


@pytest.mark.parametrize("text", [" ", "\u200b", "\ufeff \u00ad"])
def test_text_without_a_visible_character_is_blank(text: str) -> None:
    with pytest.raises(ValidationError, match="Is blank"):
        LINE.deserialize(text)
