"""Drives the installed Chromium with Playwright, to avoid downloading another browser."""

import shutil
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from playwright.sync_api import Browser, BrowserContext, Page, sync_playwright

from tests.fixed_clock.sitecustomize import offset_seconds
from tests.support.programs import HEADLESS_SHELL, WHOLE_BROWSERS

OPTIONS = ["--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,PaintHolding"]
"""Chromium flags that stop each new window from loading 700 address bar modules.

Loading them would distort timing measurements.
"""

SHIFT_DATE = """offset => {
  if (globalThis.MachineDate) return;
  globalThis.MachineDate = Date;
  globalThis.Date = class extends MachineDate {
    static now() { return MachineDate.now() + offset; }
    constructor(...parts) { super(...(parts.length ? parts : [MachineDate.now() + offset])); }
  };
}"""
"""JavaScript that shifts the browser's `Date` by an offset.

Playwright's fake clock is not used, because it also replaces timers. libfaketime is not used,
because it makes Chromium hang.
"""


def _on_fixed_clock(new_page: Callable[..., Page]) -> Callable[..., Page]:
    def new_shifted_page(*args: Any, **kwargs: Any) -> Page:
        page = new_page(*args, **kwargs)
        page.context.add_init_script(f"({SHIFT_DATE})({offset_seconds() * 1000})")
        return page

    return new_shifted_page


# Patch Playwright, so that every page uses the same shifted clock as the services.
for owner in (Browser, BrowserContext):
    owner.new_page = _on_fixed_clock(owner.new_page)  # type: ignore[method-assign]


def browser_path(names: Sequence[str] = (HEADLESS_SHELL, *WHOLE_BROWSERS)) -> str | None:
    """Return the browser's path, or None. On Debian, `scripts/servers-install` installs one."""
    return next(filter(None, map(shutil.which, names)), None)


@contextmanager
def headless_browser() -> Iterator[Browser]:
    """Run a headless browser for the duration of the block."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=browser_path(), args=OPTIONS)
        yield browser
        browser.close()
