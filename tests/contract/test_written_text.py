"""What somebody writes arrives as written, and a refusal says which part of it is at fault.

The texts are drawn, with a fixed seed, from things that people write and that look like markup or
like a telephone number. Each goes through the fields that accept it, and then through every way to
a reader. A printed letter shows the mail's HTML.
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

WORDS = ["kaffe", "Öppet", "möte,", "kr.", "🌹", "”Hej”", "it's", "a;b", "(se", "nedan)", "50%"]
LIKE_MARKUP = [
    *["2*150", "3 * 100", "2**8", "kr*", "för**bund**et", "(*)", "*.pdf", "_ett_", "__två__"],
    *[r"\\kansli\_mallar", r"G:\Nya\namn", "\\", r"\,", "#1", "`x`", "~~ny~~", "[sic]", "[a](b)"],
    *["<b>", "<3", "&amp;", "&", "{{ text }}", "{0}", "%2C", "$&", "|", "==="],
    *["https://a.example/_b_?c=1&d=2", "<https://a.example>", "www.example.org"],
]
TIMES = ["06.30–18.30", "08.00-17.00", "07:30 - 16", "08-17.30", "2027-05-03 18.30", "2026/27"]
LINE_STARTS = ["", "", "", "+ ", "* ", "- 50 kr ", "> ", "1) ", "07. ", "    ", "\t", "---", "#"]
LINE_BREAKS = ["\n", "\n", "\n\n", "\n\n\n", "\r\n", "\v", "\u2028"]
TEXT_COUNT = 300
FIELDS = [
    Text(max_length=5000),
    ImpersonalText(max_length=5000),
    Note(max_length=5000),
    Label(max_length=5000),
]


def draw_text(draw: random.Random) -> str:
    text = ""
    for _ in range(draw.randint(1, 5)):
        text += draw.choice(LINE_STARTS)
        for _ in range(draw.randint(1, 4)):
            text += f"{draw.choice(WORDS)} {draw.choice(LIKE_MARKUP + TIMES)} "
        text += draw.choice(WORDS) + draw.choice(LINE_BREAKS)
    return text.rstrip()


@pytest.fixture(scope="module")
def texts() -> list[str]:
    draw = random.Random(1)
    return [draw_text(draw) for _ in range(TEXT_COUNT)]


def visible_lines(text: str) -> list[list[str]]:
    return [line.split() for line in text.splitlines() if line.strip()]


def shown_by_browser(html: str) -> list[list[str]]:
    with_line_breaks = re.sub(r"<br>|</p>", "\n", html.replace("\n", " "))
    return visible_lines(unescape(re.sub(r"</?(p|a)\b[^>]*>", "", with_line_breaks)))


def read_from_calendar(calendar: bytes, name: str) -> str:
    """Read an entry's text as RFC 5545 says, without the library that wrote it."""
    entry = calendar.replace(b"\r\n ", b"").decode().partition("BEGIN:VEVENT")[2]
    [escaped] = re.findall(f"\r\n{name}:(.*)\r", entry)
    return re.sub(r"\\(.)", lambda match: "\n" if match[1] in "nN" else match[1], escaped)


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
