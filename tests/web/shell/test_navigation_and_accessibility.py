"""The frame around every screen: addresses, the menu, the unit switch and accessibility."""

import re
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation.clock import now, rfc3339, today
from infra.localisation.texts import ADDRESSES
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.course_sessions import plan_session
from tests.support.process import PROJECT, eventually
from tests.web.conftest import (
    DESK,
    check_accessibility,
    new_page,
    sign_in,
    site_of,
    wait_until_loaded,
)
from tests.web.menus import choose_more, list_screens, open_place

pytestmark = pytest.mark.extended

PATHS = re.findall(r'path: "([^"]+)"', (PROJECT / "web/routes.js").read_text())
PATHS += [ADDRESSES[page] for page in ("meet", "join", "answer", "unsubscribe", "privacy")]
PATHS += [ADDRESSES[page] + "/{unit}" for page in ("meet", "join")]
PATHS += [ADDRESSES["petition"] + "/{id}"]
BRANCH = unused_branch()

MARKUP = "<img src=x onerror=alert(1)>"

SMALL_TEXTS = """() => [...document.querySelectorAll(":is(main, .side) *")]
  .filter((element) => !element.closest("svg, .leaflet-container, .report"))
  .filter((element) => element.checkVisibility())
  .filter((element) => [...element.childNodes]
    .some((node) => node.nodeType === 3 && node.data.trim()))
  .filter((element) => parseFloat(getComputedStyle(element).fontSize) < 16)
  .map((element) => element.outerHTML.slice(0, 120))"""
"""Drawings and the printed report have a scale of their own."""


@pytest.fixture(scope="module")
def addresses(embedded: System) -> list[str]:
    """Every route's address. The activity, the area and the people have markup in their names."""
    activity = str(uuid4())
    area = str(uuid4())
    question = str(uuid4())
    starts_at = now() + timedelta(days=3)
    times = {"starts_at": rfc3339(starts_at), "ends_at": rfc3339(starts_at + timedelta(hours=1))}
    kind = {"kind": "theme_meeting", "mode": "physical"}
    bodies: dict[str, dict[str, Any]] = {
        # With the activity's id, since both addresses begin alike.
        "/templates": {"id": activity, "title": MARKUP, "material": MARKUP},
        "/activities": {"id": activity, "title": MARKUP, **kind, **times},
        # The screens below /doors share one id.
        "/campaigns": {"id": area, "name": MARKUP, "method": "listen", "starts_on": str(today())},
        "/workplaces": {"id": area, "name": MARKUP},
        "/consultations": {
            "id": question,
            "question": MARKUP,
            "options": [MARKUP, "Nej"],
            "opens_at": rfc3339(now()),
            "closes_at": rfc3339(starts_at),
        },
        "/areas": {
            "id": area,
            "name": MARKUP,
            "entrances": [{"label": MARKUP, "floors": 1, "doors": 2}],
        },
    }
    for path, body in bodies.items():
        response = embedded.call("POST", "campaign", path, {"unit": BRANCH, **body})
        assert response.ok, response.text
    values = {"activities": activity, "doors": area, "units": BRANCH, "mot-oss": BRANCH}
    values["bli-medlem"] = BRANCH
    values["me"] = activity
    values["courses"] = plan_session(embedded, BRANCH, "academy", MARKUP)
    values["consultations"] = question
    wave = {"id": question, "name": MARKUP, "opens_on": str(today()), "closes_on": str(today())}
    ok(embedded.call("POST", "membership", "/panel/waves", wave))
    petition = dict.fromkeys(("title", "text", "recipient"), MARKUP) | {"last_day": str(today())}
    petition = ok(embedded.call("POST", "membership", "/petitions", {"unit": BRANCH, **petition}))
    values["link"] = BRANCH
    values["petitions"] = petition["id"]
    values["upprop"] = petition["id"]
    values["signature"] = petition["id"]
    days = {"members": {"joined_on": str(today())}, "prospects": {"consent_at": rfc3339(now())}}
    for name, day in days.items():
        person = {"unit": BRANCH, "name": MARKUP, "source": "digital", **day}
        values[name] = ok(embedded.call("POST", "membership", f"/{name}", person))["id"]
    return [
        re.sub(r"\{\w+\}", values.get(path.split("/")[1], ""), path) + f"?unit={BRANCH}"
        for path in [*PATHS, f"{ADDRESSES['meet']}/{BRANCH}/{activity}"]
    ]


def check_screen(page: Page, address: str) -> None:
    page.goto(address)
    wait_until_loaded(page)
    expect(page).to_have_title(re.compile(r"\S+.* \u2013 .+"))
    expect(page.locator(".failure, img[src=x]")).to_have_count(0)
    check_accessibility(page)
    assert page.evaluate(SMALL_TEXTS) == [], address


def test_every_screen_passes_axe_and_has_a_title(
    page: Page, embedded: System, addresses: list[str]
) -> None:
    sign_in(page, embedded, unit="SE")
    for address in addresses:
        check_screen(page, address)


def test_every_screen_passes_axe_wide_dark_and_in_english(
    browser: Browser, embedded: System, addresses: list[str]
) -> None:
    with new_page(browser, embedded, viewport=DESK, locale="en-GB", color_scheme="dark") as page:
        sign_in(page, embedded, unit="SE")
        for address in addresses:
            check_screen(page, address)


def test_every_screen_survives_services_that_are_down(
    browser: Browser, embedded: System, addresses: list[str]
) -> None:
    with new_page(browser, embedded, viewport=DESK, locale="en-GB") as page:
        sign_in(page, embedded, unit="SE")
        # `page.route` would turn the browser's cache off.
        down = [f"{site_of(embedded)}/{name}/*" for name in SERVICES if name != "access"]
        protocol = page.context.new_cdp_session(page)
        protocol.send("Network.enable")
        protocol.send("Network.setBlockedURLs", {"urls": down})
        for address in addresses:
            page.goto(address)
            wait_until_loaded(page)
            if address.startswith("/activities?"):
                expect(page.locator(".failure").first).to_be_visible()


def test_menu_counts_wait_briefly_for_the_screens_data(page: Page, embedded: System) -> None:
    sign_in(page, embedded)
    page.route("**/metrics/goals?*", lambda _: None)
    page.goto("/goals")

    counts = """performance.getEntriesByType("resource")
      .find((entry) => entry.name.includes("/call-list/counts"))?.startTime"""
    started_ms = eventually(lambda: page.evaluate(counts), "the menu has its counts")
    assert started_ms > 3000
    expect(page.locator("main .loading").first).to_be_attached()


def test_unknown_and_mangled_addresses_lead_on(page: Page, embedded: System) -> None:
    sign_in(page, embedded)
    page.goto("/Mailings/).")
    expect(page.locator("h1")).to_have_text("Utskick")
    page.goto("/mailings?unit=1280).")
    expect(page.locator("h1")).to_have_text("Utskick")
    for address in ("/doors/areas/progress", "/activities?unit=nowhere", "/campaign/nowhere"):
        page.goto(address)
        expect(page.locator("h1")).to_have_text("Sidan finns inte")
    page.get_by_role("link", name="Till startsidan").click()
    expect(page.locator("h1")).to_have_text("Översikt")
    for address in ("/settings", "/activities?unit=1286"):
        page.goto(address)
        expect(page.locator("h1")).to_have_text("Du har inte behörighet till den här sidan")


def test_place_has_its_tabs_its_help_and_a_mark(page: Page, embedded: System) -> None:
    sign_in(page, embedded)
    page.goto("/")
    bar = page.get_by_role("navigation", name="Genvägar").get_by_role("link")
    expect(bar).to_contain_text(["Översikt", "Att ringa", "Medlemmar", "Kalender"])
    open_place(page, "Rådslag")
    choose_more(page, "Förslag")
    page.wait_for_url("/consultations/proposals")
    tabs = page.get_by_role("navigation", name="Rådslag").get_by_role("link")
    expect(tabs).to_have_text([re.compile("Rådslag"), re.compile("Förslag")])

    page.set_viewport_size(DESK)
    menu = page.get_by_role("navigation", name="Meny")
    expect(menu.get_by_role("link")).to_have_count(10)
    expect(menu.locator("[aria-current]")).to_contain_text("Rådslag")
    page.get_by_role("button", name="Hjälp", exact=True).click()
    section = page.get_by_role("dialog").get_by_role("heading", level=3).first
    expect(section).to_have_text("Ta hand om förslagen")
    check_accessibility(page)
    page.get_by_role("link", name="Läs resultatet").click()
    expect(section).to_have_text("Läs resultatet")
    page.get_by_role("link", name="Råd från partiet").click()
    expect(page.locator("h1")).to_have_text("Verksamhetsansvarig")
    open_place(page, "Kalender")
    expect(page.locator("main > .tabs a")).to_have_count(2)


def test_chair_gets_a_tab_once_it_has_something_in_it(page: Page, embedded: System) -> None:
    unit = unused_branch()
    sign_in(page, embedded, "chair", unit)
    page.set_viewport_size(DESK)
    before = list_screens(page)
    assert len(before) <= 18

    petition = dict.fromkeys(("title", "text", "recipient"), "Buss") | {"last_day": str(today())}
    association = {"code": f"{unit}-norr", "name": "Norr", "kind": "association", "parent": unit}
    ok(embedded.call("POST", "membership", "/petitions", {"unit": unit, **petition}))
    ok(embedded.call("POST", "membership", "/tasks", {"unit": unit, "title": "Koka kaffe"}))
    ok(embedded.call("POST", "membership", "/units", association))
    assert set(list_screens(page)) - set(before) == {"/petitions", "/roles/tasks", "/units"}


def test_officer_keeps_the_empty_tabs_of_their_own_work(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "registrar", unused_branch())
    page.goto("/members")
    expect(page.locator("main > .tabs a")).to_contain_text(["Listor", "Avgifter", "Dubbletter"])


def test_page_whose_script_is_lost_offers_to_try_again(page: Page) -> None:
    page.route("**/lit-html.js", lambda request: request.abort())
    page.goto("/start")
    retry = page.get_by_role("link", name="Försök igen")
    retry.wait_for()
    page.unroute_all()
    retry.click()
    expect(page.get_by_role("button", name="Skicka kod")).to_be_visible()


def test_role_with_one_later_tab_gets_its_name(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "nominating_committee")
    page.goto("/")
    open_place(page, "Valberedning")
    page.wait_for_url("/roles/nominations")
    wait_until_loaded(page)
    expect(page.locator("main > .tabs")).to_have_count(0)


def test_chosen_unit_follows_the_menu_until_sign_out(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="skane")
    page.goto("/")
    page.get_by_role("button", name="Byt enhet").click()
    page.get_by_role("searchbox").fill("ystad")
    expect(page.get_by_role("button", name="Bjuv")).to_have_count(0)
    page.get_by_role("button", name="Ystad Arbetarekommun").click()
    page.wait_for_url("/?unit=1286")
    open_place(page, "Kalender")
    page.wait_for_url("/activities?unit=1286")
    page.get_by_role("button", name="Mer", exact=True).click()
    expect(page.get_by_role("dialog").get_by_role("link", name="Inställningar")).to_have_count(0)
    other_tab = page.context.new_page()
    other_tab.goto("/")
    wait_until_loaded(other_tab)
    page.get_by_role("button", name="Logga ut").click()
    page.wait_for_url("/start")
    other_tab.wait_for_url("/start")
    page.goto("/activities")
    page.wait_for_url("/start?next=%2Factivities")


def test_english_labels_in_a_members_bottom_menu_stand_apart(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "member", BRANCH)
    page.goto("/me/details")
    page.get_by_role("button", name="English").click()
    labels = page.locator(".shortcuts a > span:last-child")
    expect(labels.first).to_have_text("Home")
    home, calendar = (labels.nth(index).bounding_box() for index in (0, 1))
    assert home
    assert calendar
    assert calendar["x"] - home["x"] - home["width"] >= 10
    check_accessibility(page)
