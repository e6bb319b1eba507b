"""Browsers that lack newer features, imitated by taking the features away from Chromium."""

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from tests.access.client import Member
from tests.conftest import System
from tests.support.secret_mail import code_sent_to
from tests.web.conftest import new_page, sign_in, wait_until_loaded
from tests.web.page_scripts import SAFARI_15
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

pytestmark = pytest.mark.extended

BRANCH = "1280"
MESSAGE = """() => {
  const { display, content } = getComputedStyle(document.documentElement, "::before");
  return display === "none" ? "" : content;
}"""


def lack_css(page: Page, condition: str) -> None:
    """Make one of the theme's conditions fail, as it does in an older browser."""

    def rewrite(route: Route) -> None:
        response = route.fetch()
        route.fulfill(response=response, body=response.text().replace(condition, "unknown: 1"))

    page.route("**/theme.css", rewrite)


def test_member_signs_in_without_the_functions_that_safari_15_lacks(
    browser: Browser, embedded: System
) -> None:
    member = Member(embedded, BRANCH, name="Iris Sjuberg")
    with new_page(browser, embedded, reuse=False) as page:
        page.add_init_script(SAFARI_15)
        page.goto("/")
        ask_for_code(page, member.email)
        enter_sign_in_code(page, code_sent_to(embedded, member.email))
        expect(page.locator("h1")).to_have_text("Hej Iris")
        wait_until_loaded(page)
        assert page.evaluate(MESSAGE) == ""


def test_browser_that_is_too_old_gets_a_message(page: Page, embedded: System) -> None:
    lack_css(page, "height: 1dvh")
    page.goto("/start")
    expect(page.get_by_label("E-postadress")).to_be_visible()
    assert page.evaluate(MESSAGE) == ""

    sign_in(page, embedded, "member", BRANCH)
    page.goto("/me/calendar")
    expect(page.locator("h1")).to_have_text("Kalender")
    expect(page.locator("h1")).to_be_hidden()
    assert "Webbläsaren är för gammal" in page.evaluate(MESSAGE)
    assert "This browser is too old" in page.evaluate(MESSAGE)

    lack_css(page, "aspect-ratio: 1")
    page.goto("/start?again")
    assert "Webbläsaren är för gammal" in page.evaluate(MESSAGE)
