"""Uses the menu, a place's tabs and the buttons that open a list, at any width."""

import re

from playwright.sync_api import Locator, Page

from tests.web.conftest import wait_until_loaded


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
    """Open a screen of this place. A chair finds an empty optional tab under "More options"."""
    links = page.locator("main > .tabs a, main > .heading .more a")
    link = links.filter(has_text=_starting_with(label)).last
    link.wait_for(state="attached")
    if link.is_visible():
        link.click()
    else:
        choose_more(page, label)


def list_screens(page: Page) -> list[str]:
    """Return the path of each screen that the menu shows at desk width, counting every tab."""
    paths = "links => links.map((link) => link.pathname)"
    page.goto("/")
    page.locator(".office").wait_for()
    screens = []
    for place in page.locator(".side .menu a").evaluate_all(paths):
        page.goto(place)
        wait_until_loaded(page)
        page.wait_for_load_state("networkidle")
        screens += page.locator("main > .tabs a").evaluate_all(paths) or [place]
    return screens


def choose_list(within: Page | Locator, label: str) -> None:
    menu = within.locator(".dropdown.lists")
    menu.get_by_role("button").click()
    menu.get_by_role("link", name=_starting_with(label)).click()


def choose_more(within: Page | Locator, label: str) -> None:
    """Choose under the screen's "More options", or under those of a row or a card."""
    menu = within.locator("main > .heading .more" if isinstance(within, Page) else ".more")
    menu.locator("> button").click()
    menu.locator("> div").locator("a, button").filter(has_text=label).click()
