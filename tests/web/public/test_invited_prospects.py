"""A member asks a friend, and an officer invites prospects."""

from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import joining_code_sent_to, texts_sent_to
from tests.web.conftest import check_accessibility, new_page, share_cookies, sign_in
from tests.web.controls import field, press
from tests.web.menus import choose_more
from tests.web.steps.activities import plan_activity
from tests.web.steps.joining import enter_code, invite_prospects, prospects, send_details, share
from tests.web.steps.mailbox import mailed_path

pytestmark = pytest.mark.extended

# Vännäs and Vilhelmina, which no other browser test uses.
BRANCH = "2460"
OTHER_BRANCH = "2462"


def come_as_guest(page: Page, name: str, address: str, *, wants_mail: bool = False) -> None:
    page.get_by_label("Namn").fill(name)
    page.get_by_label("E-post").fill(address)
    page.get_by_label("får spara mina uppgifter").check()
    page.get_by_label("Mejla mig också").set_checked(wants_mail)
    check_accessibility(page)
    press(page, "Jag kommer")
    expect(page.locator("h1")).to_contain_text("Vi har fått ditt formulär")


def test_friend_comes_joins_later_and_is_credited(
    page: Page, browser: Browser, embedded: System
) -> None:
    address = f"{uuid4().hex}@example.se"
    plan_activity(embedded, BRANCH, "Språkkafé")
    maja = Member(embedded, BRANCH, name="Maja Testdal")
    ok(maja.use_code())
    share_cookies(page, maja)
    embedded.settle()
    page.goto("/me/calendar")
    press(page, "Språkkafé")
    from_dialog = share(page, "Fråga en vän: Språkkafé")
    page.keyboard.press("Escape")
    check_accessibility(page)
    page.goto("/me/help")
    link = share(page, "Dela: Språkkafé")
    check_accessibility(page)
    assert link == from_dialog
    assert maja.member_id not in link

    with new_page(browser, embedded) as friend:
        friend.goto(link)
        expect(friend.get_by_role("button", name="Jag kommer")).to_be_enabled()
        # The friend comes back later, in a tab that has never seen the link.
        friend.evaluate("sessionStorage.clear()")
        friend.goto(link.partition("#")[0])
        come_as_guest(friend, "Frej Vännman", address, wants_mail=True)
        friend.goto(mailed_path(embedded, address, f"/mot-oss/{BRANCH}#m="))
        press(friend, "Ja, mejla mig")
        expect(friend.locator("h1")).to_contain_text("Din e-postadress är bekräftad")
        check_accessibility(friend)
    with new_page(browser, embedded) as officer, new_page(browser, embedded) as friend:
        sign_in(officer, embedded, unit=BRANCH)
        invite_prospects(officer, plan_activity(embedded, BRANCH, "Bussen"), "1 intresserad får")
        eventually(lambda: "#i=" in texts_sent_to(embedded, address)[-1], "the invitation")
        friend.goto(mailed_path(embedded, address, f"/mot-oss/{BRANCH}/"))
        expect(friend.locator("h1")).to_have_text("Bussen")
        press(friend, "Nej, jag fick den av någon annan")
        expect(friend.get_by_label("Namn")).to_be_visible()
        friend.goto(f"/bli-medlem/{BRANCH}")
        send_details(friend, "Frej Vännman", address)
        enter_code(friend, joining_code_sent_to(embedded, address))
        expect(friend.get_by_role("button", name="Min sida")).to_be_visible()

        officer.goto("/members?list=unconfirmed")
        officer.get_by_role("link", name="Frej Vännman").click()
        expect(officer.get_by_role("link", name="Maja Testdal")).to_be_visible()


def test_person_from_paper_list_gets_mail_and_withdraws(
    page: Page, browser: Browser, embedded: System
) -> None:
    address = f"{uuid4().hex}@example.se"
    sign_in(page, embedded, unit=OTHER_BRANCH)
    page.goto("/calls?list=prospects")
    choose_more(page, "Lägg in från en papperslista")
    dialog = page.get_by_role("dialog")
    field(page, "Namn").fill("Cia Ceder")
    dialog.get_by_label("E-post").fill(address)
    press(page, "Lägg in")
    expect(dialog.get_by_role("alert")).to_contain_text("bara in den som har sagt ja")
    dialog.get_by_role("checkbox").check()
    press(page, "Lägg in")
    expect(dialog.locator("form").get_by_role("status")).to_contain_text("Cia Ceder är inlagd")
    expect(field(page, "Namn")).to_be_empty()
    expect(dialog.get_by_role("checkbox")).not_to_be_checked()
    check_accessibility(page)
    press(page, "Klar")

    choose_more(page, "Skriv till dem")
    expect(page.get_by_text("1 intresserad får mejlet")).to_be_visible()
    page.get_by_label("Ämne").fill("Nytt från oss")
    page.get_by_label("Text", exact=True).fill("Välkommen!")
    press(page, "Skicka …")
    press(page, "Skicka till 1")
    with new_page(browser, embedded) as phone:
        phone.goto(mailed_path(embedded, address, "/avregistrera#k="))
        expect(phone.locator("h1")).to_have_text("Vill du inte höra av oss?")
        check_accessibility(phone)
        press(phone, "Radera mina uppgifter")
        expect(phone.locator("h1")).to_have_text("Vi hör inte av oss igen")
    eventually(lambda: not prospects(embedded, OTHER_BRANCH), "the prospect is erased")
