"""The to-do list: each button leads to its work, and the district sees what is undone."""

import re
from datetime import timedelta
from uuid import uuid4

import pytest
from playwright.sync_api import Locator, Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import sign_in
from tests.web.steps.members import add_member

pytestmark = pytest.mark.extended

# Grums and Forshaga.
BRANCH = "1764"
NEIGHBOUR = "1763"


def set_scene(system: System) -> None:
    joined_on = str(today() - timedelta(days=10))
    email = f"{uuid4().hex}@example.se"
    member = add_member(system, BRANCH, "Vera Veckström", joined_on=joined_on, email=email)
    wishes = {"tasks": True, "offices": False, "consent_at": rfc3339(now())}
    ok(system.call("PATCH", "membership", f"/members/{member}/willingness", wishes))
    course = {"unit": BRANCH, "kind": "member_education", "title": "Ny i Grums"}
    session = {
        "unit": BRANCH,
        "mode": "physical",
        "municipality": BRANCH,
        "capacity": 6,
        "open": False,
    }
    session["course_id"] = ok(system.call("POST", "training", "/courses", course))["id"]
    session["starts_on"] = str(today() + timedelta(days=2))
    ok(system.call("POST", "training", "/sessions", session))
    system.settle()


def week_card(page: Page) -> Locator:
    return page.locator(".card", has=page.get_by_role("heading", name="Att göra"))


def test_buttons_do_the_work_and_district_sees_the_rest(page: Page, embedded: System) -> None:
    set_scene(embedded)
    sign_in(page, embedded, "chair", "varmland", home=NEIGHBOUR)
    page.goto("/?list=unplanned")
    expect(page.get_by_role("row", name="Grums")).to_be_visible()
    page.goto("/units?list=undone")
    expect(page.get_by_role("row", name="Grums")).to_contain_text("Ring en ny medlem")
    page.get_by_role("link", name="Grums").click()
    expect(page.get_by_role("listitem").filter(has_text="Bestäm nästa möte")).to_be_visible()

    page.goto(f"/?unit={BRANCH}")
    card = week_card(page)
    dialog = page.get_by_role("dialog")
    expect(card.get_by_role("listitem")).to_have_count(3)
    expect(card).to_contain_text("6 lediga platser")
    card.get_by_role("button", name="Bjud in 1 till medlemsutbildning").click()
    dialog.get_by_role("button", name="Bjud in 1 medlem").click()
    expect(dialog).to_have_count(0)
    [sent] = ok(embedded.call("GET", "mail", f"/messages?unit={BRANCH}"))["items"]
    assert sent["kind"] == "course"

    card.get_by_role("button", name=re.compile(r"Visa \d till")).click()
    card.get_by_role("button", name="Bestäm nästa möte").click()
    expect(dialog.get_by_role("heading", name="Planera")).to_be_visible()
    page.keyboard.press("Escape")
    expect(dialog).to_have_count(0)
    card.get_by_role("button", name="Utse medlemsansvarig").click()
    dialog.get_by_role("button", name="Utse: Vera Veckström").click()
    dialog.get_by_role("button", name="Utse", exact=True).click()
    expect(card).to_contain_text("Utse facklig ledare")
    card.get_by_role("link", name="Ring en ny medlem").click()
    expect(page.get_by_role("row", name="Vera Veckström")).to_be_visible()


def test_silent_service_is_not_shown_as_nothing_to_do(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "study_organiser", NEIGHBOUR)
    page.goto("/")
    expect(week_card(page)).to_be_visible()
    expect(week_card(page).locator(".loading")).to_have_count(0)
    expect(week_card(page)).not_to_contain_text("Bestäm nästa möte")
    answer = {"to_dos": [], "missing": ["campaign"]}
    page.route("**/mail/week?*", lambda route: route.fulfill(json=answer))
    page.reload()
    expect(week_card(page)).to_contain_text("svarar inte")
    expect(week_card(page)).not_to_contain_text("Inget väntar")
