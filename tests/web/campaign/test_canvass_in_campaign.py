"""An officer holds a canvass for a campaign."""

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import click, field, save
from tests.web.menus import choose_more

pytestmark = pytest.mark.extended

START = "Starta dörrknackningen"
END = "Avsluta dörrknackningen"
BRANCH = unused_branch()
BUSY_BRANCH = unused_branch()


def add_campaign(system: System, unit: str, name: str, **changes: object) -> str:
    body = {"unit": unit, "name": name, "method": "door_knocking", "starts_on": "2024-01-01"}
    return str(ok(system.call("POST", "campaign", "/campaigns", body | changes))["id"])


def test_campaign_page_leads_to_a_canvass_whose_late_reports_count(
    browser: Browser, page: Page, embedded: System
) -> None:
    campaign_id = add_campaign(embedded, BRANCH, "Maj", text="Fråga om bussen", target=10)
    dialog = page.get_by_role("dialog")
    sign_in(page, embedded, "programme_officer", BRANCH)
    page.goto(f"/doors/campaigns/{campaign_id}")
    click(page, "Läs in adresser")
    field(page, "Namn").fill("Byn")
    field(page, "Adresser, en per rad").fill("Ågatan 1; 2; 2")
    click(dialog, "Skapa områden")
    click(page, START)
    expect(dialog.get_by_label("Kampanj")).to_have_value(campaign_id)
    check_accessibility(page)
    click(dialog, START)
    expect(dialog.get_by_role("img", name="Kod med länken")).to_be_visible()
    address = dialog.get_by_role("textbox").input_value()
    page.go_back()

    with new_page(browser, embedded) as phone:
        phone.goto(address)
        click(phone, "Börja")
        expect(phone.get_by_text("0 av 4 dörrar")).to_be_visible()
        expect(phone.get_by_text("Fråga om bussen")).to_be_attached()
        click(phone, "Samtal på annan plats")
        phone.locator("summary").click()
        expect(phone.get_by_text("Fråga om bussen")).to_be_visible()
        phone.context.set_offline(True)
        phone.get_by_role("button", name="Spara").click()
        click(page, END)
        click(dialog, END)
        expect(page.get_by_role("button", name=START)).to_be_visible()
        with phone.expect_response("**/campaign/phone-reports"):
            phone.context.set_offline(False)

    page.reload()
    expect(page.get_by_text("10 % av målet")).to_be_visible()


def test_officer_chooses_among_running_campaigns_and_a_new_code_keeps_the_choice(
    page: Page, embedded: System
) -> None:
    add_campaign(embedded, BUSY_BRANCH, "Maj")
    june = add_campaign(embedded, BUSY_BRANCH, "Juni")
    add_campaign(embedded, BUSY_BRANCH, "I fjol", ends_on="2024-02-01")
    add_campaign(embedded, BUSY_BRANCH, "På nätet", method="social_media")
    area = {"unit": BUSY_BRANCH, "name": "Byn", "door_count": 9, "campaign_id": june}
    ok(embedded.call("POST", "campaign", "/areas", area))
    dialog = page.get_by_role("dialog")
    choice = dialog.get_by_label("Kampanj")
    sign_in(page, embedded, "programme_officer", BUSY_BRANCH)
    page.goto("/doors")

    click(page, START)
    click(dialog, START)
    expect(choice).to_have_attribute("aria-invalid", "true")
    offered = set(choice.get_by_role("option").all_inner_texts())
    assert offered >= {"Maj", "Juni", "Ingen kampanj"}
    assert not offered & {"I fjol", "På nätet"}
    choice.select_option(june)
    expect(dialog).to_contain_text("Bara det område som är valt")
    click(dialog, START)
    expect(dialog.get_by_role("img", name="Kod med länken")).to_be_visible()
    page.goto("/doors")
    expect(page.get_by_role("link", name="Juni").first).to_be_visible()
    click(page, "Visa en ny kod")
    click(dialog, "Visa en ny kod")
    expect(dialog.get_by_role("img", name="Kod med länken")).to_be_visible()

    links = ok(embedded.call("GET", "access", f"/canvass-links?unit={BUSY_BRANCH}"))["items"]
    assert [link["campaign_id"] for link in links] == [june, june]


def test_doors_tab_leads_a_newcomer_to_a_campaign_and_to_addresses(
    page: Page, embedded: System
) -> None:
    dialog = page.get_by_role("dialog")
    sign_in(page, embedded, "programme_officer", unused_branch())
    page.goto("/doors")
    click(page, START)
    expect(dialog).to_contain_text("”Ny kampanj” under ”Fler val”")
    page.go_back()

    choose_more(page, "Ny kampanj")
    field(page, "Namn").fill("Maj")
    save(page, "Kampanjen är sparad.")
    expect(page.locator(".toast a[href^='/doors/campaigns/']")).to_be_visible()
    expect(page.get_by_role("table", name="Kampanjer")).to_contain_text("Maj")
    click(page, START)
    expect(dialog.get_by_label("Kampanj")).to_contain_text("Maj")
    page.go_back()

    click(page, "Läs in adresser")
    expect(dialog.get_by_role("heading", name="Läs in adresser")).to_be_visible()
    expect(dialog).to_contain_text("vilka dörrar som är kvar")
