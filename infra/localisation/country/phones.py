"""Telephone numbers, by the rules of the phonenumbers library."""

import re

import phonenumbers
from phonenumbers import PhoneMetadata, PhoneNumberFormat, PhoneNumberType

from infra.programme.current import PROGRAMME

REGION = PROGRAMME.country.code
CALLING_CODE = phonenumbers.country_code_for_region(REGION)

# Countries that share a calling code also share the formats of the main one.
METADATA = PhoneMetadata.metadata_for_region(
    phonenumbers.region_code_for_country_code(CALLING_CODE)
)

_KINDS = (METADATA.mobile, METADATA.fixed_line) if METADATA else ()
MAX_NATIONAL_DIGITS = max(length for kind in _KINDS if kind for length in kind.possible_length)
"""The maximum number of digits in a national phone number, without its leading zero."""


def _ordinary_numbers() -> re.Pattern[str]:
    """Return a pattern for the country's valid mobile and fixed numbers, without separators."""
    own = PhoneMetadata.metadata_for_region(REGION)
    kinds = (own.mobile, own.fixed_line) if own else ()
    numbers = "|".join(filter(None, (kind.national_number_pattern for kind in kinds if kind)))
    prefix = (own and own.national_prefix) or ""
    return re.compile(rf"(?:\+{CALLING_CODE}|{prefix})(?=[1-9])({numbers})", re.ASCII)


ORDINARY_NUMBER = _ordinary_numbers()


def normalise_phone(text: str) -> str:
    """Return the phone number in E.164 format, such as `+353871234567`.

    A number without a country code belongs to the programme's country. Raises ValueError unless
    the number is in a range that its country has assigned.
    """
    # Parsing is slow enough to matter in a large import, so ordinary numbers skip it.
    if ordinary := ORDINARY_NUMBER.fullmatch(text.replace(" ", "").replace("-", "")):
        return f"+{CALLING_CODE}{ordinary[1]}"
    try:
        number = phonenumbers.parse(text, REGION)
    except phonenumbers.NumberParseException:
        raise ValueError("no telephone number") from None
    if not phonenumbers.is_valid_number(number):
        raise ValueError("no valid telephone number")
    return phonenumbers.format_number(number, PhoneNumberFormat.E164)


def example_phone() -> str:
    """Return an example of a mobile number, in the national format of the party's country."""
    number = phonenumbers.example_number_for_type(REGION, PhoneNumberType.MOBILE)
    return phonenumbers.format_number(number, PhoneNumberFormat.NATIONAL) if number else ""


def _landline_pattern() -> str:
    """Return a pattern for the country's E.164 numbers that are certainly not mobile."""
    own = PhoneMetadata.metadata_for_region(REGION)
    mobile = own and own.mobile and own.mobile.national_number_pattern
    fixed = own and own.fixed_line and own.fixed_line.national_number_pattern
    return rf"^\+{CALLING_CODE}(?!(?:{mobile or ''})$)(?:{fixed or ''})$"


def describe_formats() -> dict[str, object]:
    """Return the country's phone number formats as patterns and templates for the web pages."""
    formats = []
    if METADATA:
        for number_format in METADATA.number_format:
            start = (
                number_format.leading_digits_pattern[-1]
                if number_format.leading_digits_pattern
                else ""
            )
            first_group = number_format.national_prefix_formatting_rule or r"\1"
            template = (number_format.format or "").replace(r"\1", first_group).replace("\\", "$")
            formats.append(
                {"pattern": f"^(?={start}){number_format.pattern}$", "template": template}
            )
    return {
        "prefix": f"+{CALLING_CODE}",
        "formats": formats,
        "example": example_phone(),
        "landline": _landline_pattern(),
        "max_digits": MAX_NATIONAL_DIGITS,
    }
