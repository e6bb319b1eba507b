"""Chooses members for roles and tasks."""

from playwright.sync_api import Locator, Page, expect

from tests.access.client import Member
from tests.web.controls import click

OWN = "Styrelsen"
BELOW = "Ordförande i enheterna under"


def choose_member(page: Page, name: str) -> Locator:
    dialog = page.get_by_role("dialog")
    dialog.get_by_role("searchbox").fill(name)
    click(dialog, name)
    expect(dialog.get_by_role("heading")).to_have_text(f"Utse {name}")
    return dialog


def click_and_choose_member(page: Page, action: str, member: Member) -> None:
    click(page, action)
    page.get_by_role("dialog").get_by_role("searchbox").fill(member.name)
    click(page.get_by_role("dialog"), member.name)
