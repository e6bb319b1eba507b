"""How often a page waits for the network. The tests count requests, and measure no time."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from tests.access.client import Member, code_sent_to, ok
from tests.conftest import System
from tests.web.conftest import DESK, new_page, sign_in, wait_until_loaded
from tests.web.round_trips import list_slow_taps
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

pytestmark = pytest.mark.extended

DOWNLOADED_FILES = """performance.getEntriesByType("resource")
  .filter((entry) => entry.name.includes("/web/") && entry.transferSize)
  .map((entry) => entry.name)"""


@pytest.fixture
def page(browser: Browser, embedded: System) -> Iterator[Page]:
    with new_page(browser, embedded, viewport=DESK) as page:
        yield page


@pytest.mark.parametrize("role", ["member", "chair"])
def test_each_tap_in_the_menu_takes_at_most_three_round_trips(
    page: Page, embedded: System, role: str
) -> None:
    sign_in(page, embedded, role)
    assert list_slow_taps(page) == {}


def test_tap_draws_nothing_for_a_session_that_has_ended(page: Page, embedded: System) -> None:
    member = sign_in(page, embedded, "member")
    page.goto("/me")
    wait_until_loaded(page)
    renewals: list[Route] = []
    page.route("**/me/token", lambda route: renewals.append(route), times=1)  # noqa: PLW0108
    ok(member.post("/access/sign-out"))

    with page.expect_request_finished(lambda request: "/me/preferences" in request.url):
        page.locator(".menu [href='/me/details']").click()
    expect(page.locator("body")).to_have_text("")
    assert page.evaluate("sessionStorage.getItem('handover')") is None
    renewals[0].continue_()
    page.wait_for_url("/start?next=%2Fme%2Fdetails")


def test_home_downloads_no_file_after_signing_in(page: Page, embedded: System) -> None:
    member = Member(embedded)
    with page.expect_request("**/screens/me/page.js"):
        page.goto("/start")
    ask_for_code(page, member.email)
    code = code_sent_to(embedded, member.email)
    page.wait_for_load_state("networkidle")

    with page.expect_request(lambda request: request.is_navigation_request()) as navigation:
        enter_sign_in_code(page, code)
    assert navigation.value.url.endswith("/me")
    page.locator(".home").wait_for()
    wait_until_loaded(page)
    assert page.evaluate(DOWNLOADED_FILES) == []


def test_own_details_load_texts_only_in_the_readers_language(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "member")
    page.goto("/me/details")
    wait_until_loaded(page)
    urls = page.evaluate("performance.getEntriesByType('resource').map((entry) => entry.name)")
    assert any(url.endswith("/export/sv.js") for url in urls)
    # The access log has purposes that the services store in English, and the page translates them.
    assert [url.split("/")[-2] for url in urls if url.endswith("/en.js")] == ["stored"]
