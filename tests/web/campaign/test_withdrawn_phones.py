"""An officer voids a phone's reports: one day's, or all of them when the phone is withdrawn."""

from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.door_reports import phone_report, tallied_doors
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click, row_of
from tests.web.menus import choose_more
from tests.web.steps.doors import take_area
from tests.web.steps.goal_board import conversations_on_board

pytestmark = pytest.mark.extended

UNIT = "0763"
"""Tingsryd, a branch that no other test uses."""
ROW_UNIT = unused_branch()


def report_and_take_area(system: System, link_token: str) -> None:
    area = {"unit": UNIT, "name": "Byn", "door_count": 9}
    assert system.call("POST", "campaign", "/areas", area).ok
    report = {"unit": UNIT, "arena": "door", "held_on": str(today()), "count": 100}
    token = take_area(system, link_token)["token"]
    assert system.call("POST", "campaign", "/conversations", report, token).ok


def count_free_areas(system: System) -> int:
    areas = system.call("GET", "campaign", f"/areas?unit={UNIT}&status=free").json()
    return len(areas["items"])


def test_withdrawal_voids_reports_and_frees_areas(
    page: Page, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    link_token = new_link(unit=UNIT, devices=3)["token"]
    for _ in range(3):
        report_and_take_area(embedded, link_token)
    sign_in(page, embedded, "union_leader", "kronoberg")
    page.route(
        "**/access/sessions?*",
        lambda route: route.continue_(url=route.request.url.replace("limit=500", "limit=2")),
    )
    page.goto("/doors")
    choose_more(page, "Telefoner")
    phones = row_of(page, "Volontärernas telefoner", "Tingsryd")
    expect(phones).to_have_count(3)
    dialog = page.get_by_role("dialog")
    click(phones.first, "Stäng av")
    dialog.get_by_label("med 100 samtal").check()
    check_accessibility(page)
    click(dialog, "Bekräfta")
    expect(page.get_by_text("Rapporterna är strukna, med 100 samtal.")).to_be_visible()
    assert conversations_on_board(embedded, UNIT) == 200
    assert count_free_areas(embedded) == 1
    click(phones.first, "Städa upp")
    dialog.get_by_label("Stryk rapporterna").check()
    dialog.get_by_label("Alla 3 telefoner").check()
    expect(dialog.get_by_label("med 200 samtal")).to_be_checked()
    click(dialog, "Bekräfta")
    expect(page.get_by_text("Rapporterna är strukna, med 200 samtal.")).to_be_visible()
    assert conversations_on_board(embedded, UNIT) == 0
    assert count_free_areas(embedded) == 3


def test_void_of_a_row_names_and_removes_what_the_row_shows(
    page: Page, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    area = {"unit": ROW_UNIT, "name": "Byn", "door_count": 9}
    assert embedded.call("POST", "campaign", "/areas", area).ok
    phone = take_area(embedded, new_link(unit=ROW_UNIT)["token"])

    def send(*items: dict[str, Any]) -> None:
        body = {"items": items}
        assert embedded.call("POST", "campaign", "/phone-reports", body, phone["token"]).ok

    send(*tallied_doors(ROW_UNIT, phone["area_id"], conversation=2, declined=1)["items"])
    send(phone_report(ROW_UNIT, arena="workplace", count=6))
    sign_in(page, embedded, "programme_officer", ROW_UNIT)
    page.goto("/doors/day")
    row = row_of(page, "Telefon för telefon", "Byn")
    expect(row).to_contain_text("varav 6 på annan plats")
    click(row, "Stryk rapporterna")
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("8 samtal och 3 knackningar")
    expect(dialog).to_contain_text("liksom samtalens ämnen")
    send(phone_report(ROW_UNIT, arena="workplace"))

    click(dialog, "Stryk rapporterna")

    expect(page.get_by_text("Rapporterna är strukna, med 8 samtal.")).to_be_visible()
    assert conversations_on_board(embedded, ROW_UNIT) == 1
