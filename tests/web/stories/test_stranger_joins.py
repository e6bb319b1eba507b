"""Story 19: a stranger signs a petition, signs up for a meeting and joins. She types little."""

import re
from html import unescape
from pathlib import Path
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.conftest import System
from tests.support import fork_server
from tests.support.secret_mail import code_link_sent_to, texts_sent_to
from tests.web.conftest import check_accessibility, expect_on_board, new_page, sign_in
from tests.web.controls import save
from tests.web.page_scripts import SAFARI_15
from tests.web.steps.activities import begin_planning
from tests.web.steps.joining import send_details
from tests.web.steps.mailbox import wait_for_mail
from tests.web.steps.petitions import DEMAND, sign_petition, start_petition
from tests.web.steps.sign_in import create_passkey, new_device

NAME = "Lea Hassan"
ADDRESS = "lea@example.org"


def expect_preview(page: Page, path: str) -> None:
    """A chat app reads the page without running its script, and fetches the picture."""
    tags = dict(re.findall(r'"og:(\w+)" content="(.*)"', page.request.get(path).text()))
    assert unescape(tags["title"]) == DEMAND
    assert page.request.get(tags["image"]).headers["content-type"] == "image/png"


def send_signature(page: Page, name: str, address: str) -> None:
    page.get_by_label("Namn").fill(name)
    page.get_by_label("E-post").fill(address)
    page.get_by_role("button", name="Skriv under").click()
    expect(page.locator("h1")).to_have_text("Titta i din e-post")


@pytest.mark.story(19)
def test_stranger_signs_comes_and_joins_with_one_confirmation(
    browser: Browser, request: pytest.FixtureRequest, tmp_path: Path
) -> None:
    system: System = request.getfixturevalue("empty_installation")
    options = ["--name", "Karin Kommunsson", "--email", "karin@example.org", "--branch", "Malmö"]
    setup = fork_server.samtal(["setup", *options], tmp_path, system.running["access"].env)
    with new_device(browser, system) as chair, new_page(browser, system) as phone:
        create_passkey(chair, setup.stdout.strip(), "Ordförande i hela partiet")
        chair.goto("/?unit=1280")
        petition = start_petition(chair)
        begin_planning(chair, "Prata buss", "?unit=1280")
        save(chair, "planera")

        expect_preview(phone, petition)
        phone.goto(petition)
        send_signature(phone, NAME, ADDRESS)
        phone.goto(code_link_sent_to(system, ADDRESS))
        phone.get_by_role("button", name="Bekräfta underskriften").click()
        expect(phone.locator("h1")).to_have_text("Tack, Lea!")
        check_accessibility(phone)

        phone.get_by_role("link", name="Kom på mötet").click()
        phone.get_by_label("får spara mina uppgifter").check()
        phone.get_by_role("button", name="Jag kommer").click()
        phone.get_by_role("link", name="Bli medlem").click()
        phone.get_by_label("Födelsedatum").fill("2004-03-17")
        phone.get_by_label("Jag vill bli medlem").check()
        phone.get_by_role("button", name="Bli medlem").click()
        expect(phone.get_by_text("Vi mejlar dig om vad som händer nu.")).to_be_visible()
        assert phone.context.cookies() == []

        wait_for_mail(system, ADDRESS, "Prata buss")
        wait_for_mail(system, ADDRESS, "Välkommen som medlem")
        [welcome] = [text for text in texts_sent_to(system, ADDRESS) if "/start" in text]
        assert "tar vi bort medlemskapet" in welcome
        expect_on_board(chair, system, "unit=1280", signatures=1, members_total=2)


@pytest.mark.extended
def test_link_works_in_another_browser_and_confirms_only_that_one(
    page: Page, browser: Browser, embedded: System
) -> None:
    address = f"{uuid4().hex}@example.se"
    sign_in(page, embedded, "programme_officer", "1419")
    page.goto("/")
    petition = start_petition(page)
    page.goto(petition)
    send_signature(page, "<b>Siv</b> Sen", address)
    link = code_link_sent_to(embedded, address)

    with new_page(browser, embedded, reuse=False) as phone:
        phone.add_init_script(SAFARI_15)
        phone.goto(f"{link}).")
        expect(phone.get_by_text("<b>Siv</b> Sen")).to_be_visible()
        expect(phone.locator("h1")).to_have_text(DEMAND)
        check_accessibility(phone)
        phone.get_by_role("button", name="Bekräfta underskriften").click()
        expect(phone.get_by_text("Med dig har 1 skrivit under.")).to_be_visible()
        assert "#" not in phone.url

        phone.get_by_role("button", name="Inte du?").click()
        expect(phone.get_by_label("E-post")).to_have_value("")
        send_signature(phone, "Sam Sen", address)
        phone.goto(link)
        expect(phone.get_by_text("Länken är ofullständig, använd")).to_be_visible()

    page.get_by_role("button", name="få en ny kod").click()
    send_signature(page, "Sol Sen", address)


@pytest.mark.extended
def test_next_visitor_at_a_shared_device_finds_nothing(page: Page, embedded: System) -> None:
    address = f"{uuid4().hex}@example.se"
    sign_in(page, embedded, "programme_officer", "1419")
    page.goto("/")
    petition = start_petition(page)
    page.context.clear_cookies()
    page.goto(petition)
    sign_petition(page, embedded, "Sara Sen", address)
    other_tab = page.context.new_page()
    other_tab.goto("/bli-medlem/1419")
    page.get_by_role("link", name="Bli medlem").click()
    expect(page.get_by_role("textbox", name="E-post")).to_have_value(address)
    assert address not in page.evaluate("JSON.stringify([localStorage, sessionStorage])")

    page.go_back()
    expect(page.locator("[data-started]").get_by_label("E-post")).to_have_value("")
    page.goto("/bli-medlem/1419")
    for tab in (page, other_tab):
        expect(tab.locator("[data-started]").get_by_label("För- och efternamn")).to_have_value("")
        send_details(tab, "Sara Sen", address)  # It asks for a new code.


@pytest.mark.extended
def test_chosen_language_follows_the_visitor(page: Page) -> None:
    page.goto("/mot-oss/1419")
    page.get_by_role("button", name="English").click()
    page.get_by_role("link", name="Become a member").click()
    expect(page.get_by_label("Date of birth")).to_be_visible()
    page.goto("/mot-oss")
    expect(page.locator("h1")).to_have_text("Help change your town")
