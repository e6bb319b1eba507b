"""Joining a canvass at `/start`, with its link or a code."""

from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, Request, expect

from tests.conftest import System
from tests.web.conftest import check_accessibility, new_page, sign_in

pytestmark = pytest.mark.extended

NewLink = Callable[..., dict[str, Any]]


@pytest.mark.parametrize(
    ("locale", "scheme", "titles"),
    [
        ("sv-SE", "light", ("Logga in", "Rapportera samtal")),
        ("en-GB", "dark", ("Sign in", "Report conversations")),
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
        page.goto("/start")
        expect(page.locator(".sign-in")).to_be_visible()
        expect(page).to_have_title(f"{titles[0]} – Samtal")
        check_accessibility(page)
        page.goto(f"/start?next=/goals#k={new_link()['token']}")
        expect(page.locator(".primary")).to_be_visible()
        expect(page.locator("footer a")).to_have_attribute("href", "/integritet")
        check_accessibility(page)
        page.locator(".primary").click()
        page.locator("form .primary").click()
        expect(page.locator(".last button")).to_be_visible()
        expect(page).to_have_title(f"{titles[1]} – Samtal")
        check_accessibility(page)


def test_mangled_link_works_or_says_what_to_do(page: Page, new_link: NewLink) -> None:
    token = new_link()["token"]
    for address in (f"/start%23k%3D{token}", f"/start#k={token}).", f"/#k={token}"):
        page.goto("about:blank")
        page.goto(address)
        expect(page.get_by_role("button", name="Börja")).to_be_visible()
    for cut in (token[:20], ""):
        page.goto("about:blank")
        page.goto(f"/start#k={cut}")
        expect(page.get_by_role("alert")).to_contain_text("Länken är ofullständig")


def test_canvass_and_person_are_signed_in_side_by_side(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    files: list[str] = []

    def note_file(request: Request) -> None:
        files.append(request.url)

    page.on("request", note_file)
    page.goto(f"/start#k={new_link()['token']}")
    page.get_by_role("button", name="Börja").click()
    page.wait_for_url("**/ute")
    page.remove_listener("request", note_file)
    assert not [name for name in files if "/person/" in name or "passkey" in name]
    page.goto("/")
    expect(page.get_by_role("link", name="Fortsätt knacka dörr i Malmö")).to_be_visible()
    sign_in(page, embedded, "registrar")
    page.goto("/start?next=%2Fgoals%3Funit%3Dskane")
    page.wait_for_url("/goals?unit=skane")
    page.get_by_role("button", name="Mer", exact=True).click()
    page.get_by_role("button", name="Logga ut").click()
    page.get_by_role("link", name="Fortsätt knacka dörr i Malmö").click()
    expect(page.locator("h1")).to_have_text("0 samtal i dag")


def test_returning_phone_is_told_of_a_switch_only_to_another_unit(
    page: Page, new_link: NewLink
) -> None:
    start = page.get_by_role("button", name="Börja")
    page.goto(f"/start#k={new_link()['token']}")
    start.click()
    page.wait_for_url("**/ute")

    page.goto(f"/start#k={new_link()['token']}")
    expect(start).to_be_visible()
    expect(page.get_by_text("Du är inloggad i")).to_have_count(0)

    page.goto("about:blank")
    page.goto(f"/start#k={new_link(unit='1281')['token']}")
    expect(page.get_by_text("Du är inloggad i Malmö")).to_contain_text("byter du till Lund")


def test_used_link_leads_on_and_code_opens_another_browser(
    browser: Browser, page: Page, embedded: System, new_link: NewLink
) -> None:
    address = f"/start#k={new_link()['token']}"
    page.goto(address)
    page.get_by_role("button", name="Börja").click()
    page.wait_for_url("**/ute")
    page.goto(address)
    page.wait_for_url("**/ute")
    page.get_by_role("button", name="Meny").click()
    check_accessibility(page)
    with page.expect_response("**/access/codes") as response:
        page.get_by_role("button", name="Byt telefon eller webbläsare").click()
    with new_page(browser, embedded) as other:
        other.goto(address)
        expect(other.get_by_role("alert")).to_contain_text("Länken är redan använd")
        other.get_by_role("link", name="Logga in på annat sätt").click()
        other.get_by_role("button", name="Jag knackar dörr och har en kod").click()
        code = other.get_by_label("Kod")
        code.fill("AAAA AAAA")
        code.press("Enter")
        expect(other.get_by_role("alert")).to_contain_text("Koden är fel")
        expect(code).to_have_value("AAAA AAAA")
        code.fill(response.value.json()["code"].lower())
        code.press("Enter")
        other.get_by_role("button", name="Meny").click()
        other.get_by_role("button", name="Logga ut").click()
        expect(other.get_by_label("E-postadress")).to_be_visible()
