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
    expect(page.get_by_label("Var", exact=True)).to_have_value("door")


def test_next_report_tells_that_the_area_was_taken_back(phone: Phone) -> None:
    ok(phone.system.call("POST", "campaign", f"/areas/{read_area(phone)['id']}/release", {}))

    phone.tap()
    phone.wait_until_sent()

    expect(phone.page.get_by_text("Området var återlämnat. Knacka inte")).to_be_visible()
    expect(phone.page.get_by_role("button", name="Hämta område")).to_be_visible()
    assert phone.moved() == 1


def test_next_report_tells_that_the_reports_were_voided(phone: Phone) -> None:
    phone.tap()
    phone.wait_until_sent()
    subject = read_area(phone)["assignment"]["assignee"]
    row = {"unit": phone.link["unit"], "logged_by": subject, "on": str(clock.today())}
    ok(phone.system.call("POST", "campaign", "/conversations/void", {**row, "reason": "withdrawn"}))

    press(phone, "Ingen öppnade")
    phone.wait_until_sent()

    expect(phone.page.get_by_text("1 samtal räknas inte längre")).to_be_visible()
    expect(phone.page.locator("h1")).to_have_text("0 samtal i dag")
    expect(phone.page.locator(".area")).to_have_count(0)
