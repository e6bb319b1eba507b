"""The overviews, the path from prospect to active, and what people bring up."""

from datetime import date, timedelta
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, Request, Route, expect

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.people import fake_person
from tests.web.conftest import DESK, check_accessibility, new_page, sign_in, wait_until_loaded
from tests.web.page_scripts import SLEEP

pytestmark = pytest.mark.extended

BRANCH = unused_branch()

BORAS = "1490"
"""A branch that no other module uses."""


def join(system: System, joined_on: str, source: str = "digital", unit: str = BRANCH) -> str:
    body = {**fake_person(), "unit": unit, "joined_on": joined_on, "source": source}
    return str(system.call("POST", "membership", "/members", body).json()["id"])


def test_district_sees_the_path_from_prospect_to_active(page: Page, embedded: System) -> None:
    for source in ("digital", "import"):
        join(embedded, str(today()), source, BORAS)
    sign_in(page, embedded, "chair", "sjuharadsbygden", home=BORAS)
    page.goto("/")
    path = page.locator(".card", has_text="Från intresserad till aktiv")
    expect(path.get_by_role("listitem")).to_have_count(6)
    expect(path).to_contain_text("inläst")
    page.route("**/membership/path?*", lambda to: to.abort())
    page.reload()
    expect(path.get_by_role("alert")).to_be_visible()


def test_role_with_only_names_finds_member(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "study_organiser", BRANCH, name="Ottilia Översiktsson")
    page.goto("/")
    page.get_by_role("button", name="Sök medlem").click()
    page.get_by_label("Sök namn").fill("Översiktsson")
    page.get_by_role("dialog").get_by_role("button", name="Ottilia").click()

    expect(page.locator("h1")).to_have_text("Ottilia Översiktsson")


def report_conversations(system: System, count: int, days_ago: int = 0, unit: str = BORAS) -> None:
    held_on = str(today() - timedelta(days=days_ago))
    report = {"id": str(uuid4()), "unit": unit, "arena": "phone", "count": count}
    ok(system.call("POST", "campaign", "/conversations", {**report, "held_on": held_on}))


@pytest.mark.parametrize("address", ["/", "/goals"])
def test_polling_keeps_the_focus_and_neither_the_session_nor_a_log(
    browser: Browser, embedded: System, address: str
) -> None:
    with new_page(browser, embedded, reuse=False) as page:
        officer = sign_in(page, embedded, "chair", BORAS)
        page.goto(address)
        wait_until_loaded(page)
        goal = page.locator("[data-goal=conversations]")
        before = int(goal.locator(".figure b").inner_text())
        goal.get_by_role("link").focus()
        requests: list[Request] = []
        page.on("request", lambda request: requests.append(request))  # noqa: PLW0108

        with page.expect_response("**/me/token") as renewal:
            page.evaluate(SLEEP)
        report_conversations(embedded, 7)

        expect(goal.locator(".figure b")).to_have_text(str(before + 7))
        expect(goal.get_by_role("link")).to_be_focused()
        assert (renewal.value.request.post_data_json or {})["is_active"] is False
        assert not any(
            "x-purpose" in request.headers or "/topics" in request.url for request in requests
        )
    log = ok(officer.call("GET", "membership", "/me/access-log"))["items"]
    # The mail service has read the officer's address, to tell them about their new passkey.
    assert [entry for entry in log if entry["who"] != "service:mail"] == []


def test_headline_counts_the_last_seven_days_and_follows_a_report(
    page: Page, embedded: System
) -> None:
    unit = unused_branch()
    for count, days_ago in ((100, 7), (20, 6)):
        report_conversations(embedded, count, days_ago, unit)
    embedded.settle()
    sign_in(page, embedded, "treasurer", unit)
    page.goto("/")
    expect(page.locator(".news")).to_contain_text(" 20 samtal")

    report_conversations(embedded, 3, 0, unit)

    expect(page.locator(".news")).to_contain_text(" 23 samtal")
    expect(page.get_by_role("img", name="Diagram: Väljarsamtal")).to_be_visible()
    check_accessibility(page)


def test_each_reader_gets_only_the_cards_that_they_may_read(page: Page, embedded: System) -> None:
    topic = {"topic": "skola", "month": str(today().replace(day=1)), "conversations": 4}
    page.route("**/conversations/topics?*", lambda to: to.fulfill(json={"items": [topic]}))
    titles = page.locator(".card:not(.goal) h2")
    join(embedded, str(today()), unit=BORAS)
    own = ["Att göra", "Från intresserad till aktiv"]
    welcome = [own[0], "Kommande", own[1], "Det här tar folk upp"]
    for role, address, expected in (
        ("welcome_officer", "/", welcome),
        ("treasurer", "/", own),
        ("chair", "/?unit=1280", []),
    ):
        sign_in(page, embedded, role, BORAS)
        page.goto(address)
        wait_until_loaded(page)
        expect(titles).to_have_text(expected)
        expect(page.locator("[data-goal]")).to_have_count(3)
        expect(page.locator(".failure")).to_have_count(0)


def test_district_sees_its_map_and_can_open_a_branch_from_the_list(
    page: Page, embedded: System
) -> None:
    def fall_behind(route: Route) -> None:
        breakdown = route.fetch().json()
        for value, child in enumerate(breakdown["children"]):
            status = "behind" if value < 6 else "met"
            child |= {"members": 9, "value": value * 10, "target": 60, "status": status}
        route.fulfill(json=breakdown)

    page.route("**/breakdown?*", fall_behind)
    sign_in(page, embedded, "chair", "sjuharadsbygden", home=BORAS)
    embedded.settle()
    page.set_viewport_size(DESK)
    page.goto("/")

    expect(page.locator(".map [data-state]")).to_have_count(8)
    page.get_by_text("Visa alla som en lista").click()
    expect(page.locator(".ranking li")).to_have_count(8)
    expect(page.locator(".ranking li").last).to_contain_text("0 av 60")
    check_accessibility(page)
    page.locator(".ranking").get_by_role("link", name="Borås").press("Enter")
    page.wait_for_url(f"/?unit={BORAS}")


def open_overview_as_of(page: Page, day: str) -> None:
    """Open the overview with the goal board of a past day, which decides what the page shows."""
    page.route("**/metrics/goals?*", lambda to: to.continue_(url=f"{to.request.url}&as_of={day}"))
    page.goto("/")
    wait_until_loaded(page)


def test_units_that_need_support_are_the_first_rows_of_the_linked_page(
    page: Page, embedded: System
) -> None:
    for unit in ("1442", "1443", "1452", "1463", "1465", "1491"):
        join(embedded, "2021-05-01", unit=unit)
    sign_in(page, embedded, "chair", "sjuharadsbygden", home=BORAS)
    embedded.settle()
    page.set_viewport_size(DESK)

    for day in ("2024-01-02", "2024-06-01"):
        open_overview_as_of(page, day)
        needy = page.locator(".needy li")
        expect(needy).to_contain_text(["Saknar ordförande"] * 5)
        expect(page.locator(".map-pin")).to_have_count(5)
        names = needy.get_by_role("link").all_inner_texts()
        page.get_by_role("link", name="Se alla enheter").click()
        rows = page.get_by_role("table", name="Enheter").get_by_role("link")
        expect(rows).to_have_count(8)
        assert rows.all_inner_texts()[:5] == names


def test_map_keeps_the_shapes_of_branches_that_a_demo_left_out(
    page: Page, embedded: System
) -> None:
    sign_in(page, embedded, "chair", "sjuharadsbygden", home=BORAS)
    page.route(
        "**/member-counts?*level=branch*", lambda route: route.fulfill(json={"children": []})
    )
    page.set_viewport_size(DESK)
    page.goto("/")
    expect(page.locator(".map [data-unit]")).to_have_count(8)


def test_figures_show_last_years_months_until_march(page: Page, embedded: System) -> None:
    unit = unused_branch()
    for day in ("2022-01-10", "2022-09-01", "2022-09-30", "2023-02-01"):
        join(embedded, day, unit=unit)
    report_conversations(embedded, 40, (today() - date(2022, 9, 1)).days, unit)
    sign_in(page, embedded, "treasurer", unit)
    embedded.settle()
    recruited = page.locator("[data-goal=members_recruited]")
    months = recruited.locator(".month-bars title")

    open_overview_as_of(page, "2023-02-28")

    counts = [int(text.rpartition(" ")[2]) for text in months.all_text_contents()]
    assert counts == [1, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 1]
    expect(recruited).to_contain_text("Hela 2022: 3")
    expect(page.locator("[data-goal=conversations]")).to_contain_text("Hela valåret 2022: 40")
    check_accessibility(page)
    # The second day is in the unit's first year, which has no earlier months to show.
    for day in ("2023-03-01", "2022-02-28"):
        open_overview_as_of(page, day)
        expect(recruited.locator(".curve")).to_be_visible()
        expect(months).to_have_count(0)


def test_map_shows_last_years_result_until_march_if_it_had_targets(
    page: Page, embedded: System
) -> None:
    def miss_targets(route: Route) -> None:
        breakdown = route.fetch().json()
        for child in breakdown["children"]:
            child |= {"members": 9, "value": 10, "target": 60, "status": "missed"}
        route.fulfill(json=breakdown)

    page.route("**/breakdown?*year=2023*", miss_targets)
    join(embedded, "2021-05-01", unit=BORAS)
    sign_in(page, embedded, "chair", "sjuharadsbygden", home=BORAS)
    embedded.settle()
    support = page.locator(".support")

    open_overview_as_of(page, "2024-02-29")

    expect(support).to_contain_text("Förra årets resultat (2023):")
    expect(support.locator(".map [data-state=far_missed]")).to_have_count(8)
    for day in ("2024-03-01", "2022-01-02"):
        open_overview_as_of(page, day)
        expect(support).to_contain_text("Läget i år:")
