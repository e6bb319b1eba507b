"""Takes the README's goal board screenshot: `python -m tests.metrics.picture ADDRESS`.

ADDRESS is the URL of a running board including its token, as printed by `samtal demo`.
"""

import sys
from pathlib import Path

from playwright.sync_api import Browser, ViewportSize, expect

from tests.browser import launched
from tests.process import PROJECT

PICTURE = PROJECT / "docs" / "images" / "board.png"
SIZE = ViewportSize(width=1280, height=800)


def draw(browser: Browser, board: str, file: Path) -> None:
    """Save a screenshot of the goal board in English."""
    context = browser.new_context(viewport=SIZE, locale="en-GB", color_scheme="light")
    page = context.new_page()
    page.goto(board)
    expect(page.locator(".goal-card")).to_have_count(3, timeout=90_000)
    page.evaluate("document.fonts.ready.then(() => null)")
    page.screenshot(path=file, animations="disabled")
    context.close()


if __name__ == "__main__":
    with launched() as browser:
        draw(browser, sys.argv[1], PICTURE)
