"""The annual report in a browser, and on paper."""

from uuid import uuid4

from playwright.sync_api import Page, expect

from infra.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import sign_in
from tests.web.steps.annual_reports import freeze

DISTRICT, BRANCH = "vasterbotten", "2409"
"""Robertsfors, which no other test reports conversations from."""


def log_conversations(system: System, count: int) -> None:
    report = {"unit": BRANCH, "arena": "phone", "count": count, "held_on": str(today())}
    ok(system.call("POST", "campaign", "/conversations", {**report, "id": str(uuid4())}))
    system.settle()


def test_frozen_report_keeps_its_figures(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit=DISTRICT)
    log_conversations(embedded, 7)
    freeze(page)
    cells = page.get_by_role("row", name="Robertsfors").get_by_role("cell")
    expect(cells.nth(2)).to_have_text("7")
    expect(cells.nth(3)).to_have_text("Ej rapporterat")
    expect(page.locator(".report")).to_contain_text("av 15 arbetarekommuner har rapporterat")
    expect(page.locator(".report")).to_contain_text("Året var inte slut.")

    log_conversations(embedded, 2)
    page.get_by_role("link", name="Alla rapporter").click()
    expect(cells.nth(2)).to_have_text("9")
    page.get_by_role("link", name=f"Uppföljningsrapport {today().year}").first.click()
    expect(page.locator("h1")).to_have_text("Fryst rapport")
    expect(page.locator(".report header")).to_contain_text("av ordförande (Västerbotten).")
    expect(cells.nth(2)).to_have_text("7")

    page.goto("/annual-report?year=2001")
    expect(page.locator(".report")).to_contain_text("Det finns inga uppgifter om Västerbotten")
    expect(page.get_by_role("button", name="Frys rapporten")).to_have_count(0)

    page.goto(f"/annual-report?unit={BRANCH}")
    expect(page.locator(".report table").first).to_be_visible()
    expect(page.get_by_role("cell", name="Ej rapporterat")).to_have_count(0)
