"""The annual report in a browser, and on paper."""

from datetime import date
from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in
from tests.web.steps.annual_reports import print_on_a4

pytestmark = pytest.mark.extended

DISTRICT = "vasterbotten"
BRANCH = "2409"
"""Robertsfors, which no other test reports conversations from."""


def log_conversations(system: System, count: int, day: date) -> None:
    report = {"unit": BRANCH, "arena": "phone", "count": count, "held_on": str(day)}
    ok(system.call("POST", "campaign", "/conversations", {**report, "id": str(uuid4())}))
    system.settle()


def test_report_says_what_was_not_reported(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit=DISTRICT)
    log_conversations(embedded, 7, today())
    page.goto("/annual-report")
    cells = page.get_by_role("row", name="Robertsfors").get_by_role("cell")
    expect(cells.nth(2)).to_have_text("7")
    expect(cells.nth(3)).to_have_text("Ej rapporterat")
    expect(page.locator(".report")).to_contain_text("av 15 arbetarekommuner har rapporterat")
    expect(page.locator(".report")).to_contain_text("Året var inte slut.")

    page.goto("/annual-report?year=2001")
    expect(page.locator(".report")).to_contain_text("Det finns inga uppgifter om Västerbotten")
    expect(page.get_by_role("button", name="Skriv ut")).to_have_count(0)

    page.goto(f"/annual-report?unit={BRANCH}")
    expect(page.locator(".report table").first).to_be_visible()
    expect(page.get_by_role("cell", name="Ej rapporterat")).to_have_count(0)


def test_report_of_several_years_is_printed(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit=DISTRICT)
    year = today().year
    log_conversations(embedded, 3, date(year - 1, 5, 5))
    page.goto("/annual-report")
    page.get_by_label("Omfattning").select_option(str(year - 1))
    expect(page.locator(".report h2")).to_have_text(f"Uppföljningsrapport {year - 1}–{year}")
    expect(page.get_by_role("heading", name="År för år")).to_be_visible()
    check_accessibility(page)
    print_on_a4(page)
