"""A consultation with statements: its draft, the member's ballot, and how results are shown."""

import re
from datetime import timedelta
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import ok
from tests.access.factories import UNIT, Respondent
from tests.conftest import System
from tests.web.conftest import check_accessibility, new_page, sign_in, wait_until_loaded
from tests.web.controls import press_last
from tests.web.menus import choose_more
from tests.web.page_scripts import STORED
from tests.web.steps.member_voice import answer_path

pytestmark = pytest.mark.extended

BRANCH = "1401"
"""Härryda, which no other test uses."""

STATEMENTS = [f"Påstående {letter}" for letter in "ABCDEFGHIJKL"]


def read_statement(page: Page, number: int) -> str:
    """Return the statement at this position, which must have the focus."""
    heading = page.get_by_role("heading", name=re.compile(f"^{number} av {len(STATEMENTS)}"))
    expect(heading).to_be_focused()
    return heading.inner_text().rpartition(":")[2].strip()


def test_ballot_can_be_changed_and_finished_early_and_counts_once(
    browser: Browser, embedded: System
) -> None:
    asked = Respondent(embedded, unit=UNIT, options=None, statements=STATEMENTS)
    texts = {statement["id"]: statement["text"] for statement in asked.read()["statements"]}
    sent: list[Any] = []

    def lose_first_response(route: Route) -> None:
        sent.append(route.request.post_data_json)
        if len(sent) == 1:
            assert route.fetch().status == 201
            route.abort()
        else:
            route.continue_()

    with new_page(browser, embedded, reuse=False) as page:
        page.route("**/answers", lose_first_response)
        page.goto(answer_path(asked))
        link = page.url
        press_last(page, "Var med · 2 minuter")
        seen = []
        for number in range(1, 8):
            seen.append(read_statement(page, number))
            expect(page.get_by_role("button", name="Sluta här")).to_have_count(0)
            page.keyboard.press("Tab")
            page.keyboard.press("Enter")
        assert seen != STATEMENTS[:7]

        press_last(page, "Tillbaka")
        assert read_statement(page, 7) == seen[-1]
        expect(page.get_by_role("button", pressed=True)).to_have_text("Håller med")
        check_accessibility(page)
        press_last(page, "Avstår")
        page.go_back()
        expect(page.get_by_text("Dina svar är inte skickade.")).to_be_visible()
        assert page.evaluate(STORED) == ""
        assert page.url == link
        assert sent == []

        for label in ("Fortsätt svara", "Sluta här", "Skicka mina svar"):
            press_last(page, label)
        expect(page.get_by_text("Stäng inte sidan.")).to_be_visible()
        page.evaluate("dispatchEvent(new Event('online')), null")
        expect(page.get_by_text("Du har redan svarat.")).to_be_focused()
    assert sent == [sent[0], sent[0]]
    ballot = {texts[vote["statement_id"]]: vote["answer"] for vote in sent[0]["ballot"]}
    assert ballot == dict.fromkeys(seen, "agree") | {seen[-1]: "pass"}
    assert asked.read()["answers"] == 1


def test_door_topic_begins_a_draft_with_its_proposals(page: Page, embedded: System) -> None:
    for topic in ("skola", "vård"):
        body = {"unit": BRANCH, "topic": topic, "text": f"Mer {topic}."}
        ok(embedded.call("POST", "campaign", "/door-proposals", body))
    sign_in(page, embedded, unit=BRANCH)
    # The service counts today's reports tomorrow.
    items = [{"month": f"{today().year}-01-01", "topic": "skola", "conversations": 3}]
    page.route("**/conversations/topics?*", lambda to: to.fulfill(json={"items": items}))
    page.goto("/doors/results")
    press_last(page, "Fråga medlemmarna om ett ämne")
    press_last(page, "Fortsätt")
    press_last(page, "Skapa utkast")
    expect(page.locator("h1")).to_have_text("Väljarna tar upp skola. Vad ska vi göra?")
    expect(page.get_by_role("button", name="Ta med")).to_have_count(1)
    press_last(page, "Ta med: Mer skola.")
    press_last(page, "Ändra formuleringen: Mer skola.")
    page.get_by_role("dialog").get_by_label("Påstående").fill("Fler lärare.")
    press_last(page, "Spara")
    expect(page.get_by_role("listitem")).to_contain_text("Från dörrarna i Härryda")
    expect(page.get_by_role("button", name="Öppna rådslaget")).to_have_count(0)
    check_accessibility(page)
    press_last(page, "Ta bort: Fler lärare.")
    expect(page.get_by_role("button", name="Ta med: Mer skola.")).to_be_visible()
    choose_more(page, "Kasta utkastet")
    press_last(page, "Kasta utkastet")
    expect(page.get_by_text("Utkastet är kastat.")).to_be_visible()
    wait_until_loaded(page)
    expect(page.get_by_role("link", name="Väljarna tar upp skola")).to_have_count(0)


def as_divided(route: Route) -> None:
    """Answer as the service does when two groups agree on nothing."""
    real = route.fetch().json()
    ids = [statement["id"] for statement in real["statements"]]
    votes = {"agree": 59, "passed": 6, "disagree": 35, "group_agree": [95, 10]}
    shares = [{"statement_id": statement_id, **votes} for statement_id in ids]
    result = {"group_sizes": [70, 50], "shares": shares, "uniting": [], "dividing": ids[::-1]}
    route.fulfill(json=real | {"answers": 120, "statement_result": result})


def test_result_says_that_too_few_answered_or_that_nothing_unites(
    page: Page, embedded: System
) -> None:
    period = {"opens_at": rfc3339(now()), "closes_at": rfc3339(now() + timedelta(days=1))}
    body = {"unit": BRANCH, "question": "Vad nu?", "statements": STATEMENTS[:4], **period}
    path = f"/consultations/{ok(embedded.call('POST', 'campaign', '/consultations', body))['id']}"
    ok(embedded.call("POST", "campaign", f"{path}/close", {}))
    sign_in(page, embedded, unit=BRANCH)
    page.goto("/consultations")
    waiting = page.locator(".card", has_text="Väntar på styrelsens svar")
    expect(waiting).to_contain_text("Svara senast")
    waiting.get_by_role("link", name="Vad nu?").click()
    expect(page.get_by_role("heading", name="För få svarade")).to_be_visible()

    page.route(f"**{path}/results", as_divided)
    page.reload()
    expect(page.locator("[data-verdict=uniting]")).to_contain_text("Inget förenar oss än")
    first = page.locator("[data-verdict=dividing] li").first
    expect(first).to_contain_text("I den mindre gruppen: 10 % I den större gruppen: ≥ 95 %")
    expect(page.get_by_text("valde själva att vara med")).to_be_visible()
    check_accessibility(page)

    page.get_by_role("link", name="Visa på ett möte").click()
    expect(page.get_by_text("1 av 4")).to_be_visible()
    for statement in STATEMENTS[3:0:-1]:
        page.keyboard.press("ArrowRight")
        expect(page.locator("h1")).to_have_text(statement)
    page.reload()
    expect(page.get_by_text("Fråga 3 av 3")).to_be_visible()
    check_accessibility(page)
