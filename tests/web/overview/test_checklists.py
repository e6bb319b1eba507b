"""The first day's checklist follows the data, and stays in front of the goals until it is over."""

from datetime import timedelta

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import today
from tests.access.client import Member, signed_in
from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click, follow
from tests.web.steps.activities import call, create_activity
from tests.web.steps.first_day import (
    CHECKLIST,
    expect_goals_and_no_checklist,
    expect_steps_done,
    set_contact_address,
)
from tests.web.steps.roles import click_and_choose_member
from tests.web.steps.sign_in import new_device

pytestmark = pytest.mark.extended

BRANCH = "1781"
NEIGHBOUR = "1780"


def plan_ready_course(page: Page) -> None:
    follow(page, "Till kurserna")
    click(page, "Planera kurstillfälle")
    page.get_by_label("Kurs", exact=True).select_option(label="Medlemsutbildning")
    page.get_by_label("Dag", exact=True).fill(str(today() + timedelta(days=9)))
    page.get_by_label("Lokal").fill("Folkets hus")
    click(page.get_by_role("dialog"), "Planera")
    page.wait_for_url("/courses/sessions/*")


def test_branch_checklist_leads_to_each_step(browser: Browser, empty_installation: System) -> None:
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", BRANCH, is_first_day=True)
        expect_steps_done(page, empty_installation, 0)
        check_accessibility(page)
        member = Member(empty_installation, BRANCH, name="Mona Van")
        member.appoint("welcome_officer", BRANCH)
        expect_steps_done(page, empty_installation, 1)
        expect(page.get_by_text("vakant: verksamhetsansvarig, facklig ledare.")).to_be_visible()
        for role in ("programme_officer", "union_leader"):
            member.appoint(role, BRANCH)
        create_activity(empty_installation, BRANCH, "Fika", str(today() + timedelta(days=3)))
        expect_steps_done(page, empty_installation, 3)
        plan_ready_course(page)
        expect_steps_done(page, empty_installation, 4)
        follow(page, "Till mentorerna")
        click_and_choose_member(page, "Ny mentor", member)
        expect(page.locator(".toast")).to_contain_text(member.name)
        expect_steps_done(page, empty_installation, 5)
        district = {"email": "distriktet@example.org"}
        assert empty_installation.call(
            "PUT", "membership", "/units/varmland/contact-address", district
        ).ok
        set_contact_address(page, before="Ärvd från Värmland")
        expect_steps_done(page, empty_installation, 6)
        follow(page, "Till sysslorna")
        click(page, "Ny syssla")
        page.get_by_label("Vad ska göras?").fill("Koka kaffe")
        page.get_by_label("Beskrivning").fill("Före varje möte.")
        click(page, "Spara")
        expect(page.get_by_role("dialog")).to_have_count(0)
        expect_goals_and_no_checklist(page)


def test_branch_is_new_until_90_days_after_an_activity(
    browser: Browser, empty_installation: System
) -> None:
    def hold_activity(days_ago: int) -> None:
        path = create_activity(
            empty_installation, BRANCH, "Fika", str(today() - timedelta(days=days_ago))
        )
        call(empty_installation, f"{path}/attendance", {})

    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", BRANCH, is_first_day=True)
        hold_activity(89)
        expect_steps_done(page, empty_installation, 1)
        hold_activity(90)
        expect_goals_and_no_checklist(page)


def test_register_step_needs_an_imported_member(
    browser: Browser, empty_installation: System
) -> None:
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "SE", source="import", is_first_day=True)
        Member(empty_installation, source="digital")
        signed_in(empty_installation, "chair", "SE", "1280", source="import")
        expect_steps_done(page, empty_installation, 0)
        Member(empty_installation, source="import")
        expect_steps_done(page, empty_installation, 1)


def test_party_keeps_its_checklist_despite_old_activities(
    browser: Browser, empty_installation: System
) -> None:
    path = create_activity(empty_installation, BRANCH, "Fika", str(today() - timedelta(days=90)))
    call(empty_installation, f"{path}/attendance", {})
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "SE", is_first_day=True)
        expect_steps_done(page, empty_installation, 0)


def test_only_the_units_own_chair_gets_the_checklist(
    browser: Browser, empty_installation: System
) -> None:
    with new_device(browser, empty_installation) as page:
        for role, unit in (("welcome_officer", BRANCH), ("chair", "varmland")):
            sign_in(page, empty_installation, role, unit, home=BRANCH, is_first_day=True)
            page.goto(f"/?unit={BRANCH}")
            expect(page.locator(".main-goals")).to_be_visible()
            expect(page.locator(CHECKLIST)).to_have_count(0)


def test_finished_checklist_returns_by_undo_but_not_when_a_step_comes_undone(
    browser: Browser, empty_installation: System
) -> None:
    signed_in(empty_installation, "chair", BRANCH)
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "varmland", home=BRANCH, is_first_day=True)
        expect_steps_done(page, empty_installation, 1, total=2)
        click(page, "Hoppa över: Ange en kontaktadress")
        expect(page.locator(".main-goals")).to_be_visible()
        click(page, "Ångra")
        expect(page.locator(CHECKLIST)).to_contain_text("1 av 2 steg klara")
        click(page, "Hoppa över: Ange en kontaktadress")
        expect(page.locator(".main-goals")).to_be_visible()

    # This branch now has a member but no chair, so the step of appointing chairs is undone.
    Member(empty_installation, NEIGHBOUR)
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "varmland", home=BRANCH, is_first_day=True)
        empty_installation.settle()
        expect_goals_and_no_checklist(page)
