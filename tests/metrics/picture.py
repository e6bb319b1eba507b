"""Takes the README's goal board screenshot: `python -m tests.metrics.picture ADDRESS`.

ADDRESS is the URL of a running board including its token, as printed by `samtal demo`.
"""

import sys
from pathlib import Path

from playwright.sync_api import Browser, ViewportSize, expect

from tests.browser import launched
from tests.process import PROJECT

PICTURE = PROJECT / "docs" / "images" / "board.png"
SIZE = ViewportSize(width=1100, height=760)


def draw(browser: Browser, board: str, file: Path) -> None:
    """Save a screenshot of the goal board in English."""
    context = browser.new_context(viewport=SIZE, locale="en-GB", color_scheme="light")
    page = context.new_page()
    page.goto(board)
    expect(page.locator("#trend svg").first).to_be_visible(timeout=90_000)
    expect(page.locator("#map svg path").first).to_be_visible(timeout=90_000)
    # The sparklines next to the goals load last.
    page.wait_for_load_state("networkidle", timeout=90_000)
    page.screenshot(path=file, animations="disabled")
    context.close()


if __name__ == "__main__":
    with launched() as browser:
        draw(browser, sys.argv[1], PICTURE)
