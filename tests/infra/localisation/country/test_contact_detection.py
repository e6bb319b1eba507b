"""Tests for detecting contact details in free text."""

import pytest

from infra.localisation.country.contact_detection import find_contact_details


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("ring 070-174 06 05 på kvällen", "a telephone number"),
        ("+46 70 174 06 05", "a telephone number"),
        ("0701740605", "a telephone number"),
        ("skriv till anna.berg@exempel.se", "an e-mail address"),
        ("anna@exempel.se", "an e-mail address"),
        ("19900101-0017", "a personal number"),
        ("900101-0017", "a personal number"),
        ("9001010017", "a personal number"),
        ("199001010017", "a personal number"),
        ("900161-0014", "a personal number"),
    ],
)
def test_each_kind_of_contact_detail_is_detected(text: str, found: str) -> None:
    assert find_contact_details(text) == found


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
    ],
)
def test_text_without_contact_details_is_not_flagged(text: str) -> None:
    assert find_contact_details(text) is None
