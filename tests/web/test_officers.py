"""The pages for officers and curious people, used as they use them, and checked for everybody."""

from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.conftest import System
from tests.process import eventually
from tests.web.conftest import check

NewLink = Callable[..., dict[str, Any]]
UNIT = "1290"
"""Kristianstad, a branch that no other test uses."""

PAGES = {
    "/plan": (UNIT, "Kommande möten"),
    "/omraden": (UNIT, "Starta kvällen"),
    "/behorighet": (UNIT, "Borttappad telefon?"),
    "/distrikt": ("skane", "Vilka behöver stöd?"),
}
"""Each page with the unit of a leader who has it, and its title."""


def sign_in(page: Page, system: System, link: dict[str, Any]) -> None:
    page.goto(f"{system.url('access')}/#k={link['key']}")
    with page.expect_response("**/access/sessions"):
        page.locator(".primary").click()
    expect(page.locator("nav.pages, form .primary").first).to_be_visible()


@pytest.mark.parametrize(("language", "scheme"), [("sv-SE", "light"), ("en-GB", "dark")])
@pytest.mark.long
def test_every_page_hinders_nobody(
    browser: Browser, embedded: System, new_link: NewLink, language: str, scheme: str
) -> None:
    context = browser.new_context(
        locale=language,
        color_scheme=scheme,  # type: ignore[arg-type]
        viewport={"width": 320, "height": 568},
    )
    page = context.new_page()
    errors: list[str] = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    address, signed_in = embedded.url("access"), None
    for path, (unit, title) in PAGES.items():
        if unit != signed_in:
            sign_in(page, embedded, new_link(role="leader", unit=unit))
            signed_in = unit
        page.goto(f"{address}{path}")
        expect(page.locator("h1")).to_be_visible()
        if language == "sv-SE":
            expect(page.locator("h1")).to_have_text(title)
        check(page)
    for path in ("/mot-oss", f"/mot-oss/{UNIT}", "/svara#p=token"):
        page.goto(f"{address}{path}")
        expect(page.locator("h1")).to_be_visible()
        check(page)
    context.close()
    assert errors == []


@pytest.mark.long
def test_an_evening_gives_each_phone_an_area(
    browser: Browser, page: Page, embedded: System, new_link: NewLink
) -> None:
    sign_in(page, embedded, new_link(role="leader", unit=UNIT))
    page.goto(f"{embedded.url('access')}/omraden")
    page.get_by_label("Namn").fill("Norra torget")
    page.get_by_label("Adress eller trappuppgång").fill("Storgatan, port A")
    page.get_by_label("Våningar").fill("3")
    page.get_by_label("Dörrar per våning").fill("4")
    page.get_by_role("button", name="Spara området").click()
    expect(page.get_by_text("12 dörrar")).to_be_visible()
    # Without a server for maps, there is none.
    expect(page.get_by_role("button", name="Rita på karta")).to_have_count(0)
    page.get_by_role("button", name="Ändra Norra torget").click()
    page.get_by_label("Våningar").fill("2")
    page.get_by_role("button", name="Spara området").click()
    expect(page.get_by_text("8 dörrar")).to_be_visible()
    page.get_by_role("button", name="Starta kvällen").click()
    address = page.get_by_label("Kopiera länken").first.input_value()
    dark = "[...document.querySelector('canvas').getContext('2d').getImageData(0, 0, 33, 33).data]"
    eventually(lambda: page.evaluate(f"{dark}.some((value) => value === 0)"), "the code is drawn")

    phone = browser.new_context(locale="sv-SE").new_page()
    phone.goto(address)
    phone.get_by_role("button", name="Börja").click()
    expect(phone.get_by_text("0 av 8 dörrar")).to_be_visible()
    phone.context.close()
    page.reload()
    expect(page.get_by_text("Telefon 1 · Norra torget")).to_be_visible()
    page.get_by_role("button", name="Ta tillbaka").first.click()
    expect(page.get_by_text("Telefon 1 · har inget område")).to_be_visible()
