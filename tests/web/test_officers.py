"""The pages for officers and curious people, used as they use them, and checked for everybody."""

import random
from collections.abc import Callable
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, Playwright, Route, expect

from infra.clock import today
from tests.attacks.marks import Person, Search, word
from tests.browser import OPTIONS, WHOLE_BROWSERS, installed
from tests.conftest import System
from tests.process import eventually
from tests.web.conftest import check

NewLink = Callable[..., dict[str, Any]]
UNIT = "1290"
"""Kristianstad, a branch that no other test uses."""

PAGES = {
    "/folk": (UNIT, "Ring i dag"),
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


def test_a_curious_person_is_called_and_becomes_a_member(
    browser: Browser, page: Page, embedded: System, new_link: NewLink
) -> None:
    name = f"Kim {uuid4().hex.translate(str.maketrans('0123456789', 'ghijklmnop'))}"
    curious = browser.new_context(locale="sv-SE").new_page()
    curious.goto(f"{embedded.url('access')}/mot-oss/{UNIT}")
    curious.get_by_role("button", name="Bli medlem").click()
    curious.get_by_label("Namn").fill(name)
    curious.get_by_label("Telefon").fill("070-174 06 05")
    curious.get_by_role("checkbox").check()
    curious.get_by_role("button", name="Skicka").click()
    expect(curious.locator("h1")).to_contain_text("hör av sig inom 7 dagar")
    curious.context.close()

    sign_in(page, embedded, new_link(role="leader", unit=UNIT))
    page.goto(f"{embedded.url('access')}/folk")
    row = page.get_by_role("listitem").filter(has_text=name)
    expect(row).to_contain_text("vill bli medlem")
    expect(row.get_by_role("link", name="Ring")).to_have_attribute("href", "tel:+46701740605")
    row.get_by_role("button", name="Vad hände?").click()
    row.get_by_role("button", name="Blev medlem").click()
    row.get_by_role("button", name="Registrera medlemmen").click()
    expect(row).to_contain_text("ny medlem")
    page.get_by_label("Namn, telefon eller e-post").fill("070-1740605")
    page.get_by_role("button", name="Sök").click()
    expect(page.get_by_role("listitem").filter(has_text="medlem ·")).to_contain_text(name)


def test_a_new_member_is_listed_before_training_has_heard_of_the_join(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    person = Person(random.Random())
    body = {**person.joining(UNIT), "joined_on": str(today())}
    embedded.call("POST", "membership", "/members", body).raise_for_status()

    def without_obligations(route: Route) -> None:
        welcome = route.fetch().json()
        for member in welcome["items"]:
            member.update(introduction=None, education=None)
        route.fulfill(json=welcome)

    page.route("**/membership/welcome?*", without_obligations)
    sign_in(page, embedded, new_link(role="leader", unit=UNIT))
    page.goto(f"{embedded.url('access')}/folk")
    row = page.get_by_role("listitem").filter(has_text=person.name)
    expect(row).to_contain_text("ny medlem")
    expect(row).not_to_contain_text("saknar")
    page.unroute_all(behavior="ignoreErrors")


def test_an_officers_browser_stores_nothing_about_a_member(
    playwright: Playwright, embedded: System, new_link: NewLink, tmp_path: Path
) -> None:
    chance = random.Random()
    person, control = Person(chance), word(chance)
    embedded.call("POST", "membership", "/members", person.joining(UNIT)).raise_for_status()
    # A whole browser also stores its history, and what was typed into forms.
    with playwright.chromium.launch_persistent_context(
        tmp_path, executable_path=installed(WHOLE_BROWSERS), args=OPTIONS, locale="sv-SE"
    ) as context:
        page = context.pages[0]
        page.set_default_timeout(60_000)
        sign_in(page, embedded, new_link(role="leader", unit=UNIT))
        page.goto(f"{embedded.url('access')}/folk")
        page.get_by_label("Namn, telefon eller e-post").fill(person.family)
        page.get_by_role("button", name="Sök").click()
        expect(page.get_by_role("listitem").filter(has_text="medlem ·")).to_contain_text(
            person.name
        )
        page.evaluate("word => localStorage.control = word", control)
    by_file = Search([control, *person.marks()]).in_files(tmp_path)
    assert set().union(*by_file.values()) == {control}, by_file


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
