"""An officer withdraws phones, voids their reports and frees their areas."""

from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from infra.clock import today
from tests.access.conftest import Device
from tests.conftest import System
from tests.web.conftest import check
from tests.web.test_officers import sign_in

UNIT = "2421"
"""Storuman, a branch that no other test uses."""


def report_and_take_area(system: System, key: str) -> None:
    phone = Device(system)
    phone.open(key)
    session = phone.token()
    area = {"unit": UNIT, "name": "Byn", "households": 9}
    assert system.call("POST", "campaign", "/areas", area).ok
    for path, body in (
        ("/conversations", {"arena": "door", "held_on": str(today()), "count": 100}),
        ("/areas/hand-out", {"assignee": session["subject"], "until": session["until"]}),
    ):
        assert system.call("POST", "campaign", path, {"unit": UNIT, **body}, session["token"]).ok


def count_conversations_and_free_areas(system: System) -> tuple[int, int]:
    system.settle()
    goal = system.call("GET", "metrics", f"/goals/conversations?unit={UNIT}").json()
    areas = system.call("GET", "campaign", f"/areas?unit={UNIT}&free=true").json()
    return goal["value"], len(areas["items"])


@pytest.mark.long
def test_withdrawal_voids_reports_and_frees_areas(
    page: Page, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    key = new_link(unit=UNIT, devices=3)["key"]
    for _ in range(3):
        report_and_take_area(embedded, key)
    sign_in(page, embedded, new_link(role="leader", unit=UNIT))
    page.goto(f"{embedded.url('access')}/behorighet")
    row = page.get_by_role("listitem").filter(has_text="Volontär").first
    row.get_by_role("button", name="Stäng av").click()
    row.get_by_label("Stryk rapporterna").check()
    check(page)
    row.get_by_role("button", name="Bekräfta").click()
    expect(row).to_contain_text("Strukna rapporter: 1. Frigjorda områden: 1.")
    assert count_conversations_and_free_areas(embedded) == (200, 1)
    row.get_by_role("button", name="Städa upp").click()
    row.get_by_label("Stryk rapporterna").check()
    row.get_by_label("Alla 3 telefoner").check()
    row.get_by_role("button", name="Bekräfta").click()
    expect(row).to_contain_text("Strukna rapporter: 2. Frigjorda områden: 2.")
    assert count_conversations_and_free_areas(embedded) == (0, 3)
