"""The README's picture of the goal board can be drawn, and is at most one release old."""

import re
from importlib import metadata
from pathlib import Path

import pytest

from tests.browser import launched
from tests.conftest import System
from tests.metrics.picture import NOTE, PICTURE, draw
from tests.process import PROJECT

LARGEST = 120_000
"""Bytes: the README is read on phones too."""


def version_of(picture: Path) -> str:
    """The version of Samtal that a picture shows."""
    found = re.search(NOTE + rb"([0-9.]+)", picture.read_bytes())
    assert found is not None
    return found[1].decode()


@pytest.mark.long
def test_a_running_board_is_drawn_with_its_version(embedded: System, tmp_path: Path) -> None:
    picture = tmp_path / "board.png"
    address = f"{embedded.url('metrics')}/#token={embedded.token('metrics:read')}"
    with launched() as browser:
        draw(browser, address, picture)
        page = browser.new_page()
        page.goto(picture.as_uri())
        assert page.evaluate("document.images[0].naturalWidth") == 1100
    assert version_of(picture) == metadata.version("samtal")


def test_the_picture_in_the_readme_is_small_and_at_most_one_release_old() -> None:
    changes = (PROJECT / "CHANGELOG.md").read_text(encoding="utf-8")
    releases = re.findall(r"^## ([0-9.]+)", changes, re.MULTILINE)
    assert version_of(PICTURE) in releases[:2], "make picture"
    assert PICTURE.stat().st_size <= LARGEST
