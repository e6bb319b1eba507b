"""A welcome officer gives tasks and mentors, and a chair prepares nominations."""

from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import click, row_of
from tests.web.menus import choose_list, choose_more, open_place, open_tab
from tests.web.steps.members import add_interest
from tests.web.steps.roles import click_and_choose_member

pytestmark = pytest.mark.extended


def test_welcome_officer_gives_ends_and_evaluates_a_task(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    sign_in(page, embedded, "welcome_officer", unit)
    member = Member(embedded, unit, name="Vilma Villig", interests=["kultur"])
    page.goto("/")
    open_place(page, "Sysslor")
    choose_list(page, "Vill hjälpa till")
    click_and_choose_member(page, "Lägg till någon", member)
    expect(dialog.get_by_label("Ta en syssla")).to_be_checked()
    click(dialog, "Spara")
    link = row_of(page, "Vill hjälpa till", "Kultur").get_by_role("link", name=member.name)
    expect(link).to_have_attribute("href", f"/members/{member.member_id}")

    choose_list(page, "Lediga")
    click(page, "Ny syssla")
    dialog.get_by_label("Vad ska göras?").fill("Ordna filmkväll")
    dialog.get_by_label("Beskrivning").fill("Ring 070-174 06 05")
    click(dialog, "Spara")
    expect(dialog).to_contain_text("”070-174 06 05” ser ut som ett telefonnummer")
    dialog.get_by_label("Beskrivning").fill("En kväll i mars.")
    click(dialog, "Spara")
    choose_more(row_of(page, "Lediga", "En kväll i mars."), "Ändra")
    add_interest(page, "Kultur")
    check_accessibility(page)
    click(dialog, "Spara")
    expect(row_of(page, "Lediga", "Ordna filmkväll")).to_contain_text("1 medlem")
    click(page, "Ge till någon")
    click(dialog, f"{member.name} Har samma intresse")
    expect(page.get_by_text("Ingen syssla är ledig")).to_be_visible()
    click(page, "Ångra")
    expect(row_of(page, "Lediga", "Ordna filmkväll")).to_be_visible()
    choose_list(page, "Vill hjälpa till")
    click(page, "Ge en syssla")
    click(dialog, "Ordna filmkväll")
    expect(row_of(page, "Vill hjälpa till", member.name)).to_contain_text("1 uppdrag")

    choose_list(page, "Pågående")
    expect(page.get_by_role("button", name="Pågående (1)")).to_be_visible()
    click(page, "Utvärdera")
    dialog.get_by_label("Mycket bra").check()
    dialog.get_by_label("Erfarenheter").fill("Boka lokalen\ntidigt.")
    click(dialog, "Spara")
    expect(row_of(page, "Pågående", member.name)).to_contain_text("5 av 5")
    check_accessibility(page)
    choose_more(row_of(page, "Pågående", member.name), "Avsluta")
    click(dialog, "Avsluta sysslan")
    choose_list(page, "Avslutade")
    expect(page.get_by_role("button", name="Avslutade (1)")).to_be_visible()
    expect(row_of(page, "Avslutade", member.name)).to_contain_text("Boka lokalen tidigt.")
    choose_list(page, "Lediga")
    expect(page.get_by_role("button", name="Lediga (1)")).to_be_visible()
    check_accessibility(page)
    choose_more(row_of(page, "Lediga", "Ordna filmkväll"), "Dra tillbaka")
    click(dialog, "Dra tillbaka")
    expect(page.get_by_text("Ingen syssla är ledig")).to_be_visible()


def test_welcome_officer_pairs_mentor_and_mentee(page: Page, embedded: System) -> None:
    unit = unused_branch()
    sign_in(page, embedded, "welcome_officer", unit)
    mentor, mentee = (Member(embedded, unit, name=name) for name in ("Mona Van", "Nils Ny"))
    page.goto("/roles/tasks")
    choose_list(page, "Mentorer")
    click_and_choose_member(page, "Ny mentor", mentor)
    expect(row_of(page, "Mentorer", mentor.name)).to_contain_text("Ledig")
    click_and_choose_member(page, "Ge adept", mentee)
    expect(row_of(page, "Mentorer", mentor.name)).to_contain_text("1 adept")
    click_and_choose_member(page, "Ge adept", mentee)
    expect(page.locator(".toast")).to_contain_text("Medlemmen har redan en mentor")

    choose_list(page, "Adepter")
    expect(page.get_by_role("button", name="Adepter (1)")).to_be_visible()
    expect(row_of(page, "Adepter", mentee.name)).to_contain_text(mentor.name)
    choose_more(row_of(page, "Adepter", mentee.name), "Avsluta")
    click(page.get_by_role("dialog"), "Avsluta")
    expect(page.get_by_text("Ingen har en mentor just nu")).to_be_visible()


def test_chair_records_election_and_candidate(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    chair = sign_in(page, embedded, "chair", unit)
    member = Member(embedded, unit, name="Karin Kassör", competences=["ekonomi"])
    page.goto("/roles")
    open_tab(page, "Valberedning")
    choose_list(page, "Går ut inom ett år")
    click_and_choose_member(page, "Registrera val", member)
    dialog.get_by_role("textbox", name="Uppdrag").fill("Revisor")
    dialog.get_by_label("Utanför styrelsen").check()
    dialog.get_by_label("Mandatet går ut").fill(str(today() + timedelta(days=90)))
    check_accessibility(page)
    click(dialog, "Spara")
    expect(row_of(page, "Går ut inom ett år", member.name)).to_contain_text("Revisor")

    choose_list(page, "Kandidater")
    for candidate in (chair, member):
        click_and_choose_member(page, "Ny kandidat", candidate)
        expect(dialog.get_by_label("Kandidera")).to_be_checked()
        click(dialog, "Spara")
        expect(row_of(page, "Kandidater", candidate.name)).to_be_visible()
    page.get_by_role("link", name="Ekonomi (1)").click()
    expect(page.get_by_role("rowheader")).to_have_text([member.name])
    check_accessibility(page)
    open_tab(page, "Styrelsen")
    expect(row_of(page, "Utanför styrelsen", member.name)).to_contain_text("Revisor")
    open_tab(page, "Valberedning")
    choose_list(page, "Förtroendevalda")
    expect(page.get_by_role("button", name="Förtroendevalda (2)")).to_be_visible()
    choose_more(row_of(page, "Förtroendevalda", member.name), "Avsluta")
    click(dialog, "Avsluta uppdraget")
    expect(page.get_by_role("rowheader")).to_have_text([chair.name])


def test_chair_ticks_a_commitment_from_the_board(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", "1438")
    page.goto("/roles")
    wait_until_loaded(page)
    check_accessibility(page)
    page.get_by_role("link", name="Se åtagandena").click()
    page.get_by_role("button", name="Gjort:").first.click()
    expect(page.get_by_role("button", name="Inte gjort:")).to_have_count(1)
    check_accessibility(page)
    choose_list(page, str(today().year - 1))
    expect(page.get_by_text("0 av era egna")).to_be_visible()

    # A past year's commitment could not be ticked again, so it cannot be reopened.
    commitments = ok(embedded.call("GET", "membership", "/commitments?unit=1438"))["items"]
    key = next(commitment["key"] for commitment in commitments if commitment["fulfilled_on"])
    last_year = {"fulfilled_on": f"{today().year - 1}-12-31"}
    ok(embedded.call("POST", "membership", f"/units/1438/commitments/{key}", last_year))
    page.reload()
    expect(page.get_by_text("1 av era egna")).to_be_visible()
    expect(page.get_by_role("button", name="Inte gjort:")).to_have_count(0)
