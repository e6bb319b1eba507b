"""Which texts and lists the fields of requests refuse."""

import pytest
from marshmallow import ValidationError

from infra.validation.fields import Text, UnitData

LINE, LINES = Text(), Text(high=1000)
NEVER = ["\x00", "\x07", "\v", "\f", "\x1b", "\x7f", "\x85", "\u2028", "\u2029", "\ud800", "a\rb"]


@pytest.mark.parametrize("end", [*NEVER, "\t", "\n", "\r\n"])
def test_a_text_of_one_line_has_no_line_break_and_no_control_character(end: str) -> None:
    assert LINE.deserialize("Öppet möte 🌹") == "Öppet möte 🌹"
    with pytest.raises(ValidationError, match="line break"):
        LINE.deserialize(f"Öppet{end}möte")


def test_a_long_text_has_lines_and_tabs_but_no_other_control_character() -> None:
    text = "Ett\r\nTvå\n\tTre"
    assert LINES.deserialize(text) == text
    for character in NEVER:
        with pytest.raises(ValidationError, match="control character"):
            LINES.deserialize(f"Ett{character}två")


def test_a_unit_from_an_earlier_release_may_have_a_line_break_in_its_name() -> None:
    assert UnitData(only=["name"]).load({"name": "Malmö\nStad"}) == {"name": "Malmö\nStad"}
