"""The links that fill in a code for signing in, or for a new e-mail address, wait for a tap."""

from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.secret_mail import address_code_sent_to, code_link_sent_to, code_sent_to
from tests.web.conftest import check_accessibility
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

pytestmark = pytest.mark.extended

BRANCH = unused_branch()


def test_link_signs_in_with_one_tap_and_leads_on(page: Page, embedded: System) -> None:
    member = Member(embedded, BRANCH)
    page.goto("/start?next=%2Fme%2Fdetails")
    ask_for_code(page, member.email)
    expect(page.get_by_role("button", name="Skicka en ny kod")).to_be_visible()
    code = code_sent_to(embedded, member.email)

    page.goto(code_link_sent_to(embedded, member.email))
    expect(page.get_by_label("E-postadress")).to_have_value(member.email)
    expect(page.get_by_label("Kod")).to_have_value(code.replace(" ", ""))
    check_accessibility(page)
    page.get_by_role("button", name="Logga in").click()

    expect(page.locator(".description-list")).to_contain_text(member.email)
    assert page.evaluate("localStorage.getItem('asked_for_code')") is None


def test_link_for_a_new_address_survives_signing_in(page: Page, embedded: System) -> None:
    member = Member(embedded, BRANCH)
    email = f"{uuid4().hex}@example.se"
    ok(member.use_code())
    token = member.session()["token"]
    ok(embedded.call("POST", "membership", "/me/address", {"email": email}, token))
    code = address_code_sent_to(embedded, email)

    page.goto(code_link_sent_to(embedded, email))
    ask_for_code(page, member.email)
    enter_sign_in_code(page, code_sent_to(embedded, member.email))

    expect(page.get_by_label("Kod", exact=True)).to_have_value(code.replace(" ", ""))
    check_accessibility(page)
    page.get_by_role("dialog").get_by_role("button", name="Byt e-postadress").click()
    page.wait_for_url("/start?next=*")
    ask_for_code(page, email)
    enter_sign_in_code(page, code_sent_to(embedded, email))
    expect(page.locator(".description-list")).to_contain_text(email)
