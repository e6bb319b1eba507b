"""Four phones report doors while they are offline half of the time."""

from playwright.sync_api import Browser

from tests.access.evening import play
from tests.conftest import System

UNIT = "1292"
"""Ängelholm, a branch that no other test reports from."""


def test_every_tap_of_an_evening_counts_once(browser: Browser, embedded: System) -> None:
    evening = play(browser, embedded, UNIT, phones=4)
    assert evening.conversations > 0
    assert evening.counted_conversations == evening.conversations
    assert evening.counted_doors == evening.doors
