"""The demo's first click, its switch of roles, and its English. No test here plays the demo."""

from collections.abc import Callable

import pytest
from playwright.sync_api import Browser, Page, expect

from services.access.sign_in.demo_roles import DEMO_BRANCH
from tests.access.client import Member, ok
from tests.access.conftest import set_progress  # noqa: F401
from tests.conftest import System
from tests.web.conftest import check, new_page

SetProgress = Callable[[float], None]


def switch_role(page: Page, title: str) -> None:
    page.get_by_role("button", name="Switch role").click()
    check(page)
    page.get_by_role("dialog").get_by_role("button", name=title).click()


@pytest.mark.slow
def test_visitor_starts_early_and_switches_roles(
    browser: Browser,
    embedded: System,
    set_progress: SetProgress,  # noqa: F811
) -> None:
    set_progress(0)
    chair, member = Member(embedded, DEMO_BRANCH), Member(embedded, DEMO_BRANCH)
    with new_page(browser, embedded, locale="de-DE") as page:
        page.goto("/")
        expect(page.get_by_text("Filling in the demo: 0%")).to_be_visible()
        check(page)
        page.get_by_role("button", name="Start as a branch").click()
        chair.appoint("chair", DEMO_BRANCH)
        page.wait_for_url("/")

        page.goto("/members?list=all")
        search = page.get_by_role("searchbox")
        search.fill("Sentida")
        Member(embedded, DEMO_BRANCH, name="Siv Sentida")
        set_progress(1)
        expect(page.locator(".demo-bar")).to_contain_text("Branch chair")
        expect(page.get_by_role("link", name="Siv Sentida")).to_be_visible()
        expect(search).to_have_value("Sentida")

        switch_role(page, "Volunteer")
        with page.expect_response("**/conversations/batch") as sent:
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
        # A translated title is stored in Swedish.
        save = """async (body) => {
          const client = await import(document.querySelector("[href$='/client.js']").href);
          return client.post("/membership/tasks", { body });
        }"""
        task = page.evaluate(save, {"unit": DEMO_BRANCH, "title": "Maths help"})
        assert task["title"] == "Maths help"
        stored = ok(embedded.call("GET", "membership", f"/open-tasks?unit={DEMO_BRANCH}"))["items"]
        assert [each["title"] for each in stored if each["id"] == task["id"]] == ["Mattehjälp"]
        # Topics have their English names in the programme.
        path = f"/members/{member.member_id}"
        ok(embedded.call("PATCH", "membership", path, {"interests": ["skola"]}))
        page.goto(path)
        expect(page.get_by_role("main")).to_contain_text("schools", ignore_case=True)
    chair.step_down()
