"""The calendar's month, in a browser whose time zone is not the party's."""

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import DESK, PHONE, check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import field, press, save
from tests.web.steps.activities import call, create_activity
from tests.web.steps.members import create

pytestmark = pytest.mark.extended

MARCH = "/activities?month=2040-03"


def entries_on(page: Page, day: str) -> Locator:
    return page.locator(f"td:has(#day-2040-{day})").get_by_role("link")


def plan_course(system: System, unit: str) -> None:
    course = {"kind": "academy", "title": "Talarkurs", "unit": unit}
    body = {"course_id": create(system, "training", "/courses", course), "unit": unit}
    times = {"starts_at": "2040-03-10T09:00:00Z", "ends_at": "2040-03-11T14:00:00Z"}
    create(system, "training", "/sessions", {**body, **times, "mode": "physical"})


def test_month_shows_each_kind_on_the_partys_days(page: Page, embedded: System) -> None:
    unit = unused_branch()
    night = {"starts_at": "2040-02-29T23:30:00Z", "ends_at": "2040-03-01T00:30:00Z"}
    canvass = {"unit": unit, "kind": "door_knocking", "title": "Natten", "mode": "physical"}
    call(embedded, "/activities", {**canvass, **night})
    create_activity(embedded, unit, "Fika", "2040-03-31")
    cancelled = create_activity(embedded, unit, "Inställt", "2040-03-31")
    call(embedded, f"{cancelled}/cancel", {"reason": "weather"})
    plan_course(embedded, unit)
    sign_in(page, embedded, unit=unit)
    page.set_viewport_size(DESK)

    page.goto(MARCH)

    expect(entries_on(page, "03-01")).to_contain_text(["Dörrknackning 00:30 Natten"])
    expect(entries_on(page, "03-10")).to_contain_text(["Kurs 10:00 Talarkurs"])
    expect(entries_on(page, "03-11")).to_contain_text(["Fortsätter Talarkurs"])
    expect(entries_on(page, "03-31")).to_have_text(["Möte 19:00 Fika"])
    check_accessibility(page)
    page.set_viewport_size(PHONE)
    expect(page.locator(".item-list a")).to_have_text(["Natten", "Talarkurs", "Fika"])
    check_accessibility(page)
    page.get_by_role("link", name="Nästa månad").click()
    expect(page.get_by_role("heading", name="April 2040")).to_be_visible()
    expect(page.get_by_text("Inget är planerat den här månaden.")).to_be_visible()


def test_secretary_plans_on_a_day_by_keyboard_without_courses(page: Page, embedded: System) -> None:
    unit = unused_branch()
    plan_course(embedded, unit)
    sign_in(page, embedded, "secretary", unit)
    page.set_viewport_size(DESK)
    page.goto(MARCH)
    wait_until_loaded(page)

    page.get_by_role("button", name="torsdag 1 mars 2040").focus()
    for key in ("ArrowDown", "ArrowRight", "Enter"):
        page.keyboard.press(key)
    choices = page.get_by_role("dialog").locator(".buttons button")
    expect(choices).to_have_text(["Möte", "Dörrknackning"])
    press(page, "Dörrknackning")
    field(page, "Vad händer?").fill("Byn")
    field(page, "Plats").fill("Torget")
    save(page, "9 mars 2040")

    expect(entries_on(page, "03-09")).to_contain_text(["Dörrknackning 18:00 Byn"])
    expect(page.locator(".month td > a")).to_have_count(1)
    expect(page.locator(".failure")).to_have_count(0)
