"""Members talk online for a campaign."""

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import press, submit_form
from tests.web.steps.goal_board import conversations_on_board

pytestmark = pytest.mark.extended

BRANCH = unused_branch()


def test_online_conversation_counts_for_its_campaign(page: Page, embedded: System) -> None:
    body = {
        "unit": BRANCH,
        "name": "Simhallen",
        "method": "social_media",
        "starts_on": str(today()),
    }
    campaign_id = ok(embedded.call("POST", "campaign", "/campaigns", body))["id"]
    sign_in(page, embedded, "programme_officer", BRANCH)
    page.goto(f"/doors/campaigns/{campaign_id}")
    press(page, "Skriv texter")
    page.get_by_label("Texter att dela").fill(
        "Vill du simma på söndag?\n\nSkriv till bo@example.se"
    )
    page.get_by_label("Argument att använda").fill("Alla barn ska kunna simma.")
    press(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("”bo@example.se” ser ut som en e-postadress")
    page.get_by_label("Texter att dela").fill("Vill du simma på söndag?\n\nVad tycker du?")
    submit_form(page)
    embedded.settle()

    page.goto("/me/help")
    press(page, "Läs: Simhallen")
    dialog = page.get_by_role("dialog")
    expect(dialog.get_by_role("button", name="Dela texten")).to_have_count(2)
    expect(dialog.get_by_text("Alla barn ska kunna simma.")).to_be_visible()
    check_accessibility(page)
    press(dialog, "Stäng")
    for count in (1, 2):
        press(page, "Jag har haft ett samtal")
        dialog.get_by_label("På nätet").check()
        dialog.get_by_label("Gällde det en kampanj?").select_option(label="Simhallen")
        submit_form(page)
        expect(page.get_by_text(f"Du har rapporterat {count} samtal i år.")).to_be_visible()
        expect(page.locator(".toast")).to_contain_text("Ditt samtal räknas för")
    check_accessibility(page)
    press(page, "Ångra")
    expect(page.get_by_text("Du har rapporterat 1 samtal i år.")).to_be_visible()
    page.goto("/doors/results")
    expect(page.get_by_role("row").filter(has_text="Simhallen").locator(".number")).to_have_text(
        "1"
    )
    assert conversations_on_board(embedded, BRANCH) == 1
