"""Signing in at `/start` with a link or a code, and where it leads."""

from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.conftest import System
from tests.web.conftest import check, new_page

NewLink = Callable[..., dict[str, Any]]


@pytest.mark.parametrize(
    ("locale", "scheme", "titles"),
    [
        ("sv-SE", "light", ("Logga in", "Rapportera samtal")),
        pytest.param("en-GB", "dark", ("Sign in", "Report conversations"), marks=pytest.mark.long),
    ],
)
def test_way_from_link_to_report_is_accessible(
    browser: Browser,
    embedded: System,
    new_link: NewLink,
    locale: str,
    scheme: str,
    titles: tuple[str, str],
) -> None:
    with new_page(browser, embedded, locale=locale, color_scheme=scheme) as page:
        trials = {"items": [{"role": "leader", "unit": "SE", "unit_name": "Partiet"}]}
        page.route("**/access/trials", lambda route: route.fulfill(json=trials))
        page.goto("/start")
        expect(page.locator(".roles button")).to_be_visible()
        expect(page).to_have_title(f"{titles[0]} – Samtal")
        check(page)
        page.goto(f"/start?next=/goals#k={new_link()['key']}")
        expect(page.locator(".primary")).to_be_visible()
        check(page)
        page.locator(".primary").click()
        page.locator("form .primary").click()
        expect(page.locator(".last button")).to_be_visible()
        expect(page).to_have_title(f"{titles[1]} – Samtal")
        check(page)


def test_mangled_link_works_or_says_what_to_do(page: Page, new_link: NewLink) -> None:
    key = new_link()["key"]
    for address in (f"/start%23k%3D{key}", f"/start#k={key}).", f"/#k={key}"):
        page.goto("about:blank")
        page.goto(address)
        expect(page.get_by_role("button", name="Börja")).to_be_visible()
    for cut in (key[:20], ""):
        page.goto("about:blank")
        page.goto(f"/start#k={cut}")
        expect(page.get_by_role("alert")).to_contain_text("Länken är ofullständig")


def test_officer_goes_on_only_to_pages_of_this_site(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    home = embedded.url("access")
    # The pages that it leads to have their own tests.
    page.route(
        lambda url: "/start" not in url and "/web/" not in url and "/access/" not in url,
        lambda route: route.fulfill(content_type="text/html", body=""),
    )
    page.goto(f"/start?next=%2Fgoals%3Funit%3Dskane#k={new_link(role='leader')['key']}")
    page.get_by_role("button", name="Börja").click()
    page.wait_for_url(f"{home}/goals?unit=skane")
    for elsewhere in ("//evil.example", "/%5Cevil.example", "@evil.example", "javascript:1"):
        page.goto(f"/start?next={elsewhere}", wait_until="commit")
        page.wait_for_url(f"{home}/")


@pytest.mark.long
def test_used_link_leads_on_and_code_opens_another_browser(
    browser: Browser, page: Page, embedded: System, new_link: NewLink
) -> None:
    address = f"/start#k={new_link()['key']}"
    page.goto(address)
    page.get_by_role("button", name="Börja").click()
    page.wait_for_url("**/ute")
    page.goto(address)
    page.wait_for_url("**/ute")
    page.get_by_role("button", name="Meny").click()
    check(page)
    with page.expect_response("**/access/codes") as response:
        page.get_by_role("button", name="Byt telefon eller webbläsare").click()
    with new_page(browser, embedded) as other:
        other.goto(address)
        expect(other.get_by_role("alert")).to_contain_text("Länken är redan använd")
        other.get_by_role("link", name="Logga in på annat sätt").click()
        code = other.get_by_label("Jag har en kod")
        code.fill("AAAA AAAA")
        code.press("Enter")
        expect(other.get_by_role("alert")).to_contain_text("Koden är fel")
        expect(code).to_have_value("AAAA AAAA")
        code.fill(response.value.json()["code"].lower())
        code.press("Enter")
        other.get_by_role("button", name="Meny").click()
        other.get_by_role("button", name="Logga ut").click()
        expect(code).to_be_visible()
