"""Members answer a question. Officers follow up."""

import re
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.answer_links import consultation_link_token
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.menus import choose_more

pytestmark = pytest.mark.extended

BRANCH = "2180"
"""Gävle, which no other test uses."""

QUESTION = "Ska skoldagen börja senare?"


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
        check_accessibility(page)
        press(page, "Ställ frågan")
        expect(page.get_by_role("link", name="Se utskicket")).to_be_visible()
        asked = page.url.rpartition("/")[2]

        phone.goto(f"/me/consultations/{asked}")
        press(phone, "Nej")
        check_accessibility(phone)
        unsaved_while_sending: list[str] = []

        def note_unsaved(route: Route) -> None:
            unsaved_while_sending.extend(phone.locator("[data-unsaved]").all_inner_texts())
            route.continue_()

        phone.route("**/me/consultation-answers", note_unsaved)
        press(phone, "Skicka svaret")
        expect(phone.get_by_text("Ditt svar är sparat.")).to_be_focused()
        assert unsaved_while_sending == ["Skickar svaret …"]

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
    check_accessibility(page)
    page.reload()
    choose_more(page, "Dra tillbaka")
    page.get_by_label("Skäl").fill("Fel vecka.")
    press(page, "Dra tillbaka")
    expect(page.get_by_text("Skälet: Fel vecka.")).to_be_visible()

    sign_in(page, embedded, "programme_officer", "gavleborg", home=BRANCH)
    page.goto("/consultations?list=local")
    expect(page.get_by_role("table", name="Lokala rådslag")).to_contain_text(QUESTION)


def test_failure_to_list_unanswered_results_is_shown(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "programme_officer", BRANCH)
    page.route(re.compile("unanswered=true"), lambda route: route.abort())
    page.goto("/consultations")
    expect(page.get_by_role("main").get_by_role("alert")).to_be_visible()
