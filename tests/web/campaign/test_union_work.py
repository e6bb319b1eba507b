"""Story 9: a union leader's workplace, activity, conversations and contacts."""

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, expect_on_board, new_page, sign_in
from tests.web.controls import press, submit_form
from tests.web.menus import choose_more, open_place, open_tab
from tests.web.steps.goal_board import conversations_on_board

BRANCH = "2061"
"""Smedjebacken, which no other browser test uses."""

OFFICIALS_BRANCH = unused_branch()

CONSENT_AT = "2020-01-02T10:00:00Z"


def add_workplace_with_activity(page: Page) -> None:
    page.goto("/doors")
    page.get_by_role("link", name="Arbetsplatser").click()
    press(page, "Ny arbetsplats")
    page.get_by_role("textbox", name="Namn").fill("Lasaretet")
    submit_form(page)
    page.get_by_role("link", name="Lasaretet").click()
    press(page, "Planera möte här")
    page.get_by_role("dialog").locator("[name=title]").fill("Lunchmöte om scheman")
    submit_form(page)
    choose_more(page, "Byt namn")
    page.get_by_role("textbox", name="Namn").fill("Lasarettet, Smedjebacken")
    submit_form(page)
    expect(page.locator("h1")).to_have_text("Lasarettet, Smedjebacken")
    expect(page.get_by_role("link", name="Lunchmöte om scheman")).to_be_visible()


def report_and_correct(page: Page) -> None:
    press(page, "Rapportera samtal")
    page.get_by_label("Antal samtal").fill("41")
    page.get_by_text("Välj ämnen").click()
    page.get_by_label("Skola", exact=True).check()
    check_accessibility(page)
    submit_form(page)
    page.get_by_role("button", name="Rätta: 41 samtal").click()
    page.get_by_label("Antal samtal").fill("14")
    submit_form(page)
    expect(page.get_by_role("button", name="Rätta: 14 samtal")).to_be_visible()
    expect(page.get_by_role("cell", name="41", exact=True)).to_have_count(0)
    page.get_by_role("link", name="Arbetsplatser").click()
    row = page.get_by_role("row").filter(has_text="Lasarettet, Smedjebacken")
    expect(row.get_by_role("cell").last).to_have_text("14")


@pytest.mark.story(9)
def test_union_leader_works_with_a_workplace_and_contacts(
    browser: Browser, page: Page, embedded: System
) -> None:
    before = conversations_on_board(embedded, BRANCH)
    sign_in(page, embedded, "union_leader", BRANCH)
    add_workplace_with_activity(page)
    report_and_correct(page)
    open_place(page, "Medlemmar")
    open_tab(page, "Fackliga kontakter")
    expect(page.get_by_text("Ingen har sagt ja än")).to_be_visible()

    with new_page(browser, embedded) as own:
        member = sign_in(own, embedded, "member", BRANCH, name="Frida Fackprov", phone="0701740611")
        own.goto("/me/details")
        press(own, "Ja, kontakta mig")
        expect(own.get_by_text("Du har sagt ja.")).to_be_visible()
        page.reload()
        expect(page.get_by_role("row").filter(has_text=member.name)).to_contain_text(member.email)
        press(own, "Ta tillbaka mitt ja")
        own.get_by_role("heading", name="Vem har läst mina uppgifter?").click()
        expect(own.get_by_role("cell", name="Kontakt om fackligt arbete")).to_be_visible()
        expect(own.get_by_role("button", name="Ja, kontakta mig")).to_be_visible()
    page.reload()
    expect(page.get_by_text("Ingen har sagt ja än")).to_be_visible()

    expect_on_board(page, embedded, conversations=before + 14)
    expect(page.locator("a[href='/plan']")).to_have_count(0)


@pytest.mark.extended
def test_registrar_lists_the_union_officials(page: Page, embedded: System) -> None:
    for name, is_official in {"Olga Ombud": True, "Mats Medlem": False}.items():
        union = {"organisation": "Kommunal", "official": is_official, "consent_at": CONSENT_AT}
        Member(embedded, OFFICIALS_BRANCH, name=name, union=union)
    sign_in(page, embedded, "registrar", OFFICIALS_BRANCH)
    page.goto("/members")
    choose_more(page, "Fackliga uppdrag")

    expect(page.get_by_role("row", name="Olga Ombud")).to_contain_text("Kommunal")
    expect(page.get_by_text("Mats Medlem")).to_have_count(0)
    check_accessibility(page)
