"""A member's own activities, conversations and canvasses, in a browser."""

import re
from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import expect_toast

pytestmark = pytest.mark.extended

BRANCH = "1260"
LINK = "https://mote.example.se/varden"


def plan(system: System, title: str, **more: Any) -> str:
    start = now() + timedelta(days=2)
    times = {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=2))}
    activity = {"unit": BRANCH, "kind": "theme_meeting", "title": title, **times, **more}
    return str(ok(system.call("POST", "campaign", "/activities", activity))["id"])


def show_all(page: Page) -> None:
    """Unfold the list of activities, which is long if other tests have planned for the district."""
    wait_until_loaded(page)
    for button in page.get_by_role("button", name=re.compile(r"Visa alla \d+$")).all()[:1]:
        button.click()


def conversations(system: System) -> int:
    system.settle()
    path = f"/goals/conversations?unit={BRANCH}&year={today().year}"
    return int(ok(system.call("GET", "metrics", path))["value"])


def test_member_waits_gets_a_seat_and_withdraws(page: Page, embedded: System) -> None:
    other = Member(embedded, BRANCH)
    sign_in(page, embedded, "member", BRANCH)
    embedded.settle()
    activity = plan(embedded, "Vården i Bjuv", mode="hybrid", place="Ugglan", link=LINK, capacity=1)
    signups = f"/activities/{activity}/signups"
    seat = ok(embedded.call("POST", "campaign", signups, {"member_id": other.member_id}))
    page.goto("/me/calendar")
    show_all(page)
    row = page.get_by_role("listitem").filter(has_text="Vården i Bjuv")
    row.get_by_role("button", name="Jag kommer").click()
    page.get_by_role("button", name="Köa till en plats i lokalen").click()
    expect(row).to_contain_text("Nummer 1 i kön")
    expect(row.get_by_role("link")).to_have_count(0)

    ok(embedded.call("POST", "campaign", f"{signups}/{seat['id']}/cancel", {}))
    page.reload()
    show_all(page)
    expect(row.get_by_role("link", name="Anslut till mötet")).to_have_attribute("href", LINK)

    row.get_by_role("button", name="Vården i Bjuv", exact=True).click()
    check_accessibility(page)
    page.get_by_role("dialog").get_by_role("button", name="Avanmäl").click()
    page.get_by_role("dialog", name="Avanmäl dig?").get_by_role("button", name="Avanmäl").click()
    expect(row.get_by_role("button", name="Jag kommer")).to_be_visible()


def test_activity_has_a_description_and_somebody_to_ask(page: Page, embedded: System) -> None:
    unit = "2181"
    address = "sandviken@example.org"
    sign_in(page, embedded, "member", unit)
    ok(embedded.call("PUT", "membership", f"/units/{unit}/contact-address", {"email": address}))
    plan(embedded, "Skolan i Sandviken", unit=unit, mode="physical", place="Kulturhuset")
    page.goto("/me/calendar")

    page.get_by_role("button", name="Skolan i Sandviken", exact=True).click()

    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("Du behöver inga förkunskaper.")
    expect(dialog.get_by_role("link", name=address)).to_have_attribute("href", f"mailto:{address}")
    check_accessibility(page)


def test_member_reports_conversations_and_joins_a_canvass(
    page: Page, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    sign_in(page, embedded, "member", BRANCH)
    new_link(unit=BRANCH, devices=5)
    before = conversations(embedded)
    page.goto("/me/help")
    page.get_by_role("button", name="Jag har haft ett samtal").click()
    page.get_by_role("button", name="En till").dblclick()
    page.get_by_label("Vad handlade det om?").select_option("skola")
    page.get_by_role("button", name="Det var en annan dag eller plats").click()
    page.get_by_label("I telefon").check()
    expect(page.get_by_label("Dag", exact=True)).to_have_value(str(today()))
    check_accessibility(page)
    page.get_by_role("button", name="Räkna det").click()
    expect(page.get_by_text("Du har rapporterat 3 samtal i år.")).to_be_visible()
    expect(page.get_by_role("listitem").filter(has_text="3 samtal")).to_contain_text("I telefon")
    assert conversations(embedded) == before + 3

    page.get_by_role("button", name="Ta tillbaka: 3 samtal").click()
    page.get_by_role("dialog").get_by_role("button", name="Ta tillbaka").click()
    expect(page.get_by_text("Rapporten räknas inte längre.")).to_be_visible()
    page.get_by_role("button", name="Var med").click()
    expect(page.locator("h1")).to_have_text("0 samtal i dag")
    page.locator(".primary").click()
    expect(page.locator("h1")).to_have_text("1 samtal i dag")
    expect(page.get_by_text("Allt är skickat", exact=True)).to_be_visible()
    assert conversations(embedded) == before + 1


def test_member_signs_up_for_a_series_and_withdraws(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "member", BRANCH)
    embedded.settle()
    start = now() + timedelta(hours=1)
    times = {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=2))}
    body = {"unit": BRANCH, "kind": "theme_meeting", "title": "Läsecirkel", "mode": "physical"}
    body |= {"place": "Ugglan", "every": "week", **times}
    ok(embedded.call("POST", "campaign", "/activities/series", {**body, "count": 3}))
    page.goto("/me/calendar")
    show_all(page)
    rows = page.get_by_role("listitem").filter(has_text="Läsecirkel")
    expect(rows).to_have_count(1)
    rows.get_by_role("button", name="Visa senare datum").click()
    show_all(page)
    check_accessibility(page)
    rows.get_by_role("button", name="Alla 3 gånger").click()
    expect(rows.filter(has_text="Anmäld")).to_have_count(3)
    rows.nth(1).get_by_role("button", name="Avanmäl").click()
    page.get_by_role("button", name="Det här och de följande").click()
    expect(rows.filter(has_text="Anmäld")).to_have_count(1)

    # She now has only the first date, and the reload folds the series.
    page.reload()
    show_all(page)
    rows.get_by_role("button", name="Alla 2 gånger").click()
    expect_toast(page, "Du är anmäld")
    rows.get_by_role("button", name="Visa senare datum").click()
    show_all(page)
    expect(rows.filter(has_text="Anmäld")).to_have_count(3)
