"""The annual report in a browser, and on paper."""

import re
from uuid import uuid4

from playwright.sync_api import Page, expect

from infra.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import sign_in

DISTRICT, BRANCH = "vasterbotten", "2409"
"""Robertsfors, which no other test reports conversations from."""

A4_POINTS = (595, 842)


def freeze(page: Page) -> None:
    """Freeze this year's report of the chair's unit. The page stays on the report."""
    page.goto("/annual-report")
    page.get_by_role("button", name="Frys rapporten").click()
    page.get_by_role("dialog").get_by_role("button", name="Frys rapporten").click()
    expect(page.get_by_text("Siffrorna ändras inte.")).to_be_visible()


def print_on_a4(page: Page) -> None:
    page.evaluate("addEventListener('beforeprint', () => (document.body.dataset.printed = ''))")
    page.get_by_role("button", name="Skriv ut").click()
    expect(page.locator("body[data-printed]")).to_have_count(1)
    content = page.pdf(prefer_css_page_size=True)
    sizes = re.findall(rb"/MediaBox \[0 0 ([\d.]+) ([\d.]+)\]", content)
    assert 3 <= len(sizes) <= 8
    assert {(round(float(width)), round(float(height))) for width, height in sizes} == {A4_POINTS}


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
