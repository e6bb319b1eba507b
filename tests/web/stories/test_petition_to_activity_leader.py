"""Story 14: a petition brings a friend, who joins and later leads an activity."""

from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import today
from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.secret_mail import joining_code_sent_to, texts_sent_to
from tests.web import leaders
from tests.web.conftest import (
    check_accessibility,
    expect_on_board,
    new_page,
    share_cookies,
    sign_in,
)
from tests.web.controls import field, press, save
from tests.web.steps.activities import begin_planning
from tests.web.steps.joining import enter_code, invite_prospects, send_details, share
from tests.web.steps.mailbox import mailed_path
from tests.web.steps.petitions import DEMAND, sign_petition, start_petition

BRANCH = unused_branch()

MEMBER = "Maja Testdal"
SIGNER = "Sixten Uppman"
REPRESENTATIVE = "Rut Provlind"
FIRST_ACTIVITY = "Kvällsbussen i riksdagen"
SECOND_ACTIVITY = "Bussgruppen träffas"


def record_election(chair: Page) -> None:
    chair.goto("/roles/nominations")
    press(chair, "Registrera val")
    chair.get_by_role("dialog").get_by_role("searchbox").fill(REPRESENTATIVE)
    chair.get_by_role("dialog").get_by_role("button", name=REPRESENTATIVE).click()
    chair.locator("[name=title]").fill("Riksdagsledamot")
    field(chair, "Offentligt").check()
    save(chair, REPRESENTATIVE)


def plan_with_representative(chair: Page, phone: Page, system: System) -> str:
    """Return the activity's id."""
    sign_in(phone, system, "member", BRANCH, name=REPRESENTATIVE)
    record_election(chair)
    system.settle()
    leaders.offer_to_lead(phone)
    begin_planning(chair, FIRST_ACTIVITY)
    leaders.choose_representative(chair, REPRESENTATIVE)
    save(chair, "planera")
    leaders.accept_to_lead(phone, FIRST_ACTIVITY, is_public=True)
    link = chair.locator(".toast").get_by_role("link").get_attribute("href")
    return str(link).removeprefix("/activities/")


def accept_invitation_and_join(phone: Page, system: System, email: str) -> None:
    phone.goto(mailed_path(system, email, f"/mot-oss/{BRANCH}/"))
    assert f"Ledare: {REPRESENTATIVE}, Riksdagsledamot" in "".join(texts_sent_to(system, email))
    expect(phone.get_by_text(f"Leds av {REPRESENTATIVE}, Riksdagsledamot").first).to_be_visible()
    expect(phone.get_by_text("Mejlade vi inbjudan till dig?")).to_be_visible()
    check_accessibility(phone)
    press(phone, "Ja, anmäl mig")
    expect(phone.locator("h1")).to_contain_text("Vi ses")
    check_accessibility(phone)
    phone.get_by_role("link", name="Bli medlem").click()
    send_details(phone, SIGNER, email)
    enter_code(phone, joining_code_sent_to(system, email))
    phone.get_by_role("button", name="Till Min sida").click()
    phone.wait_for_url("/me")


def confirm_recruit(chair: Page) -> None:
    chair.goto("/members?list=unconfirmed")
    chair.get_by_role("link", name=SIGNER).click()
    expect(chair.locator("dt:text-is('Värvad av') + dd")).to_have_text(MEMBER)
    press(chair, "Bekräfta medlemmen")
    save(chair, "Medlemmen är bekräftad.", "Bekräfta medlemmen")


def plan_with_recruit(chair: Page) -> None:
    begin_planning(chair, SECOND_ACTIVITY)
    # The clock cannot be moved to the activity, so the activity has begun.
    for label, value in (("Dag", str(today())), ("Från", "00:00"), ("Till", "23:59")):
        field(chair, label).fill(value)
    leaders.choose_member(chair, SIGNER)
    save(chair, "planera")


def sign_up(phone: Page, member: Member) -> None:
    share_cookies(phone, member)
    phone.goto("/me/calendar")
    phone.get_by_role("button", name=f"Jag kommer: {SECOND_ACTIVITY}").click()
    expect(phone.locator(".toast")).to_contain_text("anmäld")


@pytest.mark.story(14)
def test_signer_joins_as_a_recruit_and_leads_an_activity(
    page: Page, browser: Browser, embedded: System
) -> None:
    email = f"{uuid4().hex}@example.se"
    sign_in(page, embedded, unit=BRANCH)
    page.goto("/doors")
    start_petition(page)
    with new_page(browser, embedded) as phone:
        member = sign_in(phone, embedded, "member", BRANCH, name=MEMBER)
        phone.goto("/me")
        link = share(phone, f"Dela: {DEMAND}")
    with new_page(browser, embedded) as phone:
        phone.goto(link)
        sign_petition(phone, embedded, SIGNER, email, may_contact=True)
    with new_page(browser, embedded) as phone:
        activity_id = plan_with_representative(page, phone, embedded)
    invite_prospects(page, activity_id, "1 intresserad får")

    # This visit has no personal link, so the credit must come from the signature.
    with new_page(browser, embedded) as recruit:
        accept_invitation_and_join(recruit, embedded, email)
        confirm_recruit(page)
        embedded.settle()
        plan_with_recruit(page)
        leaders.accept_to_lead(recruit, SECOND_ACTIVITY)
        with new_page(browser, embedded) as phone:
            sign_up(phone, member)
        leaders.tick_who_came(recruit, {MEMBER: True}, others=3)

    expect_on_board(
        page,
        embedded,
        signatures=1,
        members_recruited=1,
        local_activities=1,
        participants=2,
        guests=3,
    )
