"""Drives the installed Chromium with Playwright, to avoid downloading another browser."""

import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from playwright.sync_api import Browser, sync_playwright

HEADLESS_SHELL = "chromium-headless-shell"
"""Chromium without a user interface. It opens a page in half the CPU time."""

WHOLE_BROWSERS = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")

OPTIONS = ["--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,PaintHolding"]
"""These flags stop each new window from loading 700 address bar modules.

That loading would distort timing measurements.
"""


def installed(names: Sequence[str] = (HEADLESS_SHELL, *WHOLE_BROWSERS)) -> str | None:
    """Return the browser's path, or None. On Debian, `scripts/servers-install` installs one."""
    return next(filter(None, map(shutil.which, names)), None)


@contextmanager
def launched() -> Iterator[Browser]:
    """Run a headless browser for the duration of the block."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=installed(), args=OPTIONS)
        yield browser
        browser.close()
