"""The treasurer, the secretary and the nominating committee at work."""

from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import click, row_of
from tests.web.menus import choose_more
from tests.web.steps.members import open_list
from tests.web.steps.roles import click_and_choose_member

pytestmark = pytest.mark.extended


@pytest.mark.parametrize(
    ("role", "places"),
    [
        ("secretary", ["/members", "/mailings", "/activities"]),
        ("treasurer", ["/members"]),
        ("nominating_committee", ["/members", "/roles/nominations"]),
    ],
)
def test_no_place_in_the_menu_refuses_the_role(
    page: Page, embedded: System, role: str, places: list[str]
) -> None:
    sign_in(page, embedded, role, "1783")
    with_refusals: list[str] = []
    page.on(
        "response",
        lambda response: with_refusals.append(response.url) if response.status == 403 else None,
    )

    for place in ("/", *places):
        page.goto(place)
        wait_until_loaded(page)

    links = page.locator("nav.menu a").all()
    assert [link.get_attribute("href") for link in links] == ["/", "/goals", *places]
    assert not with_refusals


def test_treasurer_records_undoes_and_corrects_a_payment(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    member = Member(embedded, unit, name="Sune Sen", paid_until=str(today() - timedelta(days=61)))
    sign_in(page, embedded, "treasurer", unit, paid_until=str(today()))
    page.goto("/fees")
    expect(row_of(page, "Obetald avgift", member.name)).to_be_visible()
    check_accessibility(page)

    click(page, f"Markera betald: {member.name}")
    expect(page.get_by_text("Ingen är sen med avgiften")).to_be_visible()
    click(page, "Ångra")
    expect(row_of(page, "Obetald avgift", member.name)).to_be_visible()

    click_and_choose_member(page, "Sök medlem", member)
    dialog.get_by_label("Avgiften betald till").fill(f"{today().year + 5}-06-30")
    click(dialog, "Spara")
    open_list(page, "Betald", 2)
    expect(row_of(page, "Betald", member.name)).to_contain_text(str(today().year + 5))


def test_treasurer_reinstates_and_exempts(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    member = Member(embedded, unit, name="Sune Sen")
    departure = {"left_on": str(today()), "reason": "unpaid"}
    assert embedded.call("POST", "membership", f"/members/{member.member_id}/leave", departure).ok
    sign_in(page, embedded, "treasurer", unit)
    page.goto("/fees?list=ended")

    click(page, f"Markera betald: {member.name}")
    open_list(page, "Att återställa", 1)
    click(page, f"Återställ: {member.name}")
    open_list(page, "Betald", 1)
    click(page, f"Ändra: {member.name}")
    dialog.get_by_label("Avgiftsbefriad").check()
    expect(dialog.get_by_label("Avgiften betald till")).to_be_hidden()
    click(dialog, "Spara")
    open_list(page, "Avgiftsbefriad", 1)
    expect(row_of(page, "Avgiftsbefriad", member.name)).to_be_visible()


def test_member_nominates_and_committee_finds_the_nominee(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    nominee = Member(embedded, unit, name="Nora Norén")
    namesake = Member(embedded, unit, name="Nora Maria Norén")
    sign_in(page, embedded, "member", unit, name="Frida Förslag")
    page.goto("/me/help")
    click(page, "Nominera någon")
    dialog.get_by_label("Vem?").fill("nora noren")
    dialog.get_by_label("Uppdrag").fill("Revisor")
    dialog.get_by_label("Varför?").fill("Hon är noggrann.")
    expect(dialog.get_by_label("Enhet")).to_have_value(unit)
    check_accessibility(page)
    click(dialog, "Skicka nomineringen")
    expect(page.get_by_text("Nomineringen är skickad")).to_be_visible()

    sign_in(page, embedded, "nominating_committee", unit)
    page.goto("/roles/nominations")
    row = row_of(page, "Nominerade", "Hon är noggrann.")
    expect(row).to_contain_text("Frida Förslag")
    click(page, "Hitta i registret")
    click(dialog, namesake.name)
    click(dialog, "Ja, visa uppgifterna")
    expect(row).to_contain_text(namesake.email)
    choose_more(row, "Välj en annan medlem")
    click(dialog, nominee.name)
    click(dialog, "Ja, visa uppgifterna")
    expect(row).to_contain_text(nominee.email)
    check_accessibility(page)
    choose_more(row, "Ta bort")
    click(dialog, "Ta bort")
    expect(page.get_by_text("Ingen är nominerad än")).to_be_visible()
