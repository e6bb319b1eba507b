"""Follows the checklist of a new installation."""

from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.controls import click, follow

FIRST_STEPS = "a[href*=first_day]"
"""The overview's link to all steps of the first day."""


def expect_steps_done(page: Page, system: System, count: int, *, total: int = 7) -> None:
    system.settle()
    page.goto("/")
    # An empty installation has the checklist on the overview itself.
    expect(page.locator(f"{FIRST_STEPS}, .all-steps")).to_be_visible()
    if page.locator(FIRST_STEPS).is_visible():
        page.locator(FIRST_STEPS).click()
    expect(page.locator(".all-steps")).to_contain_text(f"{count} av {total} steg klara")


def set_contact_address(page: Page, before: str = "Kontaktadress saknas") -> None:
    follow(page, "Ange kontaktadress")
    expect(page.get_by_text(before)).to_be_visible()
    click(page, "Ange adress")
    page.get_by_label("E-postadress").fill("hej@example.org")
    click(page, "Spara")
    expect(page.get_by_text("Svar går till hej@example.org")).to_be_visible()
