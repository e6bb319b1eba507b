"""Proposals from a member, a meeting and the doors, and the officers' inbox."""

from datetime import timedelta

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import now, rfc3339
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import check_accessibility, join_canvass, new_page, sign_in
from tests.web.controls import press_last
from tests.web.menus import choose_list, choose_more
from tests.web.steps.goal_board import figures
from tests.web.steps.member_voice import fill_in

pytestmark = pytest.mark.extended

DISTRICT = "dalarna"

# Gagnef and Vansbro, which no other browser test uses.
BRANCH = "2026"
OTHER_BRANCH = "2021"

PROPOSAL = "Fler bussar till byarna på helgen."
HEARD = "Bussen går för sällan."


def test_members_proposal_is_passed_up_and_its_answer_returns(
    browser: Browser, page: Page, embedded: System
) -> None:
    sign_in(page, embedded, "member", BRANCH)
    embedded.settle()
    page.goto("/me/say")
    press_last(page, "Lämna ett förslag")
    fill_in(page, PROPOSAL)
    expect(page.locator(".proposal")).to_contain_text("Väntar hos Gagnef")

    with new_page(browser, embedded) as desk:
        sign_in(desk, embedded, "programme_officer", BRANCH)
        desk.goto("/consultations/proposals")
        choose_more(desk.get_by_role("row", name=PROPOSAL), "Skicka uppåt")
        desk.get_by_role("dialog").get_by_role("button", name="Skicka uppåt").click()
        expect(desk.get_by_text("Inget väntar.")).to_be_visible()
        choose_list(desk, "Behandlade")
        expect(desk.locator(".proposal")).to_contain_text("Skickat uppåt")

        sign_in(desk, embedded, "programme_officer", DISTRICT, home=BRANCH)
        desk.goto("/consultations/proposals")
        choose_more(desk.get_by_role("row", name=PROPOSAL), "Svara")
        desk.get_by_label("Ert svar").fill("Vi driver det i regionen.")
        press_last(desk, "Skicka svaret")
        expect(desk.get_by_text("Förslaget är besvarat.")).to_be_visible()

    page.goto("/me")
    page.get_by_role("link", name="Om ditt förslag").click()
    expect(page.locator(".proposal")).to_contain_text("Vi driver det i regionen.")
    check_accessibility(page)
    assert figures(embedded, BRANCH)["proposals_answered"] == 1
    press_last(page, f"Radera: {PROPOSAL}")
    page.get_by_role("dialog").get_by_role("button", name="Radera").click()
    expect(page.locator(".proposal")).to_have_count(0)


def test_proposals_from_doors_and_meeting_are_joined_and_included(
    browser: Browser, page: Page, embedded: System
) -> None:
    sign_in(page, embedded, "programme_officer", OTHER_BRANCH)
    start, end = (rfc3339(now() + timedelta(hours=hours)) for hours in (-1, 1))
    meeting = {"unit": OTHER_BRANCH, "kind": "theme_meeting", "title": "Bussen", "mode": "physical"}
    meeting |= {"starts_at": start, "ends_at": end}
    page.goto(f"/activities/{ok(embedded.call('POST', 'campaign', '/activities', meeting))['id']}")
    press_last(page, "Lägg till ett förslag")
    fill_in(page, PROPOSAL)
    expect(page.get_by_text("Förslaget ligger i styrelsens inkorg.")).to_be_visible()

    link = ok(
        embedded.call("POST", "access", "/canvass-links", {"unit": OTHER_BRANCH, "until": end})
    )
    with new_page(browser, embedded) as phone:
        join_canvass(phone, embedded, link)
        phone.goto("/ute")
        press_last(phone, "Berätta för styrelsen vad du hörde")
        phone.get_by_label("Vad ville folk förändra?").fill(HEARD)
        press_last(phone, "Skicka till styrelsen")
        expect(phone.get_by_text("Tack! Styrelsen läser det.")).to_be_visible()

    page.goto("/consultations/proposals")
    page.get_by_role("row", name=HEARD).get_by_role("button", name="Ange ämne").click()
    page.get_by_role("dialog").get_by_role("combobox").select_option("kollektivtrafik")
    press_last(page, "Spara")
    expect(page.get_by_role("row", name=HEARD)).to_contain_text("Kollektivtrafik")
    for text in (PROPOSAL, HEARD):
        page.get_by_role("row", name=text).get_by_role("checkbox").check()
    check_accessibility(page)
    press_last(page, "Slå ihop dubbletter")
    page.get_by_role("dialog").get_by_label(HEARD).check()
    page.get_by_role("dialog").get_by_role("button", name="Slå ihop").click()
    expect(page.locator(".duplicate")).to_contain_text(PROPOSAL)
    page.locator(".toolbar").get_by_role("button", name="Ta med i rådslag").click()
    # The draft is created before the wording is refused, and the second attempt must reuse it.
    page.get_by_label("Formulering").fill("Skriv till buss@example.org om bussen.")
    page.get_by_label("Rådslagets fråga").fill("Vad?")
    press_last(page, "Lägg till i utkastet")
    expect(page.locator(".ds-error-summary")).to_be_visible()
    page.get_by_label("Formulering").fill("Bussen ska gå varje timme.")
    page.get_by_label("Rådslagets fråga").fill("Vad ska vi driva?")
    press_last(page, "Lägg till i utkastet")
    expect(page.get_by_text("2 förslag är med i utkastet.")).to_be_visible()
    drafts_path = f"/consultations?unit={OTHER_BRANCH}&status=draft"
    drafts = ok(embedded.call("GET", "campaign", drafts_path))["items"]
    own_questions = [draft["question"] for draft in drafts if draft["unit"] == OTHER_BRANCH]
    assert own_questions == ["Vad ska vi driva?"]

    expect(page.locator(".proposal")).to_contain_text("Väntar i ett utkast")
    expect(page.locator(".proposal")).to_contain_text("Bussen ska gå varje timme.")
    choose_more(page.get_by_role("row", name=HEARD), "Radera")
    page.get_by_role("dialog").get_by_role("button", name="Radera").click()
    expect(page.locator(".proposal b")).to_have_text([PROPOSAL])
