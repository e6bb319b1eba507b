"""A person's page: the register keeper's story, two officers at once, and what each role sees."""

import re
from datetime import timedelta
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Locator, Page, Route, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import Member, signed_in
from tests.conftest import System
from tests.web.conftest import (
    DESK,
    check_accessibility,
    expect_on_board,
    sign_in,
    wait_until_loaded,
)
from tests.web.controls import asked_about_input, press, submit
from tests.web.steps.goal_board import figures
from tests.web.steps.members import add_member, choose_more_option, choose_search_result, create

DISTRICT = "halland"
HOME = "1383"
NEW_HOME = "1381"
BRANCH = "1860"
"""Varberg, Laholm and Laxå are branches that no other browser test uses."""


def undo(page: Page) -> None:
    press(page.locator(".toast"), "Ångra")
    expect(page.locator(".toast")).to_contain_text("Ångrat.")


def end_membership(page: Page, reason: str) -> None:
    expect(page.get_by_label("Utträdesdag")).to_have_attribute("max", str(today()))
    page.get_by_label(reason).check()
    submit(page, "Avsluta medlemskapet", "Medlemskapet är avslutat.")


def details(page: Page) -> Locator:
    return page.locator("main .description-list")


def open_member(page: Page, name: str, search: str) -> None:
    page.goto("/members")
    page.get_by_role("searchbox").fill(search)
    press(page, "Sök")
    expect(page.locator("tbody tr")).to_have_count(1)
    page.get_by_role("link", name=name).click()
    expect(page.locator("h1")).to_have_text(name)


def correct_numbers(page: Page) -> None:
    press(page, "Ändra: Uppgifter")
    page.get_by_label("Telefon").fill("070-174 06 57")
    page.get_by_text("Välj intressen").click()
    page.get_by_role("checkbox", name="Bostad").check()
    page.get_by_label("Postnummer").fill("31431")
    page.get_by_role("combobox", name="Språk").select_option("Engelska")
    page.get_by_role("textbox", name="Personnummer").fill("19830417-5528")
    press(page, "Spara")
    expect(page.get_by_role("dialog").get_by_role("alert")).to_contain_text("kontrollsiffran")
    page.get_by_role("textbox", name="Personnummer").fill("19830417-5527")
    submit(page, "Spara", "Ändringen är sparad.")
    expect(details(page)).to_contain_text(re.compile(r"06 57.*314 31.*Engelska.*Bostad", re.DOTALL))
    expect(details(page)).not_to_contain_text("5527")
    press(page, "Visa: Personnummer")
    expect(details(page)).to_contain_text("19830417-5527")


@pytest.mark.story(2)
def test_register_keeper_corrects_moves_merges_ends_and_erases(
    page: Page, embedded: System
) -> None:
    long_ago = str(today() - timedelta(days=900))
    add_member(embedded, HOME, "Omar Provberg", phone="+46701740656")
    add_member(embedded, NEW_HOME, "Omar Prowberg", email="omar.provberg@example.org")
    add_member(embedded, HOME, "Greta Gammal", joined_on=long_ago, member_number="131507")
    add_member(embedded, HOME, "Gösta Gammal", joined_on=long_ago)
    page.set_viewport_size(DESK)
    sign_in(page, embedded, "registrar", DISTRICT, home="1380")
    home_board = figures(embedded, HOME)
    assert home_board["members_total"].value == 3
    assert home_board["members_recruited"].value == 1
    assert home_board["members_left"].value == 0
    new_home_board = figures(embedded, NEW_HOME)
    assert new_home_board["members_total"].value == 1
    assert new_home_board["members_recruited"].value == 1
    assert new_home_board["members_left"].value == 0
    open_member(page, "Omar Provberg", "provberg")
    correct_numbers(page)

    choose_more_option(page, "Flytta")
    choose_search_result(page, "laholm", "Laholm")
    submit(page, "Flytta", "flyttad till Laholm")
    expect(page.locator("h1 + p")).to_contain_text("Medlem i Laholm")

    choose_more_option(page, "Slå ihop")
    choose_search_result(page, "omar", "Omar Prowberg")
    page.get_by_label("Behåll post 1").check()
    submit(page, "Slå ihop", "sammanslagna")
    expect(details(page)).to_contain_text("omar.provberg@example.org")
    omar = page.url

    # The death is first recorded for the wrong one of the couple.
    for name, search in {"Greta Gammal": "131507", "Gösta Gammal": "gösta gammal"}.items():
        open_member(page, name, search)
        choose_more_option(page, "Avsluta medlemskapet")
        end_membership(page, "Avliden")
        expect(page.locator("main")).to_contain_text("Avled")
        if name == "Greta Gammal":
            undo(page)
            expect(page.locator("main")).not_to_contain_text("Avled")

    page.goto(omar)
    choose_more_option(page, "Lämna ut personens uppgifter")
    with page.expect_download() as download:
        press(page, "Hämta läsbar fil")
    assert "omar.provberg@example.org" in download.value.path().read_text("utf-8")
    choose_more_option(page, "Radera personen")
    press(page.get_by_role("dialog"), "Avsluta medlemskapet")
    end_membership(page, "Egen begäran")
    choose_more_option(page, "Radera personen")
    expect(page.get_by_role("dialog")).to_contain_text("går inte att ångra")
    submit(page, "Radera för alltid", "Personen raderas ")
    page.goto(omar)
    expect(page.locator("main")).to_contain_text("Vill du stoppa raderingen")
    erasure = f"/members/{urlsplit(omar).path.rpartition('/')[2]}/erase"
    assert embedded.call("POST", "membership", erasure, {}).ok
    page.reload()
    expect(page.locator("h1")).to_have_text("Personen finns inte i registret")

    # Only Greta remains. The duplicate is no recruit, and the death is no loss.
    home_board = figures(embedded, HOME)
    assert home_board["members_total"].value == 1
    assert home_board["members_recruited"].value == 1
    assert home_board["members_left"].value == 0
    new_home_board = figures(embedded, NEW_HOME)
    assert new_home_board["members_total"].value == 0
    assert new_home_board["members_recruited"].value == 0
    assert new_home_board["members_left"].value == 1
    expect_on_board(page, embedded, f"unit={HOME}", members_recruited=1, members_total=1)
    expect_on_board(page, embedded, f"unit={NEW_HOME}", members_total=0, members_left=1)


@pytest.mark.extended
def test_second_officer_is_told_and_overwrites_nothing(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", BRANCH)
    person = {"name": "Nora Nyfiken", "phone": "+46701740651"}
    consent = {"unit": BRANCH, "source": "conversation", "consent_at": rfc3339(now())}
    prospect = create(embedded, "membership", "/prospects", {**consent, **person})
    member = add_member(embedded, BRANCH, "Max Medlem", phone="+46701740652")
    second = page.context.new_page()
    for address in (f"/members/{member}", f"/prospects/{prospect}"):
        for tab, phone in ((page, "070-174 06 53"), (second, "070-174 06 54")):
            tab.goto(address)
            press(tab, "Ändra: Uppgifter")
            tab.get_by_label("Telefon").fill(phone)
        submit(page, "Spara", "Ändringen är sparad.")
        press(second, "Spara")
        expect(second.get_by_role("alert")).to_contain_text("Någon annan har just ändrat")
        check_accessibility(second)
        with asked_about_input(second, discard=True):
            press(second, "Avbryt")
        expect(details(second)).to_contain_text("070-174 06 53")
        undo(page)
        expect(details(page)).not_to_contain_text("070-174 06 53")

    press(page, "Anteckna telefonsamtal")
    page.get_by_label("Tackade nej").check()
    submit(page, "Spara", "Sparat")
    press(page, "Ta tillbaka nejet")
    submit(page, "Ta tillbaka nejet", "Ångrat.")
    expect(page.get_by_role("button", name="Anteckna telefonsamtal")).to_be_visible()


@pytest.mark.extended
def test_page_shows_each_role_what_its_scopes_allow(page: Page, embedded: System) -> None:
    contact = {"phone": "+46701740655", "email": "omar.i.laxa@example.org", "interests": ["skola"]}
    address = {"street": "Provgatan 12", "postal_code": "60300", "city": "Norrköping"}
    member = add_member(embedded, BRANCH, "Omar Provberg", **contact, **address)
    parts = (
        "070-174 06 55",
        "Anteckna telefonsamtal",
        "Provgatan 12",
        "Radera",
        "Kurser",
        "Bjud in",
    )
    for role, shown in {
        "union_leader": set(),
        "study_organiser": {"Kurser", "Bjud in"},
        "welcome_officer": {"070-174 06 55", "Anteckna telefonsamtal", "Bjud in"},
        "chair": set(parts),
    }.items():
        page.context.clear_cookies()
        sign_in(page, embedded, role, BRANCH)
        page.goto(f"/members/{member}")
        expect(page.locator("h1")).to_have_text("Omar Provberg")
        wait_until_loaded(page)
        expect(page.locator(".failure")).to_have_count(0)
        text = page.locator("main").text_content() or ""
        assert {part for part in parts if part in text} == shown, role
        assert "Omar" not in page.title()

    choose_more_option(page, "Avsluta medlemskapet")
    end_membership(page, "Obetald avgift")
    choose_more_option(page, "Registrera återinträde")
    expect(page.get_by_role("dialog")).to_contain_text("går inte att ångra")
    check_accessibility(page)
    submit(page, "Registrera återinträde", "Personen är medlem igen.")
    page.context.clear_cookies()
    sign_in(page, embedded, "registrar", "2584")
    page.reload()
    expect(page.locator("h1")).to_have_text("Du kan inte se den här personen")
    assert "Omar" not in page.content()


@pytest.mark.extended
def test_registrar_pseudonymises_a_protected_member(page: Page, embedded: System) -> None:
    member = add_member(embedded, BRANCH, "Sara Provdal")
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto(f"/members/{member}")

    choose_more_option(page, "Skyddade personuppgifter")
    check_accessibility(page)
    press(page.get_by_role("dialog"), "Ta ut ur Samtal")

    expect(page.locator("h1")).to_contain_text("Kodnamn")
    expect(page.locator(".toast")).to_contain_text("Anteckna kodnamnet")
    check_accessibility(page)
    assert "Sara" not in page.content()


@pytest.mark.extended
def test_branch_registrar_is_shown_whom_to_ask_for_move(page: Page, embedded: System) -> None:
    mover = signed_in(embedded, "registrar", DISTRICT, "1380", name="Rut Distriktsson")
    sign_in(page, embedded, "registrar", "1384")
    member = Member(embedded, "1384", name="Frida Flytt")
    page.goto(f"/members/{member.member_id}")

    choose_more_option(page, "Flytta")
    choose_search_result(page, "laholm", "Laholm")

    link = page.get_by_role("dialog").get_by_role("link", name=mover.email)
    expect(link).to_have_attribute("href", re.compile(f"^mailto:.*Laholm.*{member.member_id}"))
    check_accessibility(page)


@pytest.mark.extended
def test_registrar_fills_in_what_is_unknown_of_veteran(page: Page, embedded: System) -> None:
    veteran = add_member(embedded, BRANCH, "Vera Veteran", joined_on=None, source="import")
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto(f"/members/{veteran}")
    expect(details(page)).to_contain_text("Okänd dag")
    expect(page.locator("main")).not_to_contain_text(re.compile("1900|Inte än"))
    check_accessibility(page)

    page.get_by_role("button", name="Ändra").first.click()
    page.get_by_label("Födelsedag").fill("1961-04")
    page.get_by_label("Kön").select_option("Annat")
    page.get_by_role("textbox", name="Fackförbund").fill("Seko")
    page.get_by_label("Medlemmen har samtyckt").check()
    check_accessibility(page)
    submit(page, "Spara", "sparad")
    expect(details(page)).to_contain_text(re.compile(r"apr\. 1961.*Annat.*Seko", re.DOTALL))

    choose_more_option(page, "Rätta")
    page.get_by_label("Gick med").fill("1987")
    press(page.get_by_role("dialog"), "Spara")
    expect(page.locator("main")).to_contain_text("Medlem i Laxå sedan 1987")


@pytest.mark.extended
def test_officer_records_an_opt_out_given_by_telephone(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto(f"/members/{Member(embedded, BRANCH).member_id}")
    choose_more_option(page, "Notera nej till kontakt")
    dialog = page.get_by_role("dialog")
    press(dialog, "Notera nej till kontakt")
    expect(dialog).to_contain_text("Kryssa i minst ett val.")
    check_accessibility(page)
    dialog.get_by_label("Att bli uppringd").check()
    dialog.get_by_label("Utskick, inbjudningar").check()
    submit(page, "Notera nej till kontakt", "Medlemmens nej är noterat.")
    expect(details(page)).to_contain_text(re.compile(r"Nej till mejl\s*Noterat \d"))
    expect(page.get_by_role("main")).to_contain_text("Ring inte")


@pytest.mark.extended
def test_correction_keeps_a_source_that_is_not_in_use(page: Page, embedded: System) -> None:
    def drop_unions(route: Route) -> None:
        response = route.fetch()
        body = response.text().replace('"trade_unions":true', '"trade_unions":false')
        route.fulfill(response=response, body=body)

    address = f"/members/{add_member(embedded, BRANCH, 'Frans Facklig', source='union')}"
    sign_in(page, embedded, "registrar", BRANCH)
    page.route(address, drop_unions)
    page.goto(address)
    choose_more_option(page, "Rätta")
    expect(page.get_by_role("combobox", name="Kom in")).to_have_value("union")


@pytest.mark.extended
def test_picker_waits_for_the_rest_of_a_phone_number(page: Page, embedded: System) -> None:
    member = add_member(embedded, BRANCH, "Petra Provlund")
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto(f"/members/{member}")
    choose_more_option(page, "Slå ihop")
    dialog = page.get_by_role("dialog")
    status = dialog.locator("p[role=status]")
    dialog.get_by_role("searchbox").fill("Ingen Alls")
    expect(status).to_have_text("0 träffar")
    dialog.get_by_role("searchbox").fill("070-174 06 5")
    expect(status).to_be_empty()
