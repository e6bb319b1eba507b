"""A welcome officer gives tasks and mentors, and a chair prepares nominations."""

from datetime import timedelta

from playwright.sync_api import Page, expect

from infra.clock import today
from tests.access.client import Member
from tests.conftest import System
from tests.web.conftest import check, sign_in
from tests.web.test_doors import click, row_of


def open_tab(page: Page, name: str) -> None:
    page.get_by_role("main").get_by_role("link", name=name).click()
    expect(page.locator(".tabs [aria-current]").filter(has_text=name)).to_be_visible()


def choose(page: Page, action: str, member: Member) -> None:
    click(page, action)
    page.get_by_role("dialog").get_by_role("searchbox").fill(member.name)
    click(page.get_by_role("dialog"), member.name)


def test_welcome_officer_gives_ends_and_evaluates_a_task(page: Page, embedded: System) -> None:
    unit, dialog = "1780", page.get_by_role("dialog")
    sign_in(page, embedded, "welcome_officer", unit)
    member = Member(embedded, unit, name="Vilma Villig", interests=["kultur"])
    page.goto("/posts")
    sections = page.get_by_role("navigation", name="Slags uppdrag").get_by_role("link")
    expect(sections).to_have_text(["Ideella uppdrag", "Mentorskap"])
    open_tab(page, "Vill ta uppdrag")
    choose(page, "Lägg till någon", member)
    expect(dialog.get_by_label("Ta ett ideellt uppdrag")).to_be_checked()
    click(dialog, "Spara")
    link = row_of(page, "Vill ta uppdrag", "Kultur").get_by_role("link", name=member.name)
    expect(link).to_have_attribute("href", f"/members/{member.member_id}")

    open_tab(page, "Lediga")
    click(page, "Nytt uppdrag")
    dialog.get_by_label("Vad ska göras?").fill("Ordna filmkväll")
    click(dialog, "Spara")
    click(page, "Ändra: Ordna filmkväll")
    dialog.get_by_label("Kultur").check()
    check(page)
    click(dialog, "Spara")
    expect(row_of(page, "Lediga", "Ordna filmkväll")).to_contain_text("1 medlem")
    click(page, "Ge till någon")
    click(dialog, f"{member.name} Har samma intresse")
    expect(page.get_by_text("Inget uppdrag är ledigt")).to_be_visible()
    click(page, "Ångra")
    expect(row_of(page, "Lediga", "Ordna filmkväll")).to_be_visible()
    open_tab(page, "Vill ta uppdrag")
    click(page, "Ge uppdrag")
    click(dialog, "Ordna filmkväll")
    expect(row_of(page, "Vill ta uppdrag", member.name)).to_contain_text("1 uppdrag")

    open_tab(page, "Pågående 1")
    click(page, "Utvärdera")
    dialog.get_by_label("Mycket bra").check()
    dialog.get_by_label("Erfarenheter").fill("Boka lokalen\ntidigt.")
    click(dialog, "Spara")
    expect(row_of(page, "Pågående", member.name)).to_contain_text("5 av 5")
    click(page, "Avsluta: Ordna filmkväll")
    click(dialog, "Avsluta uppdraget")
    open_tab(page, "Avslutade 1")
    expect(row_of(page, "Avslutade", member.name)).to_contain_text("Boka lokalen tidigt.")
    open_tab(page, "Lediga 1")
    click(page, "Dra tillbaka")
    click(dialog, "Dra tillbaka")
    expect(page.get_by_text("Inget uppdrag är ledigt")).to_be_visible()


def test_welcome_officer_pairs_mentor_and_mentee(page: Page, embedded: System) -> None:
    unit = "1781"
    sign_in(page, embedded, "welcome_officer", unit)
    mentor, mentee = (Member(embedded, unit, name=name) for name in ("Mona Van", "Nils Ny"))
    page.goto("/posts/mentors")
    choose(page, "Ny mentor", mentor)
    expect(row_of(page, "Mentorer", mentor.name)).to_contain_text("Ledig")
    choose(page, "Ge adept", mentee)
    expect(row_of(page, "Mentorer", mentor.name)).to_contain_text("1 adept")
    choose(page, "Ge adept", mentee)
    expect(page.locator(".notice")).to_contain_text("Medlemmen har redan en mentor")

    open_tab(page, "Adepter 1")
    expect(row_of(page, "Adepter", mentee.name)).to_contain_text(mentor.name)
    click(page, f"Avsluta: {mentee.name}")
    click(page.get_by_role("dialog"), "Avsluta")
    expect(page.get_by_text("Ingen har en mentor just nu")).to_be_visible()


def test_chair_records_election_and_candidate(page: Page, embedded: System) -> None:
    unit, dialog = "1782", page.get_by_role("dialog")
    chair = sign_in(page, embedded, "chair", unit)
    member = Member(embedded, unit, name="Karin Kassör", competences=["ekonomi"])
    page.goto("/posts")
    open_tab(page, "Valberedning")
    open_tab(page, "Går ut inom ett år")
    choose(page, "Registrera val", member)
    dialog.get_by_role("textbox", name="Uppdrag").fill("Revisor")
    dialog.get_by_label("Mandatet går ut").fill(str(today() + timedelta(days=90)))
    check(page)
    click(dialog, "Spara")
    expect(row_of(page, "Går ut inom ett år", member.name)).to_contain_text("Revisor")

    open_tab(page, "Kandidater")
    for each in (chair, member):
        choose(page, "Ny kandidat", each)
        expect(dialog.get_by_label("Kandidera")).to_be_checked()
        click(dialog, "Spara")
        expect(row_of(page, "Kandidater", each.name)).to_be_visible()
    page.get_by_role("link", name="Ekonomi (1)").click()
    expect(page.get_by_role("rowheader")).to_have_text([member.name])
    open_tab(page, "Ansvariga")
    expect(row_of(page, "Styrelsen", member.name)).to_contain_text("Revisor")
    open_tab(page, "Valberedning")
    open_tab(page, "Förtroendevalda 1")
    click(page, "Avsluta: Revisor")
    click(dialog, "Avsluta uppdraget")
    expect(page.get_by_text("Inga förtroendevalda är registrerade")).to_be_visible()
