"""A member's first page fits on a phone's screen."""

from datetime import timedelta

from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded

BRANCH = unused_branch()

SMALLEST_TEXT = """() => Math.min(...[...document.querySelectorAll("body *")]
  .filter((each) => each.innerText?.trim() && each.checkVisibility())
  .map((each) => Number.parseFloat(getComputedStyle(each).fontSize)))"""


def fill_branch(system: System, member: Member) -> None:
    """Give the member a mentor, a course to take, and more activities than the page shows."""

    def create(service: str, path: str, **body: object) -> str:
        return str(ok(system.call("POST", service, path, body))["id"])

    mentor = Member(system, BRANCH, name="Åsa Holm", phone="0701740651", joined_on=str(today()))
    ok(mentor.use_code())
    shown = {"shows_name": True, "shows_phone": True, "shows_email": True}
    for each in (mentor, member):
        ok(each.call("PUT", "membership", "/me/visibility", shown))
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
    expect(page.get_by_role("listitem")).to_have_count(4)
    expect(page.locator(".cover b")).to_contain_text("1 ny")
    wait_until_loaded(page)

    assert page.evaluate("document.documentElement.scrollHeight") == 844
    assert page.evaluate(SMALLEST_TEXT) == 16
    expect(page.locator("[data-variant=primary]")).to_have_count(1)
    check_accessibility(page)
    page.emulate_media(color_scheme="dark")
    check_accessibility(page)
