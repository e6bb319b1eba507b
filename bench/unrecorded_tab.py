"""Opens Chromium tabs whose requests are not recorded, as in a user's browser.

Playwright records every request of its pages, and that cannot be turned off. The recording competes
with the page for the processor, so these tabs are controlled with the DevTools protocol directly.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from typing import Any

from playwright.sync_api import Browser, BrowserContext

from tests.fixed_clock.sitecustomize import offset_seconds
from tests.support.browser import SHIFT_DATE
from tests.support.process import eventually


class Profile:
    """A browser profile with its own cache, and with the cookies of a Playwright context."""

    def __init__(self, chromium: Browser, signed_in: BrowserContext) -> None:
        self._browser = chromium.new_browser_cdp_session()
        self._context = self._browser.send("Target.createBrowserContext")
        self._browser.send("Storage.setCookies", {**self._context, "cookies": signed_in.cookies()})
        self._browser.on("Target.receivedMessageFromTarget", self._receive)
        self._tab: dict[str, str] = {}
        self._ids = count()
        self._replies: dict[int, dict[str, Any]] = {}

    @contextmanager
    def new_tab(self) -> Iterator[None]:
        """Open a blank tab in Swedish, at Playwright's default size and on the services' clock."""
        options = {"url": "about:blank", "width": 1280, "height": 720}
        target = self._browser.send("Target.createTarget", self._context | options)
        try:
            self._tab = self._browser.send("Target.attachToTarget", target)
            self.send("Page.enable")
            self.add_script(f"({SHIFT_DATE})({offset_seconds() * 1000})")
            self.send("Emulation.setUserAgentOverride", userAgent="bench", acceptLanguage="sv-SE")
            yield
        finally:
            self._browser.send("Target.closeTarget", target)

    def add_script(self, source: str) -> None:
        """Run a script at the start of every page that the open tab loads."""
        self.send("Page.addScriptToEvaluateOnNewDocument", source=source)

    def evaluate(self, expression: str) -> Any:
        """Return the value of a JavaScript expression in the open tab. A promise is awaited."""
        options = {"expression": expression, "awaitPromise": True, "returnByValue": True}
        return self.send("Runtime.evaluate", **options)["result"]["value"]

    def send(self, method: str, **params: object) -> Any:
        """Send a command to the open tab and return its result, or raise AssertionError."""
        number = next(self._ids)
        message = json.dumps({"id": number, "method": method, "params": params})
        self._browser.send("Target.sendMessageToTarget", {**self._tab, "message": message})
        eventually(lambda: self._has_reply(number), f"the tab answers {method}")
        reply = self._replies.pop(number)
        if "error" in reply or "exceptionDetails" in reply["result"]:
            raise AssertionError(f"{method}: {reply}")
        return reply["result"]

    def _has_reply(self, number: int) -> bool:
        # Playwright delivers events only during a call.
        self._browser.send("Browser.getVersion")
        return number in self._replies

    def _receive(self, event: dict[str, str]) -> None:
        message = json.loads(event["message"])
        if "id" in message:
            self._replies[message["id"]] = message
