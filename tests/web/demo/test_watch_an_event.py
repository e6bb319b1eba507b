"""The demo's page "Watch an event being counted". No test here fills the demo."""

import json
import re
import subprocess
from collections.abc import Iterator
from datetime import datetime, time, timedelta
from typing import Any

import pytest
from playwright.sync_api import Browser, Locator, Page, Route, expect

from infra.localisation.clock import TIME_ZONE, today
from infra.programme.tree import ROOT
from services.access.demo.roles import DEMO_BRANCH, DEMO_DISTRICT
from tests.access.client import Member, ok
from tests.access.conftest import set_progress
from tests.conftest import System
from tests.support.process import PROJECT
from tests.web.conftest import DESK, PHONE, check_accessibility, new_page, site_of

__all__ = ["set_progress"]

pytestmark = pytest.mark.usefixtures("set_progress")

BUTTONS = (
    ("Register a member", "membership.member_joined.v1", "members_recruited"),
    ("Complete a course", "training.course_completed.v1", "courses_completed"),
    ("Log a conversation", "campaign.conversation_logged.v1", "conversations"),
)


@pytest.fixture
def page(browser: Browser, embedded: System) -> Iterator[Page]:
    with new_page(browser, embedded, locale="en-GB", viewport=DESK) as page:
        yield page


def button(page: Page, name: str) -> Locator:
    return page.get_by_role("button", name=name, exact=True)


def read_counters(system: System, goal: str) -> list[int]:
    system.settle()
    return [
        ok(system.call("GET", "metrics", f"/goals/{goal}?unit={unit}"))["value"]
        for unit in (DEMO_BRANCH, DEMO_DISTRICT, ROOT)
    ]


def expect_counters(page: Page, goal: str, before: list[int], added: int) -> None:
    shown = page.locator(f"[data-goal={goal}] .counters b")
    expect(shown).to_have_text([f"{value + added:,.0f}" for value in before])


def paste(system: System, commands: str) -> str:
    """Run commands in a terminal that has the installation's settings, and return the output."""
    return subprocess.check_output(
        ["bash", "-ec", commands], cwd=PROJECT, env=system.running["access"].env, text=True
    )


def readme_request(system: System) -> str:
    """Return the README's first example, with the tests' address and the date of their clock."""
    block = (PROJECT / "README.md").read_text().split("```sh\n")[1].split("```")[0]
    block = re.sub(r"\$\(TZ=\S+ date \+%F\)", str(today()), block)
    return block.replace("http://localhost:8000", site_of(system))


@pytest.mark.story(21)
def test_engineer_watches_each_core_event_being_counted(page: Page, embedded: System) -> None:
    page.goto("/start")
    page.get_by_role("link", name="Watch an event being counted").click()
    status = page.get_by_role("status")
    listing = page.locator("pre")
    for action, event_type, goal in BUTTONS:
        before = read_counters(embedded, goal)
        expect_counters(page, goal, before, 0)
        button(page, action).click()
        expect(status).to_contain_text("Seen on the goal board")
        expect_counters(page, goal, before, 1)
        event = json.loads(listing.inner_text())
        assert event["type"] == event_type

    counted = read_counters(embedded, "conversations")
    button(page, "Send the same request again").click()
    expect(page.get_by_text("Nothing was counted twice")).to_be_visible()
    button(page, "Request").click()
    assert (
        json.loads(paste(embedded, listing.inner_text()))["id"] == event["data"]["conversation_id"]
    )
    assert read_counters(embedded, "conversations") == counted
    button(page, "Subscribe").click()
    assert json.loads(paste(embedded, listing.inner_text()))["items"] == [event]

    button(page, "Event").click()
    report = json.loads(paste(embedded, readme_request(embedded)))
    expect(listing).to_contain_text(report["id"])
    expect(status).to_have_text("Counted on the goal board")
    expect_counters(page, "conversations", counted, 3)
    assert page.context.cookies() == []
    page.set_viewport_size(PHONE)
    check_accessibility(page)

    page.get_by_role("link", name="Event catalogue").click()
    page.get_by_role("link", name="course_completed", exact=True).click()
    entry = page.locator(".catalogue > div", has_text="training.course_completed.v1")
    expect(entry).to_be_in_viewport()
    field = entry.get_by_role("listitem").filter(has_text="completed_on")
    expect(field).to_contain_text("The day on which the member completed the course.")


def open_first_example(page: Page, service: str) -> None:
    page.goto(f"/{service}/docs")
    page.locator(".opblock-summary").first.click()
    button(page, "Try it out").click()


def execute(page: Page) -> Any:
    """Send the reference's first example, expect success, and return the response's body."""
    path = str(page.locator(".opblock-summary-path").first.get_attribute("data-path"))
    last_segment = path.rpartition("/")[2]
    with page.expect_response(lambda response: f"/{last_segment}" in response.url) as sent:
        button(page, "Execute").click()
    assert sent.value.ok, sent.value.text()
    return sent.value.json()


@pytest.mark.extended
@pytest.mark.parametrize(
    ("service", "goal", "added"),
    [
        ("membership", "members_recruited", 3),
        ("campaign", "conversations", 9),
        # The repeated request names the same member, and counts once. A reload chooses another.
        ("training", "courses_completed", 2),
    ],
)
def test_core_example_moves_the_counters_unedited(
    page: Page, embedded: System, service: str, goal: str, added: int
) -> None:
    for _ in range(2):
        Member(embedded, DEMO_BRANCH)
    before = read_counters(embedded, goal)
    open_first_example(page, service)
    execute(page)
    execute(page)
    open_first_example(page, service)
    execute(page)
    assert read_counters(embedded, goal) == [value + added for value in before]


@pytest.mark.extended
def test_metrics_example_reads_the_branch_in_the_servers_year(page: Page) -> None:
    new_year = datetime(today().year - 1, 1, 1, tzinfo=TIME_ZONE)

    def set_server_time(route: Route) -> None:
        route.fulfill(json=route.fetch().json() | {"now": new_year.isoformat()})

    page.route("**/demo-token", set_server_time)
    open_first_example(page, "metrics")
    board = execute(page)
    assert board["unit"] == DEMO_BRANCH
    assert board["year"] == new_year.year


@pytest.mark.extended
def test_reference_offers_no_feed_of_internal_events(page: Page) -> None:
    page.goto("/mail/docs")
    expect(page.get_by_text("it has no operation to try")).to_be_visible()
    expect(page.locator(".opblock, .opblock-tag")).to_have_count(0)
    page.goto("/access/docs")
    paths = ["/webhooks/{connection}", "/webhooks/{connection}/retry"]
    expect(page.locator(".opblock-summary-path")).to_have_text(paths)
    expect(page.locator(".opblock-tag")).to_have_text(["webhooks"])


@pytest.mark.extended
def test_reference_links_to_the_catalogue_and_asks_for_no_token(page: Page) -> None:
    page.goto("/membership/docs")
    events = page.get_by_role("link", name="Events", exact=True)
    expect(events).to_have_attribute("href", "/demo/catalogue")
    page.get_by_role("link", name="campaign", exact=True).click()
    expect(page.locator(".info")).to_contain_text("Campaign")
    expect(page.locator(".info")).not_to_contain_text("To get a token")


@pytest.mark.extended
def test_quick_clicks_in_two_tabs_complete_the_course_for_other_members(
    page: Page, embedded: System
) -> None:
    for _ in range(8):
        Member(embedded, DEMO_BRANCH)
    before = read_counters(embedded, "courses_completed")
    tabs = [page, page.context.new_page()]
    for tab in tabs:
        tab.goto("/demo/events")
    for tab in tabs * 2:
        button(tab, "Complete a course").dblclick()
    for tab in tabs:
        expect_counters(tab, "courses_completed", before, 8)


@pytest.mark.extended
def test_page_opens_with_at_most_three_events_of_a_kind(page: Page, embedded: System) -> None:
    for _ in range(4):
        Member(embedded, DEMO_BRANCH)
    embedded.settle()
    page.goto("/demo/events")
    expect(page.locator(".latest li", has_text="member_joined")).to_have_count(3)


@pytest.mark.extended
def test_event_is_not_shown_as_counted_until_metrics_says_so(page: Page, embedded: System) -> None:
    before = read_counters(embedded, "conversations")
    old_lag = ok(embedded.call("GET", "metrics", "/freshness"))
    page.route("**/metrics/freshness", lambda route: route.fulfill(json=old_lag))
    page.route("**/metrics/*", lambda route: route.fulfill(status=503))
    page.goto("/demo/events")
    button(page, "Log a conversation").click()
    expect(page.get_by_role("alert")).to_contain_text("No answer from metrics")
    status = page.get_by_role("status")
    expect(status).to_have_text("Published, but not yet counted")
    expect(page.locator(".latest")).not_to_contain_text("not yet counted")

    # A counter that moves is no proof, because another event could have moved it.
    page.unroute("**/metrics/*")
    expect_counters(page, "conversations", before, 1)
    expect(status).to_have_text("Published, but not yet counted")
    expect(page.locator(".latest li").first).to_contain_text("not yet counted")
    page.unroute("**/metrics/freshness")
    expect(status).to_contain_text("Seen on the goal board")


@pytest.mark.extended
def test_click_counts_once_despite_expired_token_and_lost_response(
    page: Page, embedded: System
) -> None:
    def expire(route: Route) -> None:
        route.fulfill(json=route.fetch().json() | {"token": embedded.token(seconds=-1)})

    def lose_response(route: Route) -> None:
        route.fetch()
        route.fulfill(status=503)

    before = read_counters(embedded, "conversations")
    page.route("**/demo-token", expire, times=1)
    page.route("**/campaign/conversations", lose_response, times=1)
    page.goto("/demo/events")
    expect_counters(page, "conversations", before, 0)
    with page.expect_response(
        lambda response: response.url.endswith("/conversations") and response.ok
    ):
        button(page, "Log a conversation").click()
    expect(page.get_by_role("status")).to_contain_text("Seen on the goal board")
    assert read_counters(embedded, "conversations") == [value + 1 for value in before]


@pytest.mark.extended
def test_request_after_midnight_has_the_new_date(page: Page) -> None:
    late = datetime.combine(today(), time.min, TIME_ZONE) - timedelta(minutes=5)

    def set_server_time(route: Route) -> None:
        route.fulfill(json=route.fetch().json() | {"now": late.isoformat()})

    page.route("**/demo-token", set_server_time)
    page.goto("/demo/events")
    for day in (late.date(), late.date() + timedelta(days=1)):
        button(page, "Log a conversation").click()
        expect(page.locator("pre")).to_contain_text(f'"held_on": "{day}"')
        page.evaluate("() => { const now = Date.now; Date.now = () => now() + 5 * 60_000; }")
