"""A district's chair supports its branches, and a branch's chair keeps its associations."""

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import asked_about_input
from tests.web.menus import choose_more

pytestmark = pytest.mark.extended


def join(system: System, unit: str, **personal: str) -> str:
    member = {"unit": unit, "joined_on": str(today()), "source": "digital", "name": "Kim Öst"}
    return str(system.call("POST", "membership", "/members", {**member, **personal}).json()["id"])


def test_agreement_is_recorded_ended_found_again_and_undone(page: Page, embedded: System) -> None:
    officer = join(embedded, "2321", name="Robin <b>Ås</b>", phone="+46701740612")
    role = {"unit": "2321", "role": "welcome_officer", "started_on": str(today())}
    assert embedded.call("POST", "membership", "/roles", {**role, "member_id": officer}).ok
    sign_in(page, embedded, unit="jamtland")
    page.goto("/units?list=support")
    expect(page.get_by_role("row", name="Åre")).to_contain_text("2 vakanta uppdrag")
    check_accessibility(page)
    page.get_by_role("link", name="Åre").click()
    holder = page.get_by_role("listitem").filter(has_text="Robin <b>Ås</b>")
    name = holder.get_by_role("link", name="Robin <b>Ås</b>")
    expect(name).to_have_attribute("href", f"/members/{officer}")
    expect(holder.get_by_role("link", name="070")).to_have_attribute("href", "tel:+46701740612")
    vacancy = page.get_by_role("listitem").filter(has_text="Facklig ledare")
    expect(vacancy.get_by_role("link", name="Vakant")).to_have_attribute("href", "/roles?unit=2321")
    check_accessibility(page)

    def agree(text: str) -> None:
        page.get_by_role("textbox", name="Vad kom ni överens om?").fill(text)
        page.get_by_role("button", name="Spara").click()

    page.get_by_role("button", name="Ny överenskommelse").click()
    agree("Ring 070-174 06 12")
    expect(page.get_by_role("alert")).to_contain_text("”070-174 06 12” ser ut som ett")
    agree("Fel enhet")
    page.get_by_role("button", name="Ångra").click()
    expect(page.get_by_text("Inga överenskommelser än")).to_be_visible()

    page.get_by_role("button", name="Ny överenskommelse").click()
    agree("Utse en facklig ledare")
    row = page.get_by_role("row", name="Utse en facklig ledare")
    row.get_by_role("button", name="Klart").click()
    expect(row).to_contain_text("Klar ")

    page.goto("/units?list=agreements")
    row.get_by_role("button", name="Öppna igen").click()
    expect(row).to_contain_text("Följ upp")


def test_branch_chair_creates_renames_and_closes_association(page: Page, embedded: System) -> None:
    def name_it(name: str) -> None:
        page.get_by_label("Föreningens namn").fill(name)
        page.get_by_role("button", name="Spara").click()

    sign_in(page, embedded, unit="2085")
    page.goto("/units")
    expect(page.get_by_text("Det finns inga föreningar här än")).to_be_visible()
    create = page.get_by_role("button", name="Skapa förening")
    row = page.locator("tbody tr")
    create.click()
    name_it("Centrum")
    choose_more(row, "Byt namn")
    name_it("Östra")
    expect(page.get_by_role("link", name="Östra")).to_be_visible()
    expect(row).not_to_contain_text("Inte igång")
    check_accessibility(page)
    create.click()
    name_it("östra")
    expect(page.get_by_role("alert")).to_contain_text("Namnet används redan")
    with asked_about_input(page, discard=True):
        page.get_by_role("button", name="Avbryt").click()

    [association] = embedded.call("GET", "membership", "/units?parent=2085").json()["items"]
    member = join(embedded, association["code"])
    choose_more(row, "Lägg ner")
    page.get_by_role("dialog").get_by_role("button", name="Lägg ner").click()
    expect(page.locator(".toast")).to_contain_text("Föreningen har 1 medlem.")
    expect(page.get_by_role("cell", name="+1")).to_be_visible()
    choose_more(row, "Lägg ner")
    expect(page.get_by_role("link", name="Visa medlemmarna")).to_be_visible()

    move = {"unit": "2085", "on": str(today())}
    assert embedded.call("POST", "membership", f"/members/{member}/transfer", move).ok
    page.goto("/units/2085")
    choose_more(row, "Lägg ner")
    page.get_by_role("dialog").get_by_role("button", name="Lägg ner").click()
    expect(page.get_by_text("Det finns inga föreningar här än")).to_be_visible()


def test_units_to_merge_with_are_in_the_programmes_alphabetical_order(
    page: Page, embedded: System
) -> None:
    # This is how an English browser compares texts, with Ö among the O's.
    page.add_init_script("""
        const english = new Intl.Collator("en");
        String.prototype.localeCompare = function (other) { return english.compare(this, other); };
    """)
    sign_in(page, embedded, unit="vasternorrland")
    page.goto("/units/2262")
    choose_more(page, "Slå ihop")
    expect(page.locator(".hits li").last).to_have_text("Örnsköldsvik")


def test_party_chair_adds_renames_moves_and_merges_branch(page: Page, embedded: System) -> None:
    def choose(opener: str, other: str) -> None:
        choose_more(page, opener)
        page.get_by_label("Sök på namn").fill(other)
        page.get_by_role("button", name=other, exact=True).click()

    sign_in(page, embedded, unit="SE")
    page.goto("/units/gotland")
    page.get_by_role("button", name="Skapa arbetarekommun").click()
    page.get_by_label("Namn", exact=True).fill("Fårö")
    page.get_by_role("button", name="Spara").click()
    page.get_by_role("link", name="Fårö").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Fårö")
    choose_more(page, "Byt namn")
    page.get_by_label("Namn", exact=True).fill("Norra Fårö")
    page.get_by_role("button", name="Spara").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Norra Fårö")
    code = page.url.rpartition("/")[2].partition("?")[0]
    assert code.startswith("faro-")
    member = join(embedded, code)

    choose("Flytta", "Kalmar län")
    page.get_by_role("dialog").get_by_role("button", name="Flytta").click()
    expect(page.locator("main > .heading")).to_contain_text("Kalmar län")

    choose("Slå ihop", "Borgholm")
    expect(page.get_by_role("dialog")).to_contain_text("Det går inte att ångra")
    page.get_by_role("dialog").get_by_role("button", name="Slå ihop").click()
    expect(page.locator(".toast")).to_contain_text("Norra Fårö har gått upp i Borgholm")
    assert embedded.call("GET", "membership", f"/members/{member}").json()["unit"] == "0885"
