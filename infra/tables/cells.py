"""Repairs cell values mangled by spreadsheet programs, and rejects unrepairable ones."""

import re
import unicodedata
from contextlib import suppress

from infra.localisation.country.personal_numbers import PERSONAL_NUMBERS
from infra.localisation.country.phones import CALLING_CODE, MAX_NATIONAL_DIGITS
from infra.programme.current import PROGRAMME

INVISIBLE = re.compile("[\u00ad\u061c\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]")
TEXT_MARK = re.compile(r"""^'(?=[=+\-@0-9])|^="(.*)"$""")
"""Matches the escapes that force a spreadsheet to treat a value as text."""

MOJIBAKE = re.compile(
    "(?:Ã|[ÄÅ](?!\xa0))[\x80-\xbf\u0152-\u0192\u02c6\u02dc\u2013-\u2122]|Â\xa0|â€|ï»¿|√[•§∂ÖÑñ©º∏]"
)
"""Matches UTF-8 text that was wrongly decoded as Windows-1252, Latin-1 or Mac Roman.

For example, "Malmö" then becomes "MalmÃ¶".
"""

LOST_LETTER = re.compile(r"\ufffd|Ã[\x80-\xbf…–„]")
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
    """Normalise whitespace, repair mojibake, and remove invisible characters and TEXT_MARK."""
    if not text.isascii():
        text = unicodedata.normalize("NFC", INVISIBLE.sub("", _repair_mojibake(text)))
    text = " ".join(text.split())
    return TEXT_MARK.sub(r"\1", text) if text.startswith(("'", "=")) else text


def restore(field: str, text: str) -> str:
    """Undo a spreadsheet's conversion of text to a number.

    Raises ValueError if the original value cannot be recovered.
    """
    if ERROR_VALUE.fullmatch(text):
        raise ValueError("The cell has an error or a formula without a result. Write the value.")
    if SCIENTIFIC.fullmatch(text):
        raise ValueError("The spreadsheet has rounded the number. Enter it again, as text.")
    if LOST_LETTER.search(text) or (field == "name" and QUESTION_MARK_IN_WORD.search(text)):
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


def _repair_mojibake(text: str) -> str:
    if MOJIBAKE.search(text):
        for encoding in ("cp1252", "latin-1", "mac_roman"):
            with suppress(UnicodeError):
                return text.encode(encoding).decode()
    return text
