"""Story 24: a newcomer is asked to pay, forgets next year, lapses, and is reinstated."""

from contextlib import closing
from datetime import date
from email.message import EmailMessage
from io import BytesIO
from pathlib import Path

import pytest
import zxingcpp
from PIL import Image
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support import fork_server
from tests.support.secret_mail import joining_code_sent_to
from tests.web.conftest import check_accessibility, expect_on_board, new_page
from tests.web.controls import click
from tests.web.steps.days import on_day, sign_in_again
from tests.web.steps.joining import enter_code, send_details
from tests.web.steps.mailbox import messages_about, wait_for_mail

YEAR = clock.today().year
BRANCH = "1280"
NAME = "Maja Ström"
EMAIL = "maja@example.se"
LINK = "https://pay.example/?amount=150&message=fee"


def read_mailbox(system: System) -> dict[str, EmailMessage]:
    """Return the mail by its id. The mailbox keeps it for a week, and the story takes two years."""
    return {mail["Message-ID"]: mail for mail in messages_about(system, "")}


def texts_to(address: str, received: dict[str, EmailMessage]) -> list[str]:
    own_mail = [mail for mail in received.values() if mail["To"] == address]
    return [mail.get_body(("plain",)).get_content() for mail in own_mail]


def record_fee(system: System, member_id: object, year: int) -> None:
    fee = {"paid_until": f"{year}-12-31"}
    ok(system.call("PATCH", "membership", f"/members/{member_id}", fee))


def join_and_pay(page: Page, system: System) -> None:
    page.goto(ADDRESSES["join"])
    page.locator("[data-started]").get_by_label("Kommun där du bor").select_option(BRANCH)
    send_details(page, NAME, EMAIL)
    enter_code(page, joining_code_sent_to(system, EMAIL))
    pay = page.get_by_role("link", name="Betala avgiften")
    expect(pay).to_have_attribute("href", LINK)
    wait_for_mail(system, EMAIL, LINK)
    page.get_by_role("button", name="Till Min sida").click()
    page.wait_for_url("/me")

    members = ok(system.call("GET", "membership", "/members"))["items"]
    [member_id] = [member["id"] for member in members if not member["paid_until"]]
    call = {"called_on": str(clock.today()), "answer": "reached"}
    ok(system.call("POST", "membership", f"/members/{member_id}/call-notes", {"call": call}))
    page.reload()
    expect(page.get_by_text("Vi har ingen betalning registrerad")).to_be_visible()
    expect(page.get_by_text("Ditt medlemskap bekräftas när")).to_have_count(0)
    expect(pay).to_have_attribute("href", LINK)
    expect(page.get_by_role("link", name="Börja: Lär känna partiet")).to_be_visible()
    expect(page.locator("main [data-variant=primary]")).to_have_text(["Betala avgiften"])
    check_accessibility(page)
    page.set_viewport_size({"width": 1280, "height": 800})
    [code] = zxingcpp.read_barcodes(Image.open(BytesIO(page.screenshot())))
    assert code.text == LINK

    record_fee(system, member_id, YEAR)
    page.reload()
    expect(page.locator("h1")).to_have_text("Hej Maja")
    expect(pay).to_have_count(0)


def remind(page: Page, system: System, treasurer: Member) -> None:
    record_fee(system, treasurer.member_id, YEAR + 2)
    sign_in_again(page, treasurer)
    page.goto("/")
    offer = page.get_by_role("button", name="Påminn en medlem om avgiften")
    offer.click()
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("1 medlem får mejlet")
    check_accessibility(page)
    click(dialog, "Skicka påminnelsen")
    wait_for_mail(system, EMAIL, "vi har ingen betalning registrerad")
    expect(offer).to_have_count(0)
    page.goto("/fees")
    click(page, "Påminn om avgiften")
    expect(dialog).to_contain_text("Redan påminda de senaste 30 dagarna: 1.")
    check_accessibility(page)


def end_membership(page: Page, system: System, registrar: Member) -> None:
    sign_in_again(page, registrar)
    page.goto("/fees?list=lapsed")
    click(page, "Avsluta förfallna medlemskap")
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("påminnelsen till någon av dem mejlades 20 mars")
    check_accessibility(page)
    click(dialog, "Avsluta medlemskapen")
    wait_for_mail(system, EMAIL, "Du är välkommen tillbaka")


def reinstate(page: Page, system: System, treasurer: Member) -> None:
    sign_in_again(page, treasurer)
    page.goto("/fees?list=ended")
    page.get_by_role("row", name=NAME).get_by_role("button").click()
    expect(page.get_by_text(f"{NAME} har betalat. Vill du")).to_be_visible()
    page.locator(".toast").get_by_role("button", name="Återställ").click()
    expect(page.get_by_text(f"{NAME} är medlem igen.")).to_be_visible()
    wait_for_mail(system, EMAIL, "du är medlem igen")
    expect_on_board(page, system, members_total=4, members_recruited=0)


@pytest.mark.story(24)
def test_member_is_asked_reminded_and_reinstated(browser: Browser, tmp_path: Path) -> None:
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        rule = {"needs_approval": False, "fee_text": "150 kr per år.", "payment_url": LINK}
        ok(system.call("PATCH", "membership", "/joining/rule", rule))
        treasurer = signed_in(system, "treasurer", BRANCH, None, paid_until=f"{YEAR}-12-31")
        registrar = signed_in(system, "registrar", BRANCH, None, paid_until=f"{YEAR + 1}-12-31")
        honorary = Member(system, BRANCH, paid_until=f"{YEAR}-12-31")
        exemption = f"/members/{honorary.member_id}/fee-exemption"
        ok(treasurer.call("PUT", "membership", exemption, {"is_fee_exempt": True}))
        with new_page(browser, system, reuse=False) as page:
            join_and_pay(page, system)
        received = read_mailbox(system)
    with on_day(browser, system, date(YEAR + 1, 3, 20)) as page:
        remind(page, system, treasurer)
    received |= read_mailbox(system)
    with on_day(browser, system, date(YEAR + 2, 2, 1)) as page:
        end_membership(page, system, registrar)
        received |= read_mailbox(system)
        assert sum(LINK in text for text in texts_to(EMAIL, received)) == 3
        reinstate(page, system, treasurer)
    received |= read_mailbox(system)
    subjects = [mail["Subject"] for mail in received.values() if mail["To"] == EMAIL]
    assert sum("Välkommen till" in subject for subject in subjects) == 1
    assert not [text for text in texts_to(honorary.email, received) if "avgift" in text]
