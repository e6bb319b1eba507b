"""Campaigns with their goals, the results of a day at the doors, and the party's topics."""

from datetime import timedelta
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import name_of, unused_branch
from tests.support.door_reports import tallied_doors
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import field, press, submit_form
from tests.web.menus import choose_more
from tests.web.steps.goal_board import conversations_on_board

pytestmark = pytest.mark.extended

BRANCH = unused_branch()
REPORTING_BRANCH = unused_branch()


def knock(system: System, area_id: str) -> None:
    until = rfc3339(now() + timedelta(hours=1))
    assignment = {"assignee": str(uuid4()), "until": until}
    ok(system.call("POST", "campaign", f"/areas/{area_id}/assignments", assignment))
    doors = tallied_doors(BRANCH, area_id, no_answer=9, declined=3, return_later=2, conversation=10)
    ok(system.call("POST", "campaign", "/phone-reports", doors))


def create_campaign(page: Page) -> None:
    page.goto("/doors/results")
    choose_more(page, "Ny kampanj")
    page.get_by_label("Namn", exact=True).fill("Vi lyssnar")
    page.get_by_label("Sista dag").fill(str(today() + timedelta(days=30)))
    page.get_by_label("Mål, antal samtal").fill("40")
    check_accessibility(page)
    submit_form(page)
    expect(page.get_by_role("row").filter(has_text="Vi lyssnar")).to_contain_text("0 av 40")
    page.get_by_role("link", name="Vi lyssnar").click()
    choose_more(page, "Välj områden")
    page.get_by_label("Kyrkbyn").check()
    submit_form(page)


def test_canvass_counts_towards_campaign_until_it_is_voided(page: Page, embedded: System) -> None:
    before = conversations_on_board(embedded, BRANCH)
    area = {"unit": BRANCH, "name": "Kyrkbyn", "door_count": 50}
    area_id = ok(embedded.call("POST", "campaign", "/areas", area))["id"]
    sign_in(page, embedded, "programme_officer", BRANCH)
    create_campaign(page)
    knock(embedded, area_id)
    campaign = page.url

    page.reload()
    expect(page.get_by_text("25 % av målet")).to_be_visible()
    page.get_by_role("button", name=f"Ändra mål: {name_of(BRANCH)}").first.click()
    page.get_by_label("Mål, antal samtal").fill("")
    submit_form(page)
    expect(page.get_by_text("Ni har inget mål")).to_be_visible()
    expect(page.get_by_role("button", name=f"Sätt mål: {name_of(BRANCH)}").first).to_be_visible()
    press(page, "Ångra")
    expect(page.get_by_text("25 % av målet")).to_be_visible()

    page.goto("/doors")
    expect(page.get_by_text("räknas både som knackad och som kvar")).to_be_visible()
    page.goto("/doors/results")
    choose_more(page, "Resultat vid dörrarna")
    expect(page.locator(".door-figures dd")).to_have_text(["10", "0", "24", "9", "3", "2"])
    check_accessibility(page)
    page.get_by_role("button", name="Stryk rapporterna: ").click()
    page.get_by_role("dialog").get_by_role("button", name="Stryk rapporterna").click()
    expect(page.get_by_text("Inget är rapporterat från dörrarna")).to_be_visible()

    page.goto(campaign)
    choose_more(page, "Avsluta")
    page.get_by_role("dialog").get_by_role("button", name="Avsluta").click()
    expect(page.get_by_text("Avslutad", exact=True)).to_be_visible()
    assert conversations_on_board(embedded, BRANCH) == before


def test_report_keeps_its_topic_and_campaign_when_the_choices_change(
    page: Page, embedded: System
) -> None:
    yesterday = str(today() - timedelta(days=1))
    common = {"unit": REPORTING_BRANCH, "method": "listen"}
    todays = {"name": "Dagens", "starts_on": str(today()), "topics": ["skola", "vård"]}
    yesterdays = {"name": "Gårdagens", "starts_on": yesterday, "ends_on": yesterday}
    ok(embedded.call("POST", "campaign", "/campaigns", {**common, **todays}))
    ok(embedded.call("POST", "campaign", "/campaigns", {**common, **yesterdays}))
    sign_in(page, embedded, "programme_officer", REPORTING_BRANCH)
    page.goto("/doors/reports")
    press(page, "Rapportera samtal")
    page.get_by_text("Välj ämnen").click()
    field(page, "Vård").check()

    campaign = page.get_by_role("combobox", name="Kampanj")
    campaign.select_option(label="Dagens")
    expect(page.get_by_role("dialog").get_by_role("checkbox")).to_have_count(2)
    expect(field(page, "Vård")).to_be_checked()

    page.locator("[name=held_on]").fill(yesterday)
    expect(campaign).to_contain_text("Gårdagens")
    expect(campaign).to_have_value("")


def test_english_reader_gets_party_and_topics_in_english(
    browser: Browser, embedded: System
) -> None:
    items = [{"month": f"{today().year}-01-01", "topic": "skola", "conversations": 3}]
    with new_page(browser, embedded, locale="en-GB") as page:
        sign_in(page, embedded, unit="SE")
        page.route("**/conversations/topics?*", lambda to: to.fulfill(json={"items": items}))
        page.goto(f"/doors/results?year={today().year}")
        expect(page.locator(".count-bars li").first).to_contain_text("School")
        expect(page.locator(".office")).to_contain_text("The party")
        expect(page.locator(".office")).not_to_contain_text("Partiet")


def test_topics_are_summed_by_month_and_can_be_retired(page: Page, embedded: System) -> None:
    ok(embedded.call("POST", "campaign", "/topics", {"words": ["fäbodar"]}))
    sign_in(page, embedded, unit="SE")
    # The service counts today's reports tomorrow.
    counts = [(1, "skola", 3), (1, "vård", 120), (2, "skola", 400)]
    items = [
        {"month": f"{today().year - 1}-{month:02}-01", "topic": topic, "conversations": count}
        for month, topic, count in counts
    ]
    page.route("**/conversations/topics?*", lambda to: to.fulfill(json={"items": items}))
    page.goto(f"/doors/results?year={today().year - 1}")
    topics = page.locator(".card").first
    expect(topics.get_by_role("combobox", name="År")).to_have_value(str(today().year - 1))
    expect(topics.locator(".count-bars li")).to_have_text(["Skola 403", "Vård 120"])
    page.get_by_text("månad för månad").click()
    expect(topics.locator("tbody tr").first.locator(".number")).to_have_text(["403", "3", "400"])

    page.goto("/settings?tab=words")
    press(page, "Välj vilka som visas")
    page.get_by_label("Fäbodar").uncheck()
    submit_form(page)
    expect(page.get_by_text("Visas inte: fäbodar.")).to_be_visible()
    page.goto(f"/doors/reports?unit={BRANCH}")
    press(page, "Rapportera samtal")
    expect(page.get_by_label("Skola", exact=True)).to_have_count(1)
    expect(page.get_by_label("Fäbodar")).to_have_count(0)
