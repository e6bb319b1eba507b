"""The machine's own Chromium, driven by Playwright: its own build would have to be downloaded."""

import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from playwright.sync_api import Browser, sync_playwright

HEADLESS_SHELL = "chromium-headless-shell"
"""The same engine without a user interface. A new page takes half the processor time."""

WHOLE_BROWSERS = ("chromium", "chromium-browser", "google-chrome", "google-chrome-stable")

OPTIONS = ["--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,PaintHolding"]
"""Without them, each new window loads 700 modules for the address bar, while a test measures."""


def installed(names: Sequence[str] = (HEADLESS_SHELL, *WHOLE_BROWSERS)) -> str | None:
    """The path of the browser. On Debian, `scripts/servers-install` installs one."""
    return next(filter(None, map(shutil.which, names)), None)


@contextmanager
def launched() -> Iterator[Browser]:
    """A browser without a window, for as long as the block runs."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=installed(), args=OPTIONS)
        yield browser
        browser.close()
