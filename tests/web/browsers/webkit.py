"""Drives WPE, a build of WebKit that needs no display, through the WebDriver protocol.

Debian 12 has WPE 2.38, which is the engine of Safari 16.0. Playwright cannot drive it, and its own
build of WebKit is too new to have the faults of older iPhones.
"""

import socket
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from tests.servers import Process, free_ports
from tests.servers.process import LOCALHOST, clean_env, tail
from tests.support.process import TIMEOUT_SECONDS, eventually, session
from tests.support.programs import find_wpe_browser

PRESS = """const [text] = arguments;
const scope = document.querySelector("dialog[open]") ?? document;
const control = [...scope.querySelectorAll("button:enabled, a, label")].find(
  (element) => element.getClientRects().length && element.innerText.trim().startsWith(text),
);
control?.click();
return Boolean(control);"""

FILL = """const [text, value] = arguments;
const field = [...document.querySelectorAll("label")].find(
  (label) => label.getClientRects().length && label.innerText.trim().startsWith(text),
)?.control;
if (!field) return false;
field.value = value;
field.dispatchEvent(new Event("input", { bubbles: true }));
return true;"""

HAS_LOADED = """const [text] = arguments;
const isWaiting = document.querySelector(".loading, [aria-busy=true]");
return document.readyState === "complete" && !isWaiting && document.body.innerText.includes(text);
"""


class WebDriverError(Exception):
    """The browser could not carry out a command. The message is its answer."""


class WebKit:
    """A browser's window. Its methods wait for what they need, for up to `TIMEOUT_SECONDS`.

    It presses and types by script, because a line that appears above a button would move the
    button away from a pointer.
    """

    def __init__(self, driver_url: str) -> None:
        self._url = f"{driver_url}/session"
        options = {"binary": str(find_wpe_browser()), "args": ["--automation", "--headless"]}
        timeouts = {"script": TIMEOUT_SECONDS * 1000}
        capabilities = {"wpe:browserOptions": options, "timeouts": timeouts}
        opened = self._send("", capabilities={"alwaysMatch": capabilities})
        self._url += f"/{opened['sessionId']}"

    def open(self, url: str) -> None:
        self._send("/url", url=url)

    def run(self, script: str, *arguments: str) -> Any:
        """Run the body of a JavaScript function in the page, and return its result."""
        return self._send("/execute/sync", script=script, args=arguments)

    def press(self, text: str) -> None:
        """Click the first button, link or label that begins with the text."""
        self.wait_for(PRESS, text)

    def fill(self, label: str, value: str) -> None:
        """Set the value of the first field whose label begins with `label`."""
        self.wait_for(FILL, label, value)

    def wait_for_text(self, text: str) -> None:
        """Wait until the page shows the text, and no part of it is waiting for data."""
        self.wait_for(HAS_LOADED, text)

    def wait_for(self, script: str, *arguments: str) -> None:
        """Run a script until it returns true. Raises AssertionError with what the page shows."""

        def is_true() -> bool:
            try:
                return bool(self.run(script, *arguments))
            except WebDriverError:
                # A script fails if the browser is moving to another page at that moment.
                return False

        try:
            eventually(is_true, " ".join(arguments) or script)
        except AssertionError as error:
            error.add_note(self.run("return document.body.innerText"))
            raise

    def _send(self, path: str, **body: object) -> Any:
        with session() as http:
            response = http.post(self._url + path, json=body, timeout=TIMEOUT_SECONDS)
        if not response.ok:
            raise WebDriverError(response.text)
        return response.json()["value"]


@contextmanager
def open_webkit(folder: Path) -> Iterator[WebKit]:
    """Run a new browser for the duration of the block, with its files and its log in `folder`."""
    [port] = free_ports(1)

    def is_listening() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((LOCALHOST, port)) == 0

    # Newer versions start a sandbox, which a container does not allow. They open only our pages.
    env = clean_env(HOME=folder, WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS=1)
    driver = Process("webkit", ["WPEWebDriver", f"--port={port}"], folder, is_listening, env=env)
    driver.start()
    try:
        yield WebKit(f"http://{LOCALHOST}:{port}")
    finally:
        # If the browser cannot start, the driver only stops answering, and the log has the reason.
        print(tail(driver.log), file=sys.stderr)
        driver.kill()
