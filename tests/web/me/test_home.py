"""A member's first page, and the conversation report that starts there."""

from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import expect_toast, press
from tests.web.steps.conversations import report_from_home
from tests.web.steps.goal_board import conversations_on_board

pytestmark = pytest.mark.extended

BRANCH = unused_branch()

SMALLEST_TEXT = """() => Math.min(...[...document.querySelectorAll("body *")]
  .filter((element) => element.innerText?.trim() && element.checkVisibility())
  .map((element) => Number.parseFloat(getComputedStyle(element).fontSize)))"""


def fill_branch(system: System, member: Member) -> None:
    """Give the member a mentor, a course, a template, and more activities than the page shows."""

    def create(service: str, path: str, **body: object) -> str:
        return str(ok(system.call("POST", service, path, body))["id"])

    mentor = Member(system, BRANCH, name="Åsa Holm", phone="0701740651", joined_on=str(today()))
    ok(mentor.use_code())
    shown = {"shows_name": True, "shows_phone": True, "shows_email": True}
    for person in (mentor, member):
        ok(person.call("PATCH", "membership", "/me/visibility", shown))
    since = {"unit": BRANCH, "started_on": str(today())}
    create("membership", "/roles", member_id=mentor.member_id, role="mentor", **since)
    pair = {"mentor_id": mentor.member_id, "mentee_id": member.member_id}
    create("membership", "/mentorships", **pair, **since)
    here = {"unit": BRANCH, "mode": "physical", "place": "Folkets hus"}
    course = create(
        "training", "/courses", unit=BRANCH, kind="member_education", title="Medlemsutbildning"
    )
    day = str(today() + timedelta(days=14))
    seats = {"course_id": course, "capacity": 6, "mode": "physical", "starts_on": day}
    create("training", "/sessions", unit=BRANCH, municipality=BRANCH, **seats)
    for days, title in enumerate(["Dörrkväll", "Vi pratar om bussarna", "Fika", "Torgmöte"], 1):
        start = now() + timedelta(days=days)
        times = {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=2))}
        create("campaign", "/activities", **here, **times, kind="theme_meeting", title=title)
    template = {"kind": "social", "title": "Fika och politik", "members_may_host": True}
    create("campaign", "/templates", unit=BRANCH, **template)
    ok(member.call("PUT", "training", "/me/introduction", {"is_completed": True}))
    system.settle()


def test_home_fits_on_one_phone_screen_with_readable_text(page: Page, embedded: System) -> None:
    joined_on = str(today() - timedelta(days=40))
    member = sign_in(page, embedded, "member", BRANCH, name="Maja Dahl", joined_on=joined_on)
    fill_branch(embedded, member)
    page.set_viewport_size({"width": 390, "height": 844})
    page.goto("/me")
    expect(page.get_by_role("button", name="Anmäl mig")).to_be_visible()
    expect(page.get_by_role("link", name="Ring: Åsa Holm")).to_be_visible()
    expect(page.get_by_role("link", name="Ordna", exact=True)).to_be_visible()
    expect(page.get_by_role("listitem")).to_have_count(6)
    expect(page.locator(".cover b")).to_contain_text("1 ny")
    wait_until_loaded(page)

    assert page.evaluate("document.documentElement.scrollHeight") == 844
    assert page.evaluate(SMALLEST_TEXT) == 16
    expect(page.locator("[data-variant=primary]")).to_have_text(["Jag har haft ett samtal"])
    check_accessibility(page)
    page.emulate_media(color_scheme="dark")
    check_accessibility(page)


def test_home_shows_own_signups_although_other_activities_come_first(
    page: Page, embedded: System
) -> None:
    unit = unused_branch()
    member = sign_in(page, embedded, "member", unit)
    embedded.settle()
    for days, title in enumerate(["Fika", "Torgmöte", "Min cirkel", "Min dörrkväll"], 1):
        start = now() + timedelta(days=days)
        times = {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=2))}
        body = {"unit": unit, "kind": "theme_meeting", "mode": "physical", "place": "Ugglan"}
        activity = ok(
            embedded.call("POST", "campaign", "/activities", {**body, **times, "title": title})
        )
        if title.startswith("Min"):
            ok(member.call("POST", "campaign", "/me/signups", {"activity_id": activity["id"]}))

    page.goto("/me")

    rows = page.get_by_role("listitem")
    expect(rows.filter(has_text="Anmäld")).to_contain_text(["Min cirkel", "Min dörrkväll"])
    expect(rows.get_by_role("button", name="Jag kommer")).to_have_count(1)


def test_report_counts_and_can_be_undone(page: Page, embedded: System) -> None:
    unit = unused_branch()
    sign_in(page, embedded, "member", unit)
    embedded.settle()
    report_from_home(page)
    assert conversations_on_board(embedded, unit) == 1
    press(page, "Ångra")
    expect_toast(page, "Ångrat")
    assert conversations_on_board(embedded, unit) == 0


def test_loyal_member_is_not_greeted_as_a_newcomer(page: Page, embedded: System) -> None:
    year = today().year
    sign_in(page, embedded, "member", unused_branch(), paid_until=f"{year - 1}-12-31")
    page.goto("/me")
    wait_until_loaded(page)
    expect(page.locator("[data-variant=primary]")).to_have_text(["Jag har haft ett samtal"])
    expect(page.get_by_text("Lär känna partiet")).to_have_count(0)
    page.get_by_role("button", name=f"Din avgift för {year}").click()
    expect(page.get_by_role("dialog")).to_contain_text(f"ingen betalning registrerad för {year}")
    page.goto("/me/calendar")
    expect(page.get_by_role("link", name="Läs introduktionen")).to_be_visible()


def test_veteran_is_offered_a_task_instead_of_member_education(
    page: Page, embedded: System
) -> None:
    unit = unused_branch()
    sign_in(page, embedded, "member", unit, joined_on="1984-08-29")
    course = {"unit": unit, "kind": "member_education", "title": "Medlemsutbildning"}
    course_id = ok(embedded.call("POST", "training", "/courses", course))["id"]
    place = {"unit": unit, "municipality": unit, "mode": "physical", "capacity": 6}
    session = {"course_id": course_id, "starts_on": str(today() + timedelta(days=14)), **place}
    ok(embedded.call("POST", "training", "/sessions", session))
    ok(embedded.call("POST", "membership", "/tasks", {"unit": unit, "title": "Koka kaffe"}))
    embedded.settle()

    page.goto("/me")

    expect(page.get_by_role("link", name="Välj: Ta en syssla")).to_be_visible()
