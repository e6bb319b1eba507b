"""Draws texts from things that people write, and that look like markup or a telephone number."""

import random
import re

WORDS = ["kaffe", "Öppet", "möte,", "kr.", "🌹", "”Hej”", "it's", "a;b", "(se", "nedan)", "50%"]
LIKE_MARKUP = [
    *["2*150", "3 * 100", "2**8", "kr*", "för**bund**et", "(*)", "*.pdf", "_ett_", "__två__"],
    *[r"\\kansli\_mallar", r"G:\Nya\namn", "\\", r"\,", "#1", "`x`", "~~ny~~", "[sic]", "[a](b)"],
    *["<b>", "<3", "&amp;", "&", "{{ text }}", "{0}", "%2C", "$&", "|", "==="],
    *["https://a.example/_b_?c=1&d=2", "<https://a.example>", "www.example.org"],
    *["mailto:", "2+2=?"],
]
TIMES = ["06.30–18.30", "08.00-17.00", "07:30 - 16", "08-17.30", "2027-05-03 18.30", "2026/27"]
LINE_STARTS = ["", "", "", "+ ", "* ", "- 50 kr ", "> ", "1) ", "07. ", "    ", "\t", "---", "#"]
LINE_BREAKS = ["\n", "\n", "\n\n", "\n\n\n", "\r\n", "\v", "\u2028"]


def draw_text(draw: random.Random) -> str:
    text = ""
    for _ in range(draw.randint(1, 5)):
        text += draw.choice(LINE_STARTS)
        for _ in range(draw.randint(1, 4)):
            text += f"{draw.choice(WORDS)} {draw.choice(LIKE_MARKUP + TIMES)} "
        text += draw.choice(WORDS) + draw.choice(LINE_BREAKS)
    return text.rstrip()


def visible_lines(text: str) -> list[list[str]]:
    return [line.split() for line in text.splitlines() if line.strip()]


def read_from_calendar(calendar: bytes, name: str) -> str:
    """Read an entry's text as RFC 5545 says, without the library that wrote it."""
    entry = calendar.replace(b"\r\n ", b"").decode().partition("BEGIN:VEVENT")[2]
    [escaped] = re.findall(f"\r\n{name}:(.*)\r", entry)
    return re.sub(r"\\(.)", lambda match: "\n" if match[1] in "nN" else match[1], escaped)
