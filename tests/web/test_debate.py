"""Members support each other's proposals, and talk online for a campaign."""

from playwright.sync_api import Browser, Page, expect

from infra.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import check, new_page, sign_in
from tests.web.test_union_work import conversations_on_board, press, save

BRANCH = "2039"
"""Älvdalen, which no other browser test uses."""

PROPOSAL = "Öppna simhallen på söndagar."


def test_proposal_is_shown_and_supported_until_consent_ends(
    browser: Browser, page: Page, embedded: System
) -> None:
    sign_in(page, embedded, "member", BRANCH)
    embedded.settle()
    page.goto("/me/help")
    press(page, "Nytt förslag")
    page.get_by_role("dialog").get_by_label("Ämne").select_option("skola")
    page.get_by_label("Förslag", exact=True).fill(PROPOSAL)
    page.get_by_label("Förslaget får visas").check()
    press(page, "Skicka förslaget")
    expect(page.get_by_text("Får visas, men visas inte just nu")).to_be_visible()

    with new_page(browser, embedded) as desk:
        sign_in(desk, embedded, "programme_officer", BRANCH)
        desk.goto("/consultations/inputs")
        press(desk, f"Visa för medlemmarna: {PROPOSAL}")
        expect(desk.get_by_text("Visas för medlemmarna i Älvdalen · 0 stöder")).to_be_visible()
        press(desk, f"Svara: {PROPOSAL}")
        desk.get_by_label("Ert svar").fill("Vi driver det.")
        press(desk, "Skicka svaret")
        expect(desk.get_by_text("Svaret är skickat.")).to_be_visible()

    page.reload()
    shown = page.locator(".card").filter(has_text="Förslag att stödja")
    expect(shown).to_contain_text("Vi driver det.")
    press(page, f"Stöd förslaget: {PROPOSAL}")
    expect(shown).to_contain_text("1 stöder · Du är med")
    check(page)
    press(page, f"Ta tillbaka stödet: {PROPOSAL}")
    expect(shown).to_contain_text("0 stöder")
    press(page, f"Ta tillbaka samtycket: {PROPOSAL}")
    page.get_by_role("dialog").get_by_role("button", name="Ta tillbaka samtycket").click()
    expect(shown).to_have_count(0)


def test_officer_deletes_a_proposal(page: Page, embedded: System) -> None:
    body = {"unit": BRANCH, "topic": "skola", "text": "Fråga Siv om skolan.", "from": "meeting"}
    ok(embedded.call("POST", "campaign", "/policy-inputs", body))
    sign_in(page, embedded, "programme_officer", BRANCH)
    page.goto("/consultations/inputs")
    press(page, f"Fler val: {body['text']}")
    press(page, "Radera förslaget")
    page.get_by_role("dialog").get_by_role("button", name="Radera förslaget").click()
    expect(page.get_by_text("Förslaget är raderat.")).to_be_visible()
    expect(page.get_by_text(body["text"])).to_have_count(0)


def test_one_tap_reports_a_campaigns_online_conversation(page: Page, embedded: System) -> None:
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
    expect(page.get_by_text("Skriv högst fem").first).to_be_visible()
    page.get_by_label("Texter att dela").fill("Vill du simma på söndag?\n\nVad tycker du?")
    save(page)
    embedded.settle()

    page.goto("/me/help")
    card = page.locator(".card").filter(has_text="På nätet: Simhallen")
    expect(card.get_by_role("button", name="Dela texten")).to_have_count(2)
    card.get_by_text("Argument att använda").click()
    expect(card.get_by_text("Alla barn ska kunna simma.")).to_be_visible()
    for count in (1, 2):
        press(page, "Jag har haft ett samtal: Simhallen")
        expect(page.get_by_text(f"Du har rapporterat {count} samtal i år.")).to_be_visible()
    check(page)
    press(page, "Ångra")
    expect(page.get_by_text("Du har rapporterat 1 samtal i år.")).to_be_visible()
    page.goto("/doors/results")
    expect(page.get_by_role("row").filter(has_text="Simhallen").locator(".number")).to_have_text(
        "1"
    )
    assert conversations_on_board(embedded, BRANCH) == 1
