"""Hides the times and dates in a text, whose digits could be taken for a telephone number."""

import re

HOUR = r"(?:[01]?\d|2[0-4])"
TIME = rf"{HOUR}[.:][0-5]\d"
BARE_TIME = rf"{HOUR}[0-5]\d"
DAY = r"(?:[0-2]?\d|3[01])"
MONTH = r"(?:0?[1-9]|1[0-2])"
YEAR = r"20\d\d"
ISO_DATE = r"(?:19|20)\d\d-\d\d-\d\d"
DATE = rf"(?:{ISO_DATE}|{DAY}[./]{MONTH}(?:[./]{YEAR})?)"
TO = r"[ ]?[-\u2013\u2014][ ]?"

TIME_OR_DATE = re.compile(
    rf"""
    (?<![\d+]) (?<!\d[-.:/])  # It is not the end of a longer number,
    (?:
        {TIME} {TO} (?:{TIME}|{HOUR}(?![ ]\d))      # 06.30-18.30, 06.30-18
      | {HOUR} {TO} {TIME}                          # 08-17.30
      | \b[Kk]l(?:\.|ockan)?[ ]? {BARE_TIME} {TO} {BARE_TIME} (?![ ]\d)  # kl 0600-2200
      | {DATE} {TO} {DATE}                          # 01/05-03/05
      | {YEAR} (?:{TO}|/) (?:{YEAR}|\d\d)           # 2026-2027, 2026/27
      | (?:{TIME}|{DATE}) (?![ ]\d\d+[ ]\d\d)       # but not the start of 08/12 34 56
    )
    (?![-.:/]?\d)  # nor the start of one.
  | (?<!\d) {ISO_DATE} (?![\d-])  # 2026-05-03 is a date whatever stands beside it.
    """,
    re.VERBOSE,
)


def hide(pattern: re.Pattern[str], text: str) -> str:
    """Overwrite each match with as many bars, so that the rest of the text keeps its place."""
    return pattern.sub(lambda match: "|" * len(match[0]), text)


def hide_times_and_dates(text: str) -> str:
    return hide(TIME_OR_DATE, text)
