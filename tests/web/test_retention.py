"""Retention and how templates do, on their pages and in a frozen report."""

from collections.abc import Iterator
from contextlib import closing
from datetime import date, datetime, time
from pathlib import Path
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra import clock
from infra.config import SERVICES
from tests.access.client import ok
from tests.conftest import System
from tests.support import fork_server
from tests.support.people import somebody
from tests.web.conftest import check, new_page, sign_in
from tests.web.steps.annual_reports import print_on_a4

YEAR = clock.today().year
BRANCH = "1280"


@pytest.fixture
def system(tmp_path: Path) -> Iterator[System]:
    """The party's curves count every member, so they need an installation of their own."""
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        yield System(dict.fromkeys(SERVICES, running), "embedded")


@pytest.fixture
def page(browser: Browser, system: System) -> Iterator[Page]:
    with new_page(browser, system, reuse=False) as opened:
        yield opened


def add_members(system: System, source: str, departures: int) -> None:
    """Add 30 members who joined three years ago."""
    for number in range(30):
        body = {**somebody(), "unit": BRANCH, "joined_on": f"{YEAR - 3}-01-10", "source": source}
        member = ok(system.call("POST", "membership", "/members", body))
        if number < departures:
            departure = {"left_on": f"{YEAR - 3}-12-01", "reason": "unpaid"}
            ok(system.call("POST", "membership", f"/members/{member['id']}/leave", departure))


def hold_activity(system: System, template_id: str, guests: int) -> None:
    day = date(YEAR - 1, 5, 5)
    starts, ends = (datetime.combine(day, time(hour), clock.TIME_ZONE) for hour in (18, 20))
    activity = {"id": str(uuid4()), "unit": BRANCH, "kind": "social", "title": "Kafé"}
    activity |= {"starts_at": starts.isoformat(), "ends_at": ends.isoformat(), "place": "Huset"}
    activity |= {"mode": "physical", "template_id": template_id}
    ok(system.call("POST", "campaign", "/activities", activity))
    path = f"/activities/{activity['id']}/attendance"
    ok(system.call("POST", "campaign", path, {"member_ids": [], "guests": guests}))


def test_curves_and_templates_reach_the_frozen_period_report(page: Page, system: System) -> None:
    add_members(system, "recruiter", 6)
    add_members(system, "digital", 9)
    template = {"id": str(uuid4()), "unit": "SE", "title": "Språkkafé"}
    ok(system.call("POST", "campaign", "/templates", template))
    for guests in (4, 7):
        hold_activity(system, template["id"], guests)
    system.settle()
    sign_in(page, system, "chair", "SE")

    page.goto("/goals/lessons")
    page.get_by_text("Visa som tabell").click()
    expect(page.get_by_role("row", name="Genom en värvare")).to_contain_text("80 %")
    expect(page.get_by_text("Det kan bara ett försök med lottning visa.")).to_be_visible()
    check(page)
    page.get_by_label("Dela upp").select_option("unit")
    page.wait_for_url("**by=unit*")
    page.get_by_text("Visa som tabell").click()
    expect(page.get_by_role("row", name="Skåne")).to_contain_text("75 %")
    page.get_by_role("link", name="Språkkafé").click()
    expect(page.locator(".card", has_text="Så har det gått").locator("dd")).to_have_text(
        ["2", "5,5", "5,5"]
    )

    page.goto("/annual-report")
    expect(page.get_by_text("Inget genomfört möte använde en mall.")).to_be_visible()
    page.get_by_label("Omfattning").select_option(label=f"Hela perioden, {YEAR - 3}–{YEAR}")
    expect(page.get_by_role("heading", name="År för år")).to_be_visible()
    page.get_by_role("button", name="Frys rapporten").click()
    page.get_by_role("dialog").get_by_role("button", name="Frys rapporten").click()
    expect(page.get_by_text("Siffrorna ändras inte.")).to_be_visible()
    hold_activity(system, template["id"], 30)
    page.reload()
    expect(page.locator(".report h2")).to_have_text(f"Uppföljningsrapport {YEAR - 3}–{YEAR}")
    expect(page.get_by_role("row", name="Språkkafé")).to_contain_text("5,5")
    expect(page.get_by_role("row", name="Genom en värvare")).to_contain_text("80 %")
    expect(page.get_by_text("Inget försök pågick under perioden.")).to_be_visible()
    check(page)
    print_on_a4(page)
