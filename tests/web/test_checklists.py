"""The checklists of a new party and a new branch follow the data."""

from datetime import timedelta

from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation.clock import today
from tests.access.client import Member, signed_in
from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click, follow
from tests.web.steps.activities import call, create_activity
from tests.web.steps.first_day import FIRST_STEPS, expect_steps_done, set_contact_address
from tests.web.steps.roles import click_and_choose_member
from tests.web.steps.sign_in import new_device

BRANCH = "1781"


def plan_ready_course(page: Page) -> None:
    follow(page, "Till kurserna")
    click(page, "Planera kurstillfälle")
    page.get_by_label("Kurs", exact=True).select_option(label="Medlemsutbildning")
    page.get_by_label("Dag", exact=True).fill(str(today() + timedelta(days=9)))
    page.get_by_label("Lokal").fill("Folkets hus")
    click(page.get_by_role("dialog"), "Planera")
    page.wait_for_url("/courses/sessions/*")


def expect_no_checklist(page: Page) -> None:
    page.goto("/")
    page.wait_for_load_state("networkidle")
    expect(page.locator(".main-goals")).to_be_visible()
    expect(page.locator(FIRST_STEPS)).to_have_count(0)


def test_branch_checklist_leads_to_each_step(browser: Browser, empty_installation: System) -> None:
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", BRANCH)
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
        expect(page.locator(".notice")).to_contain_text(member.name)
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
        expect_no_checklist(page)


def test_branch_is_new_until_90_days_after_an_activity(
    browser: Browser, empty_installation: System
) -> None:
    def hold_activity(days_ago: int) -> None:
        path = create_activity(
            empty_installation, BRANCH, "Fika", str(today() - timedelta(days=days_ago))
        )
        call(empty_installation, f"{path}/attendance", {})

    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", BRANCH)
        hold_activity(89)
        expect_steps_done(page, empty_installation, 1)
        hold_activity(90)
        expect_no_checklist(page)


def test_register_step_needs_an_imported_member(
    browser: Browser, empty_installation: System
) -> None:
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "SE", source="import")
        Member(empty_installation, source="digital")
        signed_in(empty_installation, "chair", "SE", "1280", source="import")
        expect_steps_done(page, empty_installation, 0)
        Member(empty_installation, source="import")
        expect_steps_done(page, empty_installation, 1)
        page.goto("/")
        expect(page.locator(FIRST_STEPS)).to_be_visible()
        expect(page.locator(".main-goals")).to_be_visible()


def test_established_party_is_not_asked_for_chairs(
    browser: Browser, empty_installation: System
) -> None:
    path = create_activity(empty_installation, BRANCH, "Fika", str(today() - timedelta(days=90)))
    call(empty_installation, f"{path}/attendance", {})
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "SE")
        expect_steps_done(page, empty_installation, 0, total=6)
        expect(page.locator(".all-steps a[href*=chairs]")).to_have_count(0)


def test_skipped_steps_are_no_longer_read(browser: Browser, empty_installation: System) -> None:
    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", "varmland", home=BRANCH)
        expect_steps_done(page, empty_installation, 0, total=2)
        for title in ("Ange en kontaktadress", "Utse ordförande"):
            click(page, f"Hoppa över: {title}")
            expect(page.get_by_role("button", name=f"Lägg tillbaka: {title}")).to_be_visible()
        expect_no_checklist(page)
        read = page.evaluate(
            "performance.getEntriesByType('resource').map((request) => request.name)"
        )
        assert not [url for url in read if "/contact-address" in url or "status=held" in url]


def test_later_visit_reads_only_the_next_step(browser: Browser, empty_installation: System) -> None:
    def visit(step: int) -> list[str]:
        page.goto("/")
        expect(page.locator(".week")).to_contain_text(f"{step} av 7")
        page.wait_for_load_state("networkidle")
        read = page.evaluate(
            "performance.getEntriesByType('resource').map((request) => request.name)"
        )
        return [url for url in set(read) if url.split("/")[3] in SERVICES]

    with new_device(browser, empty_installation) as page:
        sign_in(page, empty_installation, "chair", BRANCH)
        visit(step=1)
        assert len(visit(step=1)) <= 18
        Member(empty_installation, BRANCH)
        empty_installation.settle()
        visit(step=2)
