"""A member reaches a human being."""

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import click, expect_toast

pytestmark = pytest.mark.extended

BRANCH = unused_branch()
ADDRESS = "styrelsen@example.org"

SHOWS_PHONE = {"shows_name": True, "shows_phone": True, "shows_email": False}


def set_scene(system: System, member: Member) -> None:
    def create(service: str, path: str, **body: object) -> None:
        ok(system.call("POST", service, path, {"unit": BRANCH, **body}))

    mentor = signed_in(system, "member", BRANCH, name="Åsa Provlind", phone="+46701740651")
    officer = signed_in(system, "member", BRANCH, name="Sara Testberg", phone="+46701740652")
    since = {"started_on": str(today())}
    for holder, role in ((mentor, "mentor"), (officer, "welcome_officer")):
        ok(holder.call("PATCH", "membership", "/me/visibility", SHOWS_PHONE))
        create("membership", "/roles", member_id=holder.member_id, role=role, **since)
    pair = {"mentor_id": mentor.member_id, "mentee_id": member.member_id}
    create("membership", "/mentorships", **pair, **since)
    create("membership", "/tasks", title="Koka kaffe", description="Tisdagar 18.30, en halvtimme.")
    create("mail", "/mailings", subject="Nytt i höst", text="Vi ses i **Folkets hus**.")
    ok(system.call("PUT", "membership", f"/units/{BRANCH}/contact-address", {"email": ADDRESS}))
    system.settle_mail()


def test_member_reaches_mentor_officer_and_branch(page: Page, embedded: System) -> None:
    set_scene(embedded, sign_in(page, embedded, "member", BRANCH, name="Omar Provberg"))
    people = page.locator(".card").filter(has_text="Dina kontakter").get_by_role("listitem")
    page.goto("/me")
    page.get_by_role("link", name="Åsa Provlind").click()
    expect(people).to_contain_text(["Åsa Provlind", "Sara Testberg", ADDRESS])
    expect(people.nth(1).get_by_role("link")).to_have_attribute("href", "tel:+46701740652")
    expect(people.first.get_by_role("link")).to_have_count(0)

    expect(page.get_by_text("Mentor och adept kan nå varandra när")).to_be_visible()
    page.get_by_role("heading", name="Det här visar du").click()
    page.get_by_role("switch", name="Visa min e-postadress").click()
    expect(page.get_by_role("switch", name="Visa min e-postadress")).to_be_checked()
    check_accessibility(page)
    expect(people.first.get_by_role("link")).to_have_attribute("href", "tel:+46701740651")
    page.goto("/me")
    call = page.get_by_role("link", name="Ring: Åsa Provlind")
    expect(call).to_have_attribute("href", "tel:+46701740651")
    wait_until_loaded(page)
    check_accessibility(page)
    page.goto("/me/calendar")
    click(page, "Läs: Nytt i höst")
    expect(page.get_by_role("dialog").locator("strong")).to_have_text("Folkets hus")
    check_accessibility(page)

    page.goto("/me/help")
    task = page.get_by_role("listitem").filter(has_text="Koka kaffe")
    expect(task).to_contain_text("Tisdagar 18.30, en halvtimme.")
    expect(task).to_contain_text("Fråga Sara Testberg, 070-174 06 52")
    check_accessibility(page)

    page.context.clear_cookies()
    page.goto(f"/mot-oss/{BRANCH}")
    expect(page.get_by_role("link", name=ADDRESS)).to_have_attribute("href", f"mailto:{ADDRESS}")
    check_accessibility(page)


def test_switch_keeps_choices_that_the_page_has_not_seen(page: Page, embedded: System) -> None:
    member = sign_in(page, embedded, "member", unused_branch())
    ok(member.call("PATCH", "membership", "/me/visibility", SHOWS_PHONE))
    page.goto("/me/details")
    page.get_by_role("heading", name="Det här visar du").click()
    phone = page.get_by_role("switch", name="Visa mitt telefonnummer")
    expect(phone).to_be_checked()
    wait_until_loaded(page)

    ok(member.call("PATCH", "membership", "/me/visibility", SHOWS_PHONE | {"shows_phone": False}))
    page.get_by_role("switch", name="Visa min e-postadress").click()
    expect(page.get_by_role("switch", name="Visa min e-postadress")).to_be_checked()
    expect(phone).not_to_be_checked()
    expect_toast(page, "Ditt val är sparat")
    expect(page.get_by_role("button", name="Ångra")).to_have_count(0)

    ok(member.call("PATCH", "membership", "/me/willingness", {"tasks": True, "offices": False}))
    page.get_by_role("switch", name="Förtroendeuppdrag").click()
    expect(page.get_by_role("switch", name="Förtroendeuppdrag")).to_be_checked()
    expect(page.get_by_role("switch", name="Sysslor")).to_be_checked()
