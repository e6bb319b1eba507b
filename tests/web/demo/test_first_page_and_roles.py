"""The demo's first click, its switch of roles, and its English. No test here fills the demo."""

from collections.abc import Callable, Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from services.access.demo.roles import DEMO_BRANCH
from tests.access.client import Member, ok
from tests.access.conftest import set_progress  # noqa: F401
from tests.conftest import System
from tests.web.conftest import check_accessibility, new_page

pytestmark = pytest.mark.extended

SetProgress = Callable[[float], None]


def switch_role(page: Page, title: str) -> None:
    page.get_by_role("button", name="Switch role").click()
    check_accessibility(page)
    page.get_by_role("dialog").get_by_role("button", name=title).click()


@pytest.fixture
def visitor(browser: Browser, embedded: System) -> Iterator[Page]:
    """A browser in a language that Samtal lacks, so that the demo is in English."""
    with new_page(browser, embedded, locale="de-DE") as page:
        yield page


@pytest.fixture
def early_chair(
    visitor: Page,
    embedded: System,
    set_progress: SetProgress,  # noqa: F811
) -> Iterator[Page]:
    """A visitor who asked to be the chair before the demo had one, and was let in once it had."""
    set_progress(0)
    holder = Member(embedded, DEMO_BRANCH)
    visitor.goto("/")
    visitor.get_by_role("button", name="Start as a branch").click()
    holder.appoint("chair", DEMO_BRANCH)
    visitor.wait_for_url("/")
    yield visitor
    holder.step_down()


@pytest.fixture
def chair(early_chair: Page, set_progress: SetProgress) -> Page:  # noqa: F811
    """A visitor who is the chair in a demo that has been filled in."""
    set_progress(1)
    expect(early_chair.locator(".demo-bar")).to_contain_text("Branch chair")
    return early_chair


def test_first_page_shows_progress(visitor: Page, set_progress: SetProgress) -> None:  # noqa: F811
    set_progress(0)
    visitor.goto("/")
    expect(visitor.get_by_text("Filling in the demo: 0%")).to_be_visible()
    check_accessibility(visitor)


def test_finished_demo_refreshes_the_screen_and_keeps_what_was_typed(
    early_chair: Page,
    embedded: System,
    set_progress: SetProgress,  # noqa: F811
) -> None:
    early_chair.goto("/members?list=all")
    search = early_chair.get_by_role("searchbox")
    search.fill("Sentida")
    Member(embedded, DEMO_BRANCH, name="Siv Sentida")
    set_progress(1)
    expect(early_chair.locator(".demo-bar")).to_contain_text("Branch chair")
    expect(early_chair.get_by_role("link", name="Siv Sentida")).to_be_visible()
    expect(search).to_have_value("Sentida")


def test_switching_roles_sends_the_volunteers_report_and_ends_the_canvass(
    chair: Page, embedded: System
) -> None:
    page = chair
    Member(embedded, DEMO_BRANCH)
    switch_role(page, "Volunteer")
    with page.expect_response("**/phone-reports") as sent:
        page.locator("form .primary").click()
        expect(page.locator("h1")).to_have_text("1 conversation today")
        page.get_by_role("link", name="Switch role").click()
        page.get_by_role("button", name="Member").first.click()
    assert sent.value.ok
    page.wait_for_url("/me")
    page.goto("/ute")
    page.wait_for_url("/me")
    switch_role(page, "Branch chair")
    page.wait_for_url("/")


def test_translated_title_is_stored_in_swedish(chair: Page, embedded: System) -> None:
    save = """async (body) => {
      const client = await import(document.querySelector("[href$='/client.js']").href);
      return client.post("/membership/tasks", { body });
    }"""
    task = chair.evaluate(save, {"unit": DEMO_BRANCH, "title": "Maths help"})
    assert task["title"] == "Maths help"
    stored = ok(embedded.call("GET", "membership", f"/open-tasks?unit={DEMO_BRANCH}"))["items"]
    assert [stored_task["title"] for stored_task in stored if stored_task["id"] == task["id"]] == [
        "Mattehjälp"
    ]


def test_topic_has_its_english_name_from_the_programme(chair: Page, embedded: System) -> None:
    path = f"/members/{Member(embedded, DEMO_BRANCH).member_id}"
    ok(embedded.call("PATCH", "membership", path, {"interests": ["skola"]}))
    chair.goto(path)
    expect(chair.get_by_role("main")).to_contain_text("schools", ignore_case=True)
