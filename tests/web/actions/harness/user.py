"""Uses a page as a person would, over a network that fails as planned. See `network.js`."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from playwright.sync_api import ElementHandle, Error, Locator, Page

from tests.web.actions.harness.listing import all_routes

TIMEOUT_MS = 10_000
LOST_REQUEST = "lost request"
LOST_RESPONSE = "lost response"
RETRY = "Försök igen"
UNDO = "Ångra"
MAX_PAGE_LOADS = 6

Step = Callable[[], object]
Control = str | Locator | Step
"""What starts an action: a button's name, any element to click, or a step such as a choice."""

IS_SWITCH = "element => element.matches('input') || Boolean(element.control)"
TAP_IN_TOAST = """name => [...document.querySelectorAll(".toast button")]
    .findLast((button) => button.innerText.trim() == name).click()"""
LABEL = "element => element.isConnected && (element.ariaLabel ?? element.textContent)"


@dataclass(frozen=True)
class View:
    """What the page shows when it is at rest, and the writes that it has made since the plan."""

    writes: list[dict[str, Any]]
    path: str
    dialogs: list[str]
    messages: list[str]
    buttons: list[str]

    @property
    def words(self) -> str:
        return f"{self.messages} at {self.path}, with the dialogs {self.dialogs}"

    def __str__(self) -> str:
        lines = [f"The page says {self.words}. It sent:"]
        for write in self.writes:
            outcome = [write.get("status"), write["fate"], write.get("refusal")]
            lines.append(
                f"  {write['request']} {write['body'][:300]} -> {[*filter(None, outcome)]}"
            )
        return "\n".join(lines)


def describe(page: Page) -> str:
    """Return the controls and texts of the topmost dialog, or else of the screen."""
    return page.locator("main, dialog[open]").last.aria_snapshot()[:4000]


class User:
    def __init__(self, page: Page) -> None:
        self.page = page
        self.is_at_switch = False
        self._write_count = 0
        self._pressed: tuple[ElementHandle, str] | None = None
        self._control: Control = ""

    def plan(self, routes: Sequence[str], fates: Mapping[str, Sequence[str]] | None = None) -> None:
        """Watch the writes from now on, and give each route's next requests these fates.

        `routes` are those of the action. Those of all others are watched too, in case the list of
        actions has missed one.
        """
        routes = [*routes, *all_routes()]
        self.page.evaluate(
            "([routes, fates]) => network.plan(routes, fates)", [routes, fates or {}]
        )
        self._write_count = 0

    def rest(self, *, new_writes: int = 0) -> View:
        arguments = [self._write_count + new_writes, TIMEOUT_MS]
        for loads_left in reversed(range(MAX_PAGE_LOADS)):
            try:
                shown = self.page.evaluate("values => network.rest(...values)", arguments)
                break
            except Error as error:
                if "navigat" not in error.message or not loads_left:
                    raise
        unrest = shown.pop("unrest")
        view = View(**shown)
        assert not unrest, f"The page does not come to rest: {unrest}.\n{view}"
        self._write_count = len(view.writes)
        return view

    def press(self, control: Control, *, new_writes: int = 1) -> View:
        self._control = control
        if callable(control):
            self._pressed = None
            control()
        else:
            self._find(control).click()
        return self.rest(new_writes=new_writes)

    def double_tap(self, control: Control) -> View:
        self._control = control
        if callable(control):
            self._pressed = None
            control()
        else:
            element = self._find(control)
            element.evaluate(
                "(...values) => void network.tapRepeatedly(...values)", self.is_at_switch
            )
        return self.rest(new_writes=1)

    def try_again(self, view: View, *, prefers_toast: bool) -> View:
        """Use the toast's button or the same control again, whichever the page still offers."""
        has_toast_button = RETRY in view.buttons
        if has_toast_button and (prefers_toast or self.is_at_switch or not self._is_still_there()):
            self.page.evaluate(TAP_IN_TOAST, RETRY)
        elif callable(self._control):
            self._control()
        elif self._pressed and self._is_still_there():
            self._pressed[0].evaluate("element => element.click()")
        else:
            self._find(self._control).click()
        return self.rest(new_writes=1)

    def close_dialogs(self) -> None:
        while count := len(self.rest().dialogs):
            dialogs = self.page.locator("dialog[open]")
            dialogs.last.locator("> .heading button").click()
            dialogs.nth(count - 1).wait_for(state="detached")

    def read_screen(self) -> str:
        """Return the screen's text, without the dialogs and the toast."""
        return self.page.locator("main").inner_text()

    def in_toast(self, name: str) -> Locator:
        return self.page.locator(".toast").get_by_role("button", name=name, exact=True)

    def _find(self, control: str | Locator) -> ElementHandle:
        if isinstance(control, str):
            name = re.compile(f"^{re.escape(control)}(:|,|$)")
            control = self.page.get_by_role("button", name=name).last
        element = control.element_handle()
        self.is_at_switch, label = element.evaluate(f"it => [({IS_SWITCH})(it), ({LABEL})(it)]")
        self._pressed = (element, label)
        return element

    def _is_still_there(self) -> bool:
        if not self._pressed:
            return False
        element, label = self._pressed
        try:
            return element.evaluate(LABEL) == label and element.is_visible()
        except Error:
            return False  # The action has led to another page.
