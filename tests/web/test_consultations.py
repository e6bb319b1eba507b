"""Members answer a question and report harassment. Officers follow up."""

import re
from typing import Any

from playwright.sync_api import Browser, Page, Route, expect

from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.answer_links import consultation_link_token
from tests.support.secret_mail import invitation_sent_to
from tests.web.conftest import add_authenticator, check, new_page, share_cookies, sign_in
from tests.web.menus import choose_more

BRANCH, DISTRICT = "2180", "gavleborg"
"""Gävle, which no other test uses."""

QUESTION = "Ska skoldagen börja senare?"
REPORT = "Det hände efter mötet i tisdags."


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=re.compile(f"^{name}(:|$)")).last.click()


def as_closed(route: Route) -> None:
    """Answer as the service does after the last day."""
    real: dict[str, Any] = route.fetch().json()
    counts = {"is_final": True, "answers": 8, "counts": [6, 2]} if "counts" in real else {}
    route.fulfill(json=real | {"status": "closed"} | counts)


def test_member_answers_once_and_officer_follows_turnout(
    browser: Browser, page: Page, embedded: System
) -> None:
    with new_page(browser, embedded) as phone:
        member = sign_in(phone, embedded, "member", BRANCH)
        sign_in(page, embedded, "programme_officer", BRANCH)
        embedded.settle()
        page.goto("/consultations")
        press(page, "Nytt rådslag")
        page.get_by_label("De väljer ett alternativ").check()
        page.get_by_label("Fråga", exact=True).fill(QUESTION)
        check(page)
        press(page, "Ställ frågan")
        expect(page.get_by_role("link", name="Se utskicket")).to_be_visible()
        asked = page.url.rpartition("/")[2]

        phone.goto(f"/me/consultations/{asked}")
        press(phone, "Nej")
        check(phone)
        press(phone, "Skicka svaret")
        expect(phone.get_by_text("Ditt svar är sparat.")).to_be_focused()

    link_token = consultation_link_token(embedded.running["access"], asked, member.member_id)
    token = ok(embedded.call("POST", "access", "/consultation-links/token", {"token": link_token}))[
        "token"
    ]
    again = embedded.call(
        "POST", "campaign", f"/consultations/{asked}/answers", {"option": 0}, token
    )
    assert again.status_code == 409
    stranger = Member(embedded, "1280")
    ok(stranger.use_code())
    embedded.settle()
    answer = {"consultation_id": asked, "option": 0}
    assert stranger.call("POST", "campaign", "/me/consultation-answers", answer).status_code == 403
    assert asked not in stranger.call("GET", "campaign", "/me/consultations").text

    page.reload()
    expect(page.locator(".turnout")).to_have_text("1 har svarat")
    page.route(re.compile(f"/campaign/consultations/{asked}"), as_closed, times=2)
    page.reload()
    expect(page.locator(".results b")).to_have_text([re.compile(r"6 \(75"), re.compile(r"2 \(25")])
    check(page)
    page.reload()
    choose_more(page, "Dra tillbaka")
    page.get_by_label("Skäl").fill("Fel vecka.")
    press(page, "Dra tillbaka")
    expect(page.get_by_text("Skälet: Fel vecka.")).to_be_visible()


def test_recipient_without_role_reads_report_with_passkey(
    browser: Browser, page: Page, embedded: System
) -> None:
    first, second = (Member(embedded, BRANCH, name=name) for name in ("Bo Ek", "Li Al"))
    named = {"members": [first.member_id, second.member_id]}
    ok(embedded.call("PUT", "membership", f"/units/{DISTRICT}/harassment-contacts", named))
    embedded.settle()
    second.appoint("registrar", BRANCH)
    of_district, reset = embedded.token(unit=DISTRICT), {"member_id": second.member_id}
    assert embedded.call("POST", "access", "/invitations", reset, of_district).status_code == 403
    sign_in(page, embedded, "member", BRANCH)
    page.goto("/me/details")
    press(page, "Anmäl trakasserier")
    page.get_by_label("Bo Ek och Li Al").check()
    page.get_by_label("Vad har hänt?").fill(REPORT)
    check(page)
    press(page, "Skicka anmälan")
    expect(page.get_by_text("Anmälan är skickad.")).to_be_visible()
    with new_page(browser, embedded) as chair:
        sign_in(chair, embedded, unit="SE")
        for outsider in (page, chair):
            outsider.goto("/harassment")
            expect(outsider.get_by_text("Du har inte fått några anmälningar.")).to_be_visible()

    ok(embedded.call("POST", "access", "/invitations", reset))
    embedded.settle()

    with new_page(browser, embedded) as own:
        add_authenticator(own)
        own.goto(f"/start#i={invitation_sent_to(embedded, first.email)}")
        expect(own.get_by_text("Mottagare av anmälningar om trakasserier")).to_be_visible()
        own.get_by_role("button", name="Skapa").click()
        own.wait_for_url("/me")
        ok(first.use_code())
        share_cookies(own, first)
        own.goto("/me/details")
        own.get_by_role("link", name="Läs anmälningar").click()
        own.get_by_role("dialog").get_by_role("button", name="nyckel").click()
        expect(own.locator(".letter")).to_have_text(REPORT)
        check(own)
        expect(own.get_by_text("Li Al behöver ditt godkännande")).to_be_visible()
        press(own, "Öppna anmälningarna")
        own.get_by_role("dialog").get_by_role("button", name="Öppna anmälningarna").click()
        expect(own.get_by_text("Anmälningarna är öppna igen.")).to_be_visible()
        expect(own.get_by_text("Li Al behöver ditt godkännande")).to_have_count(0)
