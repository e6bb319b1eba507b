"""A phone that returns for another canvass, or whose area or reports an officer has removed."""

from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, expect

from infra.localisation import clock
from tests.access.client import ok
from tests.chaos.proxy import Network
from tests.conftest import System
from tests.web.phone import Phone, outlast_double_tap

pytestmark = pytest.mark.extended

ENDED = "Din tid är slut. Det du har sparat skickas ändå. Be om en ny länk om du vill fortsätta."
AGE_LAST_REQUEST = """async () => {
  const { updateState } = await import("/web/canvass/storage.js");
  await updateState("log", (log) => ({ ...log, askedAt: log.askedAt - 24 * 3600_000 }));
}"""


def start_canvass(system: System, unit: str, hours: int) -> dict[str, Any]:
    until = clock.rfc3339(clock.now() + timedelta(hours=hours))
    link = {"unit": unit, "until": until, "devices": 5}
    return dict(ok(system.call("POST", "access", "/canvass-links", link)))


@pytest.fixture
def phone(browser: Browser, embedded: System) -> Iterator[Phone]:
    """A phone that has got its unit's only area, which has two doors."""
    unit = f"2418-{uuid4().hex[:8]}"
    association = {"code": unit, "name": "Byn", "kind": "association", "parent": "2418"}
    ok(embedded.call("POST", "membership", "/units", {**association, "on": "2020-01-01"}))
    embedded.settle()
    entrances = [{"label": "Storgatan 9", "floors": 1, "doors": 2}]
    area = {"unit": unit, "name": "Trappan", "entrances": entrances, "mode": "visits"}
    ok(embedded.call("POST", "campaign", "/areas", area))
    with closing(Network()) as network, browser.new_context() as context:
        proxy = network.proxy(embedded.running["access"].ports["access"])
        phone = Phone(context, embedded, proxy, start_canvass(embedded, unit, hours=2))
        phone.begin(phone.link)
        expect(phone.page.get_by_role("heading", name="Trappan")).to_be_visible()
        yield phone


def press(phone: Phone, name: str) -> None:
    outlast_double_tap(phone.page)
    phone.page.get_by_role("button", name=name, exact=True).click()


def read_area(phone: Phone) -> dict[str, Any]:
    [area] = ok(phone.system.call("GET", "campaign", f"/areas?unit={phone.link['unit']}"))["items"]
    return dict(area)


def leave_area(phone: Phone) -> None:
    phone.page.once("dialog", lambda dialog: dialog.accept())
    press(phone, "Klar med området")
    expect(phone.page.get_by_role("button", name="Hämta område")).to_be_enabled()


def end_canvass(phone: Phone) -> None:
    """Send the requests of the button "End the canvass"."""
    path = f"/canvass-links/{phone.link['id']}/end-canvass"
    phones = ok(phone.system.call("POST", "access", path, {}))["phones"]
    areas = {"unit": phone.link["unit"], "assignees": phones}
    ok(phone.system.call("POST", "campaign", "/areas/take-back", areas))


@pytest.mark.parametrize("has_new_link", [True, False])
def test_returning_phone_gets_the_door_to_come_back_to_and_no_old_choice(
    phone: Phone, has_new_link: bool
) -> None:
    page = phone.page
    phone.tap()
    press(phone, "Kom tillbaka")
    expect(page.get_by_text("1 att komma tillbaka till")).to_be_visible()
    with page.expect_event("dialog") as question:
        page.once("dialog", lambda dialog: dialog.accept())
        press(phone, "Klar med området")
    assert "Dörrar kvar: 1" in question.value.message
    page.get_by_label("Var", exact=True).select_option("workplace")
    phone.tap()
    phone.wait_until_sent()
    assert read_area(phone)["status"] == "free"

    if has_new_link:
        phone.begin(start_canvass(phone.system, phone.link["unit"], hours=3))
    else:
        page.evaluate(AGE_LAST_REQUEST)
        page.reload()

    expect(page.get_by_label("Våning 1, dörr 2, kom tillbaka")).to_have_attribute(
        "aria-current", "true"
    )
    expect(page.get_by_role("button", name="Ångra")).to_have_count(0)
    press(phone, "Samtal på annan plats")
    expect(page.get_by_label("Var", exact=True)).to_have_value("neighbourhood")


def test_next_report_tells_that_the_area_was_taken_back(phone: Phone) -> None:
    ok(phone.system.call("POST", "campaign", f"/areas/{read_area(phone)['id']}/release", {}))

    phone.tap()
    phone.wait_until_sent()

    expect(phone.page.get_by_text("Området var återlämnat. Knacka inte")).to_be_visible()
    expect(phone.page.get_by_role("button", name="Hämta område")).to_be_visible()
    assert phone.moved() == 1


@pytest.mark.parametrize("has_area", [True, False])
def test_next_report_tells_that_the_canvass_has_ended(phone: Phone, has_area: bool) -> None:
    page = phone.page
    if not has_area:
        leave_area(phone)
    phone.proxy.cut()
    phone.tap()
    end_canvass(phone)
    phone.proxy.heal()

    phone.wait_until_sent()

    expect(page.locator("header small")).to_have_text("Din tid är slut")
    expect(page.get_by_role("alert")).to_have_text([ENDED])
    expect(page.get_by_role("button", name="Hämta område")).to_have_count(0)
    assert phone.moved() == 1


def test_asking_for_an_area_tells_that_the_canvass_has_ended(phone: Phone) -> None:
    leave_area(phone)
    end_canvass(phone)

    press(phone, "Hämta område")

    expect(phone.page.get_by_role("alert")).to_have_text([ENDED])
    expect(phone.page.locator(".hint")).to_have_text("")


def test_withdrawn_phone_says_that_its_last_report_counts(phone: Phone) -> None:
    unit = phone.link["unit"]
    [session] = ok(phone.system.call("GET", "access", f"/sessions?unit={unit}"))["items"]
    phone.proxy.cut()
    phone.tap()
    ok(phone.system.call("POST", "access", f"/sessions/{session['id']}/revoke", {}))
    phones = [{"subject": session["subject"], "since": session["opened_at"]}]
    clear_up = {"unit": unit, "phones": phones, "voids_reports": False, "frees_areas": True}
    ok(phone.system.call("POST", "campaign", "/phones/clear-up", clear_up))
    phone.proxy.heal()

    phone.send()

    expect(phone.page.get_by_role("alert")).to_contain_text("skickats fram till nu räknas")
    assert phone.moved() == 1


def test_houses_are_named_by_their_addresses(phone: Phone) -> None:
    page = phone.page
    houses = [{"label": f"Byvägen {number}", "floors": 1, "doors": 1} for number in (1, 3)]
    entrances = [*houses, {"label": "Torget 2", "floors": 1, "doors": 2}]
    area = {"unit": phone.link["unit"], "name": "Husen", "entrances": entrances, "mode": "visits"}
    ok(phone.system.call("POST", "campaign", "/areas", area))
    leave_area(phone)
    press(phone, "Hämta område")

    press(phone, "Kom tillbaka")

    expect(page.locator(".last span")).to_have_text("Sparat: Kom tillbaka – Byvägen 1")
    expect(page.get_by_label("Port").get_by_role("option")).to_have_text(
        ["↻ Byvägen 1, kom tillbaka", "Byvägen 3", "Torget 2"]
    )
    press(phone, "Ingen öppnade")
    press(phone, "Ingen öppnade")
    expect(page.locator(".last span")).to_contain_text("Torget 2 – Våning 1, dörr 1")


@pytest.mark.parametrize("next_step", ["report", "reload"])
def test_phone_tells_that_the_reports_were_voided(phone: Phone, next_step: str) -> None:
    phone.tap()
    phone.wait_until_sent()
    subject = read_area(phone)["assignment"]["assignee"]
    row = {"unit": phone.link["unit"], "logged_by": subject, "on": str(clock.today())}
    ok(phone.system.call("POST", "campaign", "/conversations/void", {**row, "reason": "withdrawn"}))

    if next_step == "report":
        press(phone, "Ingen öppnade")
        phone.wait_until_sent()
    else:
        phone.page.reload()

    expect(phone.page.get_by_text("1 samtal räknas inte längre")).to_be_visible()
    expect(phone.page.locator("h1")).to_have_text("0 samtal i dag")
    expect(phone.page.locator(".area")).to_have_count(0)
