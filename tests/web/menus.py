"""Uses the menu, a place's tabs and the buttons that open a list, at any width."""

import re

from playwright.sync_api import Locator, Page


def _starting_with(label: str) -> re.Pattern[str]:
    """A count may follow the label."""
    return re.compile(rf"^\s*{re.escape(label)}[\s\d]*$")


def open_place(page: Page, label: str) -> None:
    links = page.locator(".menu, .shortcuts").get_by_role("link", name=_starting_with(label))
    page.locator(".office").wait_for()
    if not links.count():
        page.locator(".shortcuts button").click()
    links.click()


def open_tab(page: Page, label: str) -> None:
    page.locator("main > .tabs").get_by_role("link", name=_starting_with(label)).click()


def choose_list(within: Page | Locator, label: str) -> None:
    menu = within.locator(".dropdown.lists")
    menu.get_by_role("button").click()
    menu.get_by_role("link", name=_starting_with(label)).click()


def choose_more(within: Page | Locator, label: str) -> None:
    """Choose under the screen's "More options", or under those of a row or a card."""
    menu = within.locator("main > .heading .more" if isinstance(within, Page) else ".more")
    menu.locator("> button").click()
    menu.locator("> div").locator("a, button").filter(has_text=label).click()
