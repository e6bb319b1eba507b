"""Repairs cell values mangled by spreadsheet programs, and rejects unrepairable ones."""

import re
import unicodedata

from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.localisation.country.phones import CALLING_CODE, MAX_NATIONAL_DIGITS
from infra.programme.current import PROGRAMME

INVISIBLE = re.compile("[\u00ad\u061c\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]")
TEXT_MARK = re.compile(r"""^'(?=[=+\-@0-9])|^="(.*)"$""")
"""Matches the escapes that force a spreadsheet to treat a value as text."""

NULL_WORD = r"\\N|NULL|null|[(<\[](?:NULL|null|NA)[)>\]]|None|NaN|nan|NaT|N/A|n/a|undefined"
NULL_YEAR = "(?:0000|0001|1601|1753|1900|4501)"
NULL_DAY = "|".join(
    (
        "0{8}|00:00:00|00-00-00",
        f"{NULL_YEAR}-0?[01]-0?[01]|0?[01]-0?[01]-{NULL_YEAR}",
        "1899-12-3[01]|(?:3[01]-12|12-3[01])-1899",
    )
).replace("-", "[-/.]")
NULL = re.compile(rf"{NULL_WORD}|(?:{NULL_DAY})(?:[ T][-+:. 0-9APMZ]+)?")
"""Matches what a database or a program writes for a missing value, or as its zero date.

The case matters, because "Null" and "Nan" are names.
"""

GARBLED = re.compile(
    "(?:Ã|[ÄÅ](?![\xa0–—”’…»´]))[\x80-\xbf\u0152-\u0192\u02c6\u02dc\u2013-\u2122]"
    "|Â\xa0|â€|ï»¿|[√ƒ≈├─┼][^\0-\x7f─]"
)
"""Matches UTF-8 that was read as Windows, a Mac or DOS would, so that "ö" became "Ã¶" or "√∂"."""

QUESTION_MARK_IN_WORD = re.compile(r"\w\?|\?\w")
ERROR_VALUE = re.compile(r"#+|#N/A|#[A-ZÅÄÖ/0]+[!?]|(?:Err|Fel):[0-9]{3}")
SCIENTIFIC = re.compile(r"[0-9](?:[.,][0-9]+)?[Ee]\+[0-9]+")
FORMATTED_NUMBER = re.compile(r"([0-9]+|[1-9][0-9]{0,2}(?: [0-9]{3})+)(?:[.,]00?)?")
COUNT = re.compile(
    r"(?P<digits>-?[0-9]{1,18}"
    r"|-?[1-9][0-9]{0,2}(?P<mark>[ ,.'’])[0-9]{3}(?:(?P=mark)[0-9]{3}){0,4})"
    r"(?:(?!(?P=mark))[.,]00?)?"
)
NUMBER_FIELDS = {
    **dict.fromkeys(("personal_number", "phone", "unit", "postal_code"), ""),
    **dict.fromkeys(("member_number", "recruited_by"), "."),
    "house_number": " ,.",
}
"""The fields that a spreadsheet takes for numbers, with the marks that can be part of a value.

Other marks separate thousands. A member number can be `12.345`, and two houses `101,103`.
"""

ISO_DAY = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")

HAS_ZERO_CODES = any(re.fullmatch("0[0-9]{3}", unit.code) for unit in PROGRAMME.units)
"""Whether some units have a code of four digits that begins with a zero."""


def clean(text: str) -> str:
    """Normalise whitespace, remove invisible characters and TEXT_MARK, and empty a NULL."""
    if not text.isascii():
        text = unicodedata.normalize("NFC", INVISIBLE.sub("", text))
    text = " ".join(text.split())
    if text.startswith(("'", "=")):
        text = TEXT_MARK.sub(r"\1", text)
    return "" if NULL.fullmatch(text) else text


def restore(field: str, text: str) -> str:
    """Undo a spreadsheet's conversion of text to a number.

    Raises ValueError if the original value cannot be recovered.
    """
    if ERROR_VALUE.fullmatch(text):
        raise ValueError("The cell has an error or a formula without a result. Write the value.")
    if SCIENTIFIC.fullmatch(text):
        raise ValueError("The spreadsheet has rounded the number. Enter it again, as text.")
    if "\ufffd" in text or (field == "name" and QUESTION_MARK_IN_WORD.search(text)):
        raise ValueError("A letter was lost in saving. Correct it, and save as .xlsx or UTF-8.")
    if field not in NUMBER_FIELDS:
        return text
    if ISO_DAY.fullmatch(text):
        raise ValueError("The cell has a date. Enter the value again, as text.")
    number = COUNT.fullmatch(text)
    if number and number["mark"] not in set(NUMBER_FIELDS[field]):
        text = _digits_of(number)
    if field == "phone":
        return _restore_phone(text)
    if field == "personal_number":
        return PERSONAL_NUMBERS.restore_zeros(text)
    return restore_unit_code(text) if field == "unit" else text


def plain_number(text: str) -> str:
    """Strip number formatting, so `1 280,00` becomes `1280`. Other text is unchanged."""
    match = FORMATTED_NUMBER.fullmatch(text)
    return match[1].replace(" ", "") if match else text


def whole_number(text: str) -> int:
    """Read a count such as `2.0`, `1 280` or `1,280`. Raises ValueError for other text.

    A count has no decimals, so a comma or a point before three digits separates thousands.
    """
    if not (match := COUNT.fullmatch(text)):
        raise ValueError("Not a whole number.")
    return int(_digits_of(match))


def _digits_of(count: re.Match[str]) -> str:
    return re.sub("[^-0-9]", "", count["digits"])


def restore_unit_code(text: str) -> str:
    """Restore the leading zero of a three-digit code, so `114` becomes `0114`."""
    return text.zfill(4) if HAS_ZERO_CODES and re.fullmatch("[0-9]{3}", text) else text


def _restore_phone(text: str) -> str:
    if re.fullmatch("-[0-9]+", text):
        raise ValueError("The spreadsheet has calculated the number. Enter it again, as text.")
    if not re.fullmatch("[1-9][0-9]*", text) or len(text) <= MAX_NATIONAL_DIGITS:
        return text
    if not text.startswith(str(CALLING_CODE)):
        raise ValueError("The number has lost its plus sign. Enter it again, as text.")
    return f"+{text}"
