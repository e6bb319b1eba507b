"""Tests that the README's goal board screenshot can be generated and is up to date."""

import re
from importlib import metadata
from pathlib import Path

import pytest

from tests.browser import launched
from tests.conftest import System
from tests.metrics.picture import NOTE, PICTURE, draw
from tests.process import PROJECT

LARGEST = 120_000
"""The maximum screenshot size in bytes, kept small for readers on phones."""


def version_of(picture: Path) -> str:
    """Return the Samtal version recorded in the screenshot file."""
    match = re.search(NOTE + rb"([0-9.]+)", picture.read_bytes())
    assert match is not None
    return match[1].decode()


@pytest.mark.long
def test_board_screenshot_records_current_version(embedded: System, tmp_path: Path) -> None:
    picture = tmp_path / "board.png"
    address = f"{embedded.url('metrics')}/#token={embedded.token('metrics:read')}"
    with launched() as browser:
        draw(browser, address, picture)
        page = browser.new_page()
        page.goto(picture.as_uri())
        assert page.evaluate("document.images[0].naturalWidth") == 1100
    assert version_of(picture) == metadata.version("samtal")


def test_readme_screenshot_is_small_and_recent() -> None:
    changes = (PROJECT / "CHANGELOG.md").read_text(encoding="utf-8")
    releases = re.findall(r"^## ([0-9.]+)", changes, re.MULTILINE)
    assert version_of(PICTURE) in releases[:2], "make picture"
    assert PICTURE.stat().st_size <= LARGEST
