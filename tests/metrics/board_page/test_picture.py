"""Tests that the README's goal board screenshot can be generated."""

from pathlib import Path

import pytest

from tests.browser import launched
from tests.conftest import System
from tests.metrics.picture import draw


@pytest.mark.long
def test_board_screenshot_can_be_taken(embedded: System, tmp_path: Path) -> None:
    picture = tmp_path / "board.png"
    address = f"{embedded.url('metrics')}/#token={embedded.token('metrics:read')}"
    with launched() as browser:
        draw(browser, address, picture)
        page = browser.new_page()
        page.goto(picture.as_uri())
        assert page.evaluate("document.images[0].naturalWidth") == 1100
