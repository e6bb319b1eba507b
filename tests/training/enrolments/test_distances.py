"""Tests which municipalities count as near a branch."""

from services.training.enrolments.distances import municipalities_near

MALMO = "1280"
LUND = "1281"
STOCKHOLM = "0180"


def test_only_municipalities_within_the_limit_are_near() -> None:
    near = municipalities_near(MALMO)
    assert [near.get(code) for code in (MALMO, LUND, STOCKHOLM)] == [0, 16, None]


def test_unknown_municipality_has_no_neighbours() -> None:
    assert municipalities_near("9999") == {"9999": 0}
