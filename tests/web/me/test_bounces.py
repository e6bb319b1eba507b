"""The bounce flag on an e-mail address is seen, and can be removed."""

from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339
from tests.access.client import Member, ok
from tests.conftest import System
from tests.membership.factories.mail import flag_address
from tests.support.branches import unused_branch
from tests.support.process import eventually
from tests.support.secret_mail import address_code_sent_to
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import expect_toast, press_action

pytestmark = pytest.mark.extended

BRANCH = unused_branch()
WARNING = "har kommit tillbaka flera gånger"


def test_member_removes_the_flag_with_a_code(page: Page, embedded: System) -> None:
    member = sign_in(page, embedded, "member", BRANCH)
    flag_address(embedded, member.member_id)
    for path in ("/me", "/me/details"):
        page.goto(path)
        expect(page.get_by_text(WARNING)).to_contain_text(member.email)
    check_accessibility(page)

    press_action(page, "Adressen fungerar")
    press_action(page, "Skicka kod")
    page.get_by_label("Kod", exact=True).fill(address_code_sent_to(embedded, member.email))
    press_action(page, "Bekräfta din adress")

    expect_toast(page, "Du får våra mejl igen.")
    expect(page.get_by_text(WARNING)).to_have_count(0)


def test_sign_in_code_removes_the_flag(embedded: System) -> None:
    member = Member(embedded, BRANCH)
    flag_address(embedded, member.member_id)
    ok(member.use_code())
    eventually(
        lambda: not ok(member.call("GET", "membership", "/me"))["email_bounced"],
        "the flag is removed",
    )


def test_officer_removes_the_flag(page: Page, embedded: System) -> None:
    body = {"unit": BRANCH, "name": "Rut Retur", "email": f"{uuid4().hex}@example.se"}
    body |= {"source": "conversation", "consent_at": rfc3339(now())}
    people = {
        "members": Member(embedded, BRANCH).member_id,
        "prospects": ok(embedded.call("POST", "membership", "/prospects", body))["id"],
    }
    sign_in(page, embedded, unit=BRANCH)
    for kind, person_id in people.items():
        flag_address(embedded, person_id)
        page.goto(f"/{kind}/{person_id}")
        expect(page.get_by_text(WARNING)).to_be_visible()
        check_accessibility(page)
        press_action(page, "Skicka mejl igen")
        press_action(page.get_by_role("dialog"), "Skicka mejl igen")
        expect_toast(page, "Adressen får mejl igen.")
        expect(page.get_by_text(WARNING)).to_have_count(0)
