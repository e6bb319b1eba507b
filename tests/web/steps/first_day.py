"""Follows the checklist of a new installation."""

from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.controls import click, follow

CHECKLIST = ".all-steps"


def expect_steps_done(page: Page, system: System, count: int, *, total: int = 7) -> None:
    system.settle()
    page.goto("/")
    expect(page.locator(CHECKLIST)).to_contain_text(f"{count} av {total} steg klara")
    expect(page.locator(".main-goals, .others-behind")).to_have_count(0)


def expect_goals_and_no_checklist(page: Page) -> None:
    page.goto("/")
    expect(page.locator(".main-goals")).to_be_visible()
    expect(page.locator(CHECKLIST)).to_have_count(0)


def set_contact_address(page: Page, before: str = "Kontaktadress saknas") -> None:
    follow(page, "Ange kontaktadress")
    expect(page.get_by_text(before)).to_be_visible()
    click(page, "Ange adress")
    page.get_by_label("E-postadress").fill("hej@example.org")
    click(page, "Spara")
    expect(page.get_by_text("Svar går till hej@example.org")).to_be_visible()
