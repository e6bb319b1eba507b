"""Signs in with a mailed code or a passkey."""

from collections.abc import Iterator
from contextlib import contextmanager

from playwright.sync_api import Browser, Page, expect

from tests.conftest import System
from tests.web.conftest import DESK, add_authenticator, new_page
from tests.web.controls import click


@contextmanager
def new_device(browser: Browser, system: System) -> Iterator[Page]:
    """Open a person's own browser, which can keep passkeys."""
    with new_page(browser, system) as page:
        page.set_viewport_size(DESK)
        add_authenticator(page)
        yield page


def create_passkey(page: Page, link: str, role: str) -> None:
    page.goto(link)
    expect(page.get_by_role("main")).to_contain_text(role)
    click(page, "Skapa nyckel")
    expect(page.get_by_role("navigation", name="Meny")).to_be_visible()


def ask_for_code(page: Page, email: str) -> None:
    page.get_by_label("E-postadress").fill(email)
    page.get_by_role("button", name="Skicka kod").click()
    expect(page.get_by_label("Kod")).to_be_focused()


def enter_sign_in_code(page: Page, code: str) -> None:
    page.get_by_label("Kod").fill(code)
    with page.expect_response("**/code/verify"):
        page.get_by_label("Kod").press("Enter")
    expect(page.locator("main[aria-busy=true]")).to_have_count(0)
