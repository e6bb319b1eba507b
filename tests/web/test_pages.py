"""What people see at the start page, at `/ute` and on the way to the board, in both languages."""

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from tests.conftest import System
from tests.process import eventually
from tests.web.conftest import check

NewLink = Callable[..., dict[str, Any]]

HAS_ASKED = """async () => {
  const { readState } = await import("/web/doors/queue.js");
  return (await readState("today")).hasAsked;
}"""


@pytest.mark.parametrize(
    ("language", "scheme"),
    [("sv-SE", "light"), pytest.param("en-GB", "dark", marks=pytest.mark.long)],
)
def test_every_state_hinders_nobody(
    browser: Browser, embedded: System, new_link: NewLink, language: str, scheme: str
) -> None:
    context = browser.new_context(
        locale=language,
        color_scheme=scheme,  # type: ignore[arg-type]
        viewport={"width": 320, "height": 568},
    )
    page = context.new_page()
    page.goto(embedded.url("access"))
    expect(page.locator("h1")).to_be_visible()
    check(page)
    page.goto(f"{embedded.url('access')}/?#k={new_link()['key']}")
    expect(page.locator(".primary")).to_be_visible()
    check(page)
    page.locator(".primary").click()
    expect(page.locator("form .primary")).to_be_visible()
    page.locator("form .primary").click()
    expect(page.locator(".last button")).to_be_visible()
    check(page)
    context.close()


@pytest.mark.long
def test_a_report_from_before_the_first_area_can_be_undone(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    waiting: list[Route] = []
    page.route("**/areas/hand-out", waiting.append)
    page.goto(f"{embedded.url('access')}/#k={new_link()['key']}")
    with page.expect_request("**/areas/hand-out"):
        page.get_by_role("button", name="Börja").click()
    page.locator("form .primary").click()
    expect(page.locator("h1")).to_have_text("1 samtal i dag")
    with page.expect_response("**/areas/hand-out"):
        waiting[0].continue_()
    eventually(lambda: page.evaluate(HAS_ASKED), "the page knows whether there is an area")
    page.get_by_role("button", name="Ångra").click()
    expect(page.locator("h1")).to_have_text("0 samtal i dag")


def test_a_phone_without_session_or_coverage_says_so(page: Page, embedded: System) -> None:
    page.route("**/access/token", lambda route: route.abort())
    page.goto(f"{embedded.url('access')}/ute")
    expect(page.get_by_role("alert")).to_have_text("Sidan får ingen kontakt med servern.")
    check(page)
    page.unroute("**/access/token")
    page.get_by_role("button", name="Försök igen").click()
    expect(page.get_by_label("Jag har en kod")).to_be_visible()


def test_the_board_opens_with_the_session_at_its_unit(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    page.goto(f"{embedded.url('access')}/#k={new_link(role='leader')['key']}")
    page.get_by_role("button", name="Börja").click()
    page.get_by_role("link", name="Målen").click()
    expect(page.locator("h1#unit")).to_have_text("Malmö")
    page.evaluate("sessionStorage.token = 'expired'")
    page.goto(f"{embedded.url('access')}/metrics/?unit=skane")
    expect(page.locator("h1#unit")).to_have_text("Skåne")


@pytest.mark.long
def test_a_used_link_says_so_and_leads_its_own_device_on(
    browser: Browser, page: Page, embedded: System, new_link: NewLink
) -> None:
    address = f"{embedded.url('access')}/#k={new_link()['key']}"
    page.goto(address)
    page.get_by_role("button", name="Börja").click()
    page.wait_for_url("**/ute")
    page.goto(address)
    page.wait_for_url("**/ute")
    other = browser.new_context(locale="sv-SE").new_page()
    other.goto(address)
    expect(other.get_by_text("Länken är redan använd")).to_be_visible()
    other.context.close()


def test_after_the_end_the_page_says_so(page: Page, embedded: System, new_link: NewLink) -> None:
    page.goto(f"{embedded.url('access')}/#k={new_link()['key']}")
    # Then the page knows the server's time, by the clock of before.
    with page.expect_response("**/areas/hand-out"):
        page.get_by_role("button", name="Börja").click()
    page.clock.install(time=datetime.now(UTC) + timedelta(days=1))
    page.route("**/access/token", lambda route: route.abort())
    page.goto(f"{embedded.url('access')}/ute")
    expect(page.get_by_text("Din tid är slut. Det du har sparat")).to_be_visible()
    expect(page.locator("form")).to_have_count(0)
