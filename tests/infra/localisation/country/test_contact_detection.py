"""Tests for detecting contact details in free text."""

import pytest

from infra.localisation.country.contact_detection import find_contact_details


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("ring 070-174 06 05 på kvällen", "telephone_number"),
        ("+46 70 174 06 05", "telephone_number"),
        ("08-12 34 56", "telephone_number"),
        ("08/12 34 56", "telephone_number"),
        ("08-12.34.56", "telephone_number"),
        ("0701-74-06 05", "telephone_number"),
        ("öppet 06.30–18.30 070-174 06 05", "telephone_number"),
        ("0701740605", "telephone_number"),
        ("skriv till anna.berg@exempel.se", "email_address"),
        ("anna@exempel.se", "email_address"),
        ("19900101-0017", "personal_number"),
        ("900101-0017", "personal_number"),
        ("9001010017", "personal_number"),
        ("199001010017", "personal_number"),
        ("900161-0014", "personal_number"),
        ("7012602392", "personal_number"),
        ("700061-2395", "personal_number"),
    ],
)
def test_each_kind_of_contact_detail_is_detected(text: str, found: str) -> None:
    part = find_contact_details(text)
    assert part is not None
    assert part.reason == found


@pytest.mark.parametrize(
    "text",
    [
        "",
        "Skolan och vården",
        "hus 12, port B",
        "volontär-1280-17",
        "12 av 200 ville prata mer, 2026",
        "01234567-8901-2345-6789-012345678901",
        "900101-0018 ✓",
        "@ torget",
        "open 06.30–18.30",
        "öppet kl 0600-2200",
        "öppet 08.00-17.00, lördag 09.00 - 14.00",
        "08-17.30 eller 07.30-16",
        "bussen går 06.30 07.30 08.30",
        "01.05.2027 08.30",
        "stängt 01/05-03/05",
    ],
)
def test_text_without_contact_details_is_not_flagged(text: str) -> None:
    assert find_contact_details(text) is None
