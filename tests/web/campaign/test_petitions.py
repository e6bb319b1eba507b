"""A branch gathers signatures, hands over the list, and tells the signers what came of it."""

from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.process import eventually
from tests.support.secret_mail import signature_link_sent_to, texts_sent_to
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.menus import choose_more
from tests.web.steps.petitions import sign_petition, start_petition

pytestmark = pytest.mark.extended

BRANCH = unused_branch()
DECISION = "https://example.org/beslut"


def test_petition_is_signed_listed_answered_and_counted(
    page: Page, browser: Browser, embedded: System
) -> None:
    email = f"{uuid4().hex}@example.se"
    sign_in(page, embedded, "programme_officer", BRANCH)
    page.goto("/")
    public = start_petition(page)
    page.get_by_role("link", name="Affisch").click()
    expect(page.locator(".poster .code")).to_be_visible()
    page.go_back()

    with new_page(browser, embedded) as phone:
        phone.goto(public)
        expect(phone.get_by_text("Det lämnas till regionen.")).to_be_visible()
        check_accessibility(phone)
        sign_petition(phone, embedded, "Siv Sen", email, may_contact=True)
        phone.reload()
        sign_petition(phone, embedded, "Musse Pigg", f"{uuid4().hex}@example.se")
        expect(phone.get_by_text("Med dig har 2 skrivit under.")).to_be_visible()

        page.get_by_role("button", name="Ange antal på papper").click()
        page.get_by_label("Antal namn på papper").fill("411")
        page.get_by_role("button", name="Spara").click()
        page.get_by_role("link", name="Namnlista").click()
        page.get_by_role("button", name="Ta bort: Musse Pigg").click()
        page.get_by_role("dialog").get_by_role("button", name="Ta bort").click()
        expect(page.locator(".names li")).to_have_text(["Siv Sen"])
        expect(page.locator(".names")).to_contain_text("412 underskrifter")
        page.locator(".back").click()
        choose_more(page, "Stäng uppropet")
        page.get_by_role("dialog").get_by_role("button", name="Stäng uppropet").click()
        page.get_by_role("button", name="Berätta hur det gick").click()
        page.get_by_label("Så gick det").fill(f"Bussen blir kvar. [Läs beslutet]({DECISION})")
        page.get_by_role("button", name="Skicka").click()
        eventually(lambda: "Bussen blir kvar." in texts_sent_to(embedded, email)[-1], "the outcome")
        assert f"Läs beslutet ({DECISION})" in texts_sent_to(embedded, email)[-1]
        expect(page.get_by_role("link", name="Läs beslutet")).to_have_attribute("href", DECISION)

        phone.goto("about:blank")
        phone.goto(signature_link_sent_to(embedded, email))
        expect(phone.locator(".description-list")).to_contain_text("Listan öppnades")
        check_accessibility(phone)
        phone.get_by_role("button", name="Ta bort min underskrift").click()
        phone.get_by_role("dialog").get_by_role("button", name="Ta bort min").click()
        expect(phone.get_by_text("Här finns ingen underskrift")).to_be_visible()
        embedded.settle()
        phone.get_by_role("link", name="Till uppropet").click()
        expect(phone.locator("main")).to_contain_text("411 har skrivit under")
        expect(phone.locator("main")).to_contain_text("Bussen blir kvar.")

    def is_counted() -> bool:
        counters = ok(embedded.call("GET", "metrics", f"/goals?unit={BRANCH}"))["counters"]
        return bool(counters["signatures"] == 411 and counters["prospects"] == 1)

    eventually(is_counted, "the board's figures")
