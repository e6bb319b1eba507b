"""Every mailed code has a place to be typed, and the pages say what stops the mail."""

from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.secret_mail import (
    address_code_sent_to,
    code_link_sent_to,
    code_sent_to,
    joining_code_sent_to,
    texts_sent_to,
)
from tests.web.conftest import check_accessibility, new_page
from tests.web.steps.joining import enter_code, send_details
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

pytestmark = pytest.mark.extended

BRANCH = "2083"
"""Hedemora."""


def test_links_in_the_mails_take_the_codes(page: Page, embedded: System) -> None:
    member = Member(embedded, BRANCH)
    email = f"{uuid4().hex}@example.se"
    ok(member.use_code())
    token = member.session()["token"]
    ok(embedded.call("POST", "membership", "/me/address", {"email": email}, token))
    address_code = address_code_sent_to(embedded, email)
    code = member.new_code()

    page.goto(code_link_sent_to(embedded, member.email))
    page.get_by_label("E-postadress").fill(f" {member.email}\u200b")
    check_accessibility(page)
    expect(page.get_by_label("Kod")).to_have_value(code.replace(" ", ""))
    page.get_by_role("button", name="Logga in").click()
    expect(page.locator("h1")).to_contain_text("Hej")

    page.goto(code_link_sent_to(embedded, email))
    expect(page.get_by_label("Kod", exact=True)).to_have_value(address_code.replace(" ", ""))
    check_accessibility(page)
    page.get_by_role("dialog").get_by_role("button", name="Byt e-postadress").click()
    page.wait_for_url("/start?next=*")
    ask_for_code(page, email)
    enter_sign_in_code(page, code_sent_to(embedded, email))
    expect(page.locator(".description-list")).to_contain_text(email)


def test_fourth_form_mails_the_limit_and_first_code_works_elsewhere(
    page: Page, browser: Browser, embedded: System
) -> None:
    address = f"{uuid4().hex}@example.se"
    page.goto(f"/bli-medlem/{BRANCH}")
    for _ in range(3):
        send_details(page, "Siv Sen", f"{address}\u200b")
        expect(page.get_by_text("Leta efter vårt mejl")).to_be_visible()
        page.get_by_role("button", name="få en ny kod").click()
    page.reload()
    send_details(page, "Siv Sen", address)
    # The page must not reveal that the address has been used, so only a mail tells of the limit.
    expect(page.get_by_text("Leta efter vårt mejl")).to_be_visible()
    code = joining_code_sent_to(embedded, address)
    embedded.settle_mail()
    assert sum("fick ingen ny" in text for text in texts_sent_to(embedded, address)) == 1

    with new_page(browser, embedded) as phone:
        phone.goto("/bli-medlem")
        phone.get_by_role("button", name="Jag har redan en kod").click()
        phone.get_by_label("E-post").fill(address)
        check_accessibility(phone)
        enter_code(phone, code)
        expect(phone.get_by_text("Hedemora")).to_be_visible()
        phone.get_by_role("button", name="Till Min sida").click()
        expect(phone.locator("h1")).to_have_text("Hej Siv")


def test_link_in_another_tab_joins_and_moves_the_first_tab_on(page: Page, embedded: System) -> None:
    address = f"{uuid4().hex}@example.se"
    page.goto(f"/bli-medlem/{BRANCH}")
    send_details(page, "Tage Tabb", address)
    tab = page.context.new_page()
    tab.goto(code_link_sent_to(embedded, address))
    expect(tab.locator("main")).to_contain_text("Hedemora, med de här uppgifterna")
    tab.get_by_role("button", name="Bli medlem").click()
    expect(tab.get_by_role("button", name="Till Min sida")).to_be_visible()
    expect(page.locator("h1")).to_have_text("Tack, Tage!")


def test_pages_say_that_mail_is_stopped(page: Page, embedded: System) -> None:
    page.route("**/mail-status?*", lambda route: route.fulfill(json={"is_stopped": True}))
    page.goto("/start")
    ask_for_code(page, f"{uuid4().hex}@example.se")
    expect(page.get_by_role("alert")).to_contain_text("Vi kan inte skicka mejl just nu")
    check_accessibility(page)
    page.goto(f"/bli-medlem/{BRANCH}")
    send_details(page, "Siv Sen", f"{uuid4().hex}@example.se")
    expect(page.get_by_role("alert")).to_contain_text("Vi kan inte skicka mejl just nu")
    expect(page.get_by_text("Vi har skickat")).to_be_hidden()
    check_accessibility(page)
