"""Finds and uses the buttons, links, dialogs and tables that all screens have."""

import re
from collections.abc import Iterator
from contextlib import contextmanager

from playwright.sync_api import Dialog, Locator, Page, expect


def field(page: Page, label: str) -> Locator:
    return page.get_by_role("dialog").get_by_label(label, exact=True)


def save(page: Page, notice: str, button: str = "Spara") -> None:
    page.get_by_role("dialog").get_by_role("button", name=button).click()
    expect(page.locator(".toast")).to_contain_text(notice)


def row_with(page: Page, name: str) -> Locator:
    return page.get_by_role("row").filter(has_text=name)


def press_last(page: Page, name: str) -> None:
    """Click the last button with exactly this name, such as a dialog's."""
    page.get_by_role("button", name=name, exact=True).last.click()


def click(within: Page | Locator, name: str) -> None:
    """Click the button whose name contains `name`."""
    within.get_by_role("button", name=name).click()


def row_of(page: Page, table: str, text: str) -> Locator:
    return page.get_by_role("table", name=table).get_by_role("row").filter(has_text=text)


def follow(page: Page, name: str) -> None:
    page.get_by_role("link", name=name, exact=True).click()


def press_action(place: Page | Locator, name: str) -> None:
    """Click the last button with this name, which a colon or a comma and details may follow."""
    place.get_by_role("button", name=re.compile(f"^{re.escape(name)}(:|,|$)")).last.click()


def expect_toast(page: Page, text: str) -> None:
    expect(page.locator(".toast")).to_contain_text(text)


def press(within: Page | Locator, name: str) -> None:
    """Click the button that has exactly this name."""
    within.get_by_role("button", name=name, exact=True).click()


def submit(page: Page, name: str, notice: str) -> None:
    press(page.get_by_role("dialog"), name)
    expect(page.locator(".toast")).to_contain_text(notice)


def submit_form(page: Page) -> None:
    page.get_by_role("dialog").locator("form > .buttons button").first.click()
    expect(page.get_by_role("dialog")).to_have_count(0)


@contextmanager
def asked_about_input(page: Page, *, discard: bool) -> Iterator[None]:
    """Expect the block to cause the browser's question about unsaved input, and answer it.

    Outside such a block, Playwright agrees to leave a page, but refuses to close a dialog.
    """

    def answer(question: Dialog) -> None:
        if discard:
            question.accept()
        else:
            question.dismiss()

    page.on("dialog", answer)
    try:
        with page.expect_event("dialog"):
            yield
    finally:
        page.remove_listener("dialog", answer)
