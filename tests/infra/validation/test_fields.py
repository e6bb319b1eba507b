"""Tests for the characters that fields reject."""

import pytest
from marshmallow import ValidationError

from infra.localisation.time_fields import DayOrInstant
from infra.validation.fields import IsoDateTime, Text

LINE = Text()
LINES = Text(max_length=1000)
CONTROL_CHARACTERS = ["\x00", "\x07", "\x1b", "\x7f", "\ud800"]
UNUSUAL_LINE_BREAKS = ["\r", "\f", "\x85", "\u2028", "\u2029"]


@pytest.mark.parametrize("end", [*UNUSUAL_LINE_BREAKS, "\n", "\r\n"])
def test_single_line_text_rejects_line_breaks(end: str) -> None:
    assert LINE.deserialize("Öppet möte 🌹") == "Öppet möte 🌹"
    with pytest.raises(ValidationError, match="line break"):
        LINE.deserialize(f"Öppet{end}möte")


@pytest.mark.parametrize("pasted", ["\t", "\v"])
def test_single_line_text_takes_a_tab_or_words_line_break_as_a_space(pasted: str) -> None:
    assert LINE.deserialize(f"Öppet{pasted}möte") == "Öppet möte"


@pytest.mark.parametrize("field", [LINE, LINES])
@pytest.mark.parametrize("character", CONTROL_CHARACTERS)
def test_control_character_is_rejected(field: Text, character: str) -> None:
    with pytest.raises(ValidationError, match="control character"):
        field.deserialize(f"Ett{character}två")


def test_multiline_text_keeps_newlines_and_tabs() -> None:
    text = "Ett\r\nTvå\n\tTre"
    assert LINES.deserialize(text) == text


@pytest.mark.parametrize("end", [*UNUSUAL_LINE_BREAKS, "\v"])
def test_multiline_text_takes_any_line_break(end: str) -> None:
    assert LINES.deserialize(f"Ett{end}två") == "Ett\ntvå"


@pytest.mark.parametrize("text", [" ", "\u200b", "\ufeff \u00ad"])
def test_text_without_a_visible_character_is_blank(text: str) -> None:
    with pytest.raises(ValidationError, match="Is blank"):
        LINE.deserialize(text)


@pytest.mark.parametrize("field", [IsoDateTime(), DayOrInstant()])
def test_plus_that_a_url_has_made_a_space_is_named(field: IsoDateTime) -> None:
    with pytest.raises(ValidationError, match="%2B"):
        field.deserialize("2026-05-01T12:00:00 01:00")
