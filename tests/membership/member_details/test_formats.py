"""Tests normalisation of personal numbers, e-mail addresses, phone numbers and names."""

import time
from datetime import timedelta

import pytest
from email_validator import EmailNotValidError, validate_email
from hypothesis import given
from hypothesis import strategies as st
from stdnum import luhn

from infra.localisation import clock
from infra.localisation.country.phones import normalise_phone
from services.membership.member_details.birth_dates import birth_date_of
from services.membership.member_details.formats import normalise_email, normalise_personal_number
from services.membership.member_details.name_words import (
    first_name_of,
    fold_name,
    written_first_name,
)
from tests.membership.factories.members import personal_number_of
from tests.support import people


@pytest.mark.parametrize(
    "text",
    [
        "19800102-1230",
        "198001021230",
        "8001021230",
        "800102-1230",
        "800102 1230",
        "19800102\u20131230",
        "800102\u00a0-\u00a01230",
    ],
)
def test_personal_number_is_normalised_to_twelve_digits(text: str) -> None:
    assert normalise_personal_number(text) == "198001021230"


def test_plus_in_personal_number_means_age_100_or_older() -> None:
    assert normalise_personal_number("241111+9817") == "192411119817"
    assert normalise_personal_number("850101-9809") == "198501019809"


@pytest.mark.parametrize(
    "text", ["19850072-9838", "19850060-9840", "19850291-9809", "19850491-9807"]
)
def test_coordination_number_with_unknown_birthday_is_accepted(text: str) -> None:
    number = normalise_personal_number(text)
    assert number == text.replace("-", "")
    assert birth_date_of(None, number) is None


def test_coordination_number_is_accepted() -> None:
    digits = "800162123"
    number = f"19{digits}{luhn.calc_check_digit(digits)}"

    assert normalise_personal_number(number) == number


@pytest.mark.parametrize("digit", "123456789")
def test_wrong_check_digit_is_rejected(digit: str) -> None:
    with pytest.raises(ValueError, match="no personal number"):
        normalise_personal_number(f"19800102-123{digit}")


@given(st.integers(0, 9_999_999), st.integers(0, 9), st.integers(1, 9))
def test_any_single_wrong_digit_is_detected(number: int, place: int, more: int) -> None:
    good = people.personal_number(number).replace("-", "")
    at = place + 2
    wrong = f"{good[:at]}{(int(good[at]) + more) % 10}{good[at + 1 :]}"

    assert normalise_personal_number(good) == good
    with pytest.raises(ValueError, match="no"):
        normalise_personal_number(wrong)


@pytest.mark.parametrize(
    "day", ["19801302", "19800230", "19800100", "19800192", "19801362", "19800092", "00000101"]
)
def test_personal_number_with_impossible_date_is_rejected(day: str) -> None:
    with pytest.raises(ValueError, match="no personal number"):
        normalise_personal_number(personal_number_of(day))


def test_coordination_number_with_future_year_is_rejected() -> None:
    with pytest.raises(ValueError, match="not born yet"):
        normalise_personal_number(personal_number_of(f"{clock.today().year + 1}0060"))


def test_personal_number_with_future_birth_date_is_rejected() -> None:
    today = clock.today()

    assert normalise_personal_number(personal_number_of(f"{today:%Y%m%d}"))
    with pytest.raises(ValueError, match="not born yet"):
        normalise_personal_number(personal_number_of(f"{today + timedelta(days=1):%Y%m%d}"))


@pytest.mark.parametrize("text", ["", "80010212", "٢٠٠٠٠١٠١١٢٣٤", "19800102123x", "1" * 10_000])
def test_malformed_personal_number_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match="no"):
        normalise_personal_number(text)


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ("Asa.Oberg@Example.SE", "Asa.Oberg@example.se"),
        ("åsa@öberg.example.se", "åsa@öberg.example.se"),
        ("asa+parti@example.co.uk", "asa+parti@example.co.uk"),
    ],
)
def test_email_domain_is_lower_cased(text: str, kept: str) -> None:
    assert normalise_email(text) == kept


@pytest.mark.parametrize(
    "text", ["asa", "asa@example", "a@b@c.se", "asa@example..se", ".asa@example.se", "a b@c.se"]
)
def test_invalid_email_is_rejected_without_echoing_it(text: str) -> None:
    with pytest.raises(ValueError, match="no e-mail address") as refused:
        normalise_email(text)

    assert text not in str(refused.value)
    assert refused.value.__suppress_context__


@pytest.mark.parametrize("text", ["x" * 10_000, f"{'x' * 10_000}@example.se", "a@" + "b." * 5_000])
def test_very_long_email_is_rejected_quickly(text: str) -> None:
    times = []
    for _ in range(20):
        begun = time.perf_counter()
        with pytest.raises(ValueError, match="too long"):
            normalise_email(text)
        times.append(time.perf_counter() - begun)

    # Use the fastest run, because other processes can slow down individual runs on a busy machine.
    assert min(times) < 0.01


@pytest.mark.parametrize(
    "text",
    ["070-123 45 67", "0701234567", "+46 70 123 45 67", "+46 (0)70-123 45 67", "0046701234567"],
)
def test_swedish_phone_number_is_normalised_to_e164(text: str) -> None:
    assert normalise_phone(text) == "+46701234567"


def test_foreign_phone_number_keeps_country_code() -> None:
    assert normalise_phone("+47 22 12 34 56") == "+4722123456"


@pytest.mark.parametrize("text", ["ring", "1234", "1" * 16, "+999 123 45 67", ""])
def test_invalid_phone_number_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match=r"no .*telephone number"):
        normalise_phone(text)


@pytest.mark.parametrize(
    ("one", "other"),
    [
        ("Åsa Öberg", "  ÅSA   öberg "),
        ("Åsa", "A\u030asa"),
        ("Ａｌｉ", "ali"),
        ("Strauß", "STRAUSS"),
        ("Ивáн", "ИВÁН"),
        ("Ali\u00a0Öz", "Ali Öz"),
    ],
)
def test_name_normalisation_ignores_case_character_width_and_spacing(one: str, other: str) -> None:
    assert fold_name(one) == fold_name(other)


@pytest.mark.parametrize(("one", "other"), [("Åsa", "Asa"), ("محمد", "محمود"), ("李", "季")])
def test_differently_spelled_names_stay_distinct_after_normalisation(one: str, other: str) -> None:
    assert fold_name(one) != fold_name(other)


@given(st.text(min_size=1, max_size=200))
def test_name_normalisation_is_idempotent(name: str) -> None:
    folded = fold_name(name)

    assert fold_name(folded) == folded


LOCAL = st.text("az09.+_-AÖ", min_size=1, max_size=8)
DOMAINS = (
    "example.se",
    "EXAMPLE.se",
    "xn--rksmrgs-5wao1o.se",
    "a..se",
    "-a.se",
    "a",
    "1.2",
    "localhost",
)


@given(LOCAL, st.integers(0, 70), st.sampled_from(DOMAINS))
def test_email_normalisation_agrees_with_validation_library(
    local: str, more: int, domain: str
) -> None:
    text = f"{local}{'x' * more}@{domain}"
    try:
        expected = validate_email(text, check_deliverability=False).normalized
    except EmailNotValidError:
        with pytest.raises(ValueError, match="no e-mail address"):
            normalise_email(text)
    else:
        assert normalise_email(text) == expected


@pytest.mark.parametrize(
    "name",
    [
        "Svea Provsson",
        "Provsson, Svea",
        "von Provsson,Svea Maria",
        "Svea Provsson, Jr.",
        "Svea Provsson, d.y.",
        "Provsson, Svea, Jr.",
        "Provsson, Jr., Svea",
        "Svea,",
    ],
)
def test_first_name_is_found_on_either_side_of_a_comma(name: str) -> None:
    assert written_first_name(name) == "Svea"


@pytest.mark.parametrize("name", ["ANNA-KARIN", "Annakarin Berg", "Berg, Anna\u2011Kärin"])
def test_first_names_are_compared_without_case_accents_and_hyphens(name: str) -> None:
    assert first_name_of(name) == "annakarin"
