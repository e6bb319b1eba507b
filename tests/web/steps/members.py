"""Adds and imports members, and uses their lists and pages."""

import re
from pathlib import Path
from typing import Any

from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.conftest import System
from tests.web.controls import click, press, press_last
from tests.web.menus import choose_list


def create(system: System, service: str, path: str, body: dict[str, Any]) -> Any:
    response = system.call("POST", service, path, body)
    assert response.ok, response.text
    return response.json().get("id")


def add_member(system: System, unit: str, name: str, **changes: Any) -> Any:
    body = {"unit": unit, "source": "digital", "joined_on": str(today()), "name": name}
    return create(system, "membership", "/members", {**body, **changes})


def add_prospect(system: System, unit: str, name: str, **changes: Any) -> Any:
    body = {"unit": unit, "source": "conversation", "consent_at": rfc3339(now()), "name": name}
    return create(system, "membership", "/prospects", {**body, "phone": "+46701740651", **changes})


def open_list(page: Page, label: str, count: int) -> None:
    # The counts can add entries, which would move the link during the click.
    expect(page.locator(".dropdown.lists .count").first).to_be_attached()
    choose_list(page, label)
    expect(page.get_by_role("button", name=f"Lista: {label} ({count})")).to_be_visible()


def add_interest(page: Page, label: str) -> None:
    press_last(page, "Lägg till intresse")
    page.get_by_label("Sök bland intressena").fill(label)
    press_last(page, label)
    expect(page.get_by_role("button", name=f"{label}: Ta bort")).to_be_visible()


def upload(page: Page, file: Path) -> None:
    page.get_by_label("Fil med medlemmar").set_input_files(file)
    click(page, "Ladda upp")


def choose_more_option(page: Page, action: str) -> None:
    press(page, "Fler val")
    page.get_by_role("button", name=re.compile(f"^{action}")).click()


def choose_search_result(page: Page, search: str, hit: str) -> None:
    page.get_by_role("dialog").get_by_role("searchbox").fill(search)
    page.get_by_role("dialog").get_by_role("button", name=hit).click()
