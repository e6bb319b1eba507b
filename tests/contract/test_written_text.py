"""What somebody writes arrives as written, and a refusal says which part of it is at fault.

Many texts are drawn with a fixed seed, and go through the fields and the formatters. The story
tests/web/stories/test_text_arrives_as_written.py follows one long text all the way to its readers.
"""

import random
import re
from dataclasses import dataclass
from datetime import date
from html import unescape
from typing import Annotated

import pytest

from infra.core.errors import Invalid
from infra.formats import ical
from infra.formats.markdown import format_links, format_text
from infra.validation.fields import Text
from infra.validation.schema import load
from infra.validation.text_fields import Label
from services.campaign.fields import ImpersonalText
from services.membership.member_details.formats import Note
from tests.support.written_texts import draw_text, read_from_calendar, visible_lines

TEXT_COUNT = 300
FIELDS = [
    Text(max_length=5000),
    ImpersonalText(max_length=5000),
    Note(max_length=5000),
    Label(max_length=5000),
]


@pytest.fixture(scope="module")
def texts() -> list[str]:
    draw = random.Random(1)
    return [draw_text(draw) for _ in range(TEXT_COUNT)]


def shown_by_browser(html: str) -> list[list[str]]:
    with_line_breaks = re.sub(r"<br>|</p>", "\n", html.replace("\n", " "))
    return visible_lines(unescape(re.sub(r"</?(p|a)\b[^>]*>", "", with_line_breaks)))


@pytest.mark.parametrize("field", FIELDS, ids=lambda field: type(field).__name__)
def test_ordinary_text_is_accepted(texts: list[str], field: Text) -> None:
    for text in texts:
        assert field.deserialize(text).splitlines() == text.splitlines()


def test_text_arrives_in_mail_and_on_paper(texts: list[str]) -> None:
    for text in texts:
        formatted = format_text(text)
        assert formatted.plain.splitlines() == text.splitlines()
        assert shown_by_browser(formatted.html) == visible_lines(text)


def test_text_arrives_on_public_pages_and_in_invitations(texts: list[str]) -> None:
    for text in texts:
        formatted = format_links(text)
        assert formatted.plain.splitlines() == text.splitlines()
        assert shown_by_browser(formatted.html) == visible_lines(text)


def test_text_arrives_in_calendars(texts: list[str]) -> None:
    day = date(2027, 3, 10)
    for text in texts:
        entry = ical.Occasion(
            "a@samtal", text, day, day, 0, cancelled=False, about=text, place=text
        )
        calendar = ical.render("1280", "Malmö", day, (entry,))
        for name in ("SUMMARY", "DESCRIPTION", "LOCATION"):
            assert read_from_calendar(calendar, name).splitlines() == text.splitlines()


@dataclass(frozen=True, kw_only=True)
class Request:
    descriptions: list[Annotated[str, ImpersonalText(max_length=5000)]] | None = None
    note: Annotated[str | None, Note(max_length=5000)] = None
    title: Annotated[str | None, Label()] = None


@pytest.mark.parametrize(
    ("name", "faulty", "reason"),
    [
        ("descriptions.0", "070-174 06 05", "telephone_number"),
        ("descriptions.0", "anna.berg@example.org", "email_address"),
        ("descriptions.0", "19900101-0017", "personal_number"),
        ("descriptions.0", "ett\x07två", "control_character"),
        ("note", "+46 70 174 06 05", "telephone_number"),
        ("note", "9001010017", "long_number"),
        ("title", "070 - 174 06 05", "long_number"),
        ("title", "\u202a070-174 06 05\u202c", "long_number"),
        ("title", "anna@example", "at_sign"),
        ("title", "ett\ntvå", "line_break"),
    ],
)
def test_refusal_locates_the_part_at_fault_without_repeating_it(
    name: str, faulty: str, reason: str
) -> None:
    text = f"🌹 Öppet 06.30–18.30, se {faulty} i dag"
    body = {"descriptions": [text]} if name == "descriptions.0" else {name: text}

    with pytest.raises(Invalid) as refused:
        load(Request, body)

    document = refused.value.document()
    start = text.index(faulty)
    part = {"reason": reason, "start": start, "end": start + len(faulty)}
    assert document["parts"] == {name: part}
    assert faulty not in str(document)
