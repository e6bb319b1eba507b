import re
from datetime import date

import phonenumbers
import pytest

from infra.localisation.country.countries import find_country
from infra.localisation.country.personal_numbers import rules_of
from infra.localisation.country.phones import describe_formats, normalise_phone
from infra.validation.fields import Text
from services.membership.member_details.name_words import name_matcher, typed_words


@pytest.mark.parametrize("start", ["0", "+46 ", "+46 0", "0046", "", "+45"])
def test_phones_are_valid_exactly_if_the_library_says_so(start: str) -> None:
    for text in (f"{start}{area}-{'1740698'[:n]}" for area in range(1, 100) for n in (5, 6, 7)):
        number = phonenumbers.parse(text, "SE")
        if phonenumbers.is_valid_number(number):
            assert normalise_phone(text) == f"+{number.country_code}{number.national_number}"
        else:
            with pytest.raises(ValueError, match="no valid"):
                normalise_phone(text)


@pytest.mark.parametrize(
    ("module", "number", "born"),
    [
        ("fi.hetu", "190263-100B", date(1963, 2, 19)),
        ("fi.hetu", "131052A308T", date(2052, 10, 13)),
        ("is_.kennitala", "120174-3399", date(1974, 1, 12)),
        ("sk.rc", "710319/2745", date(1971, 3, 19)),
    ],
)
def test_birth_date_is_read_without_the_library(module: str, number: str, born: date) -> None:
    rules = rules_of(module)
    assert rules.has_birth_date is True
    assert rules.birth_date(rules.normalise(number)) == born


def test_countries_are_found_by_code_or_name() -> None:
    assert {find_country(text) for text in ("de", "Tyskland", "GERMANY")} == {"DE"}
    assert find_country("Skåne") is None


def test_names_lose_direction_characters_but_keep_joiners() -> None:
    assert Text().deserialize("\u202eBo\u2069 E\u200ck\u200f") == "Bo E\u200ck"


def test_arabic_keyboard_finds_persian_name() -> None:
    persian = "\u06a9\u0631\u06cc\u0645\u06cc"
    arabic = "\u0643\u0631\u064a\u0645\u064a"
    assert name_matcher(typed_words(arabic))(persian)


def test_countries_are_found_as_other_registers_write_them() -> None:
    texts = ("SWE", "deu", "U.S.A.", "USA", "Suomi", "Nej", "752")
    assert [find_country(text) for text in texts] == ["SE", "DE", "US", "US", "FI", None, None]


def test_landline_pattern_matches_neither_mobile_nor_foreign_numbers() -> None:
    landline = re.compile(str(describe_formats()["landline"]))
    fixed = ["+46406280400", "+46313900600", "+46846500400", "+46980319200"]
    assert list(filter(landline.match, [*fixed, "+46701740605", "+353850123451"])) == fixed
