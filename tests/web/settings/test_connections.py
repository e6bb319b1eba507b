"""The party's chair connects the fee system, sees it work, and revokes it."""

import pytest
from authlib.integrations.requests_client import OAuthError
from playwright.sync_api import Page, expect

from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import asked_about_input, click
from tests.web.steps.connections import read_credentials
from tests.web.steps.members import choose_search_result

pytestmark = pytest.mark.extended

BRANCH = unused_branch()


def test_chair_connects_the_fee_system_and_revokes_it(page: Page, embedded: System) -> None:
    joiner = Member(embedded, BRANCH, name="Nora Ny")
    sign_in(page, embedded, unit="SE")
    page.goto("/settings?tab=connections")
    click(page, "Anslut ett system")
    dialog = page.get_by_role("dialog").last
    dialog.get_by_label("Namn", exact=True).fill("Vårt avgiftssystem")
    check_accessibility(page)
    click(dialog, "Anslut")
    fees = read_credentials(page)
    card = page.locator(".card", has=page.get_by_role("heading", name="vart_avgiftssystem"))
    expect(card).to_contain_text("Inte än")

    fees.fetch_token()
    fees.headers["X-Purpose"] = "Avgifter"
    membership = embedded.url("membership")
    changes = ok(fees.get(f"{membership}/fee-system/changes?unit={BRANCH}"))["items"]
    assert [change["id"] for change in changes] == [joiner.member_id]
    payment = {"member_number": "1982001", "paid_until": "2031"}
    ok(fees.patch(f"{membership}/members/{joiner.member_id}", json=payment))
    page.reload()
    expect(card).to_contain_text("Exportera nya medlemmar")
    expect(card).not_to_contain_text("Inte än")
    check_accessibility(page)

    click(card, "Ändra: vart_avgiftssystem")
    click(dialog, "Välj enhet")
    choose_search_result(page, "laholm", "Laholm")
    expect(dialog.locator("form")).to_contain_text("Laholm")
    with asked_about_input(page, discard=True):
        click(dialog, "Avbryt")
    click(card, "Ändra: vart_avgiftssystem")
    dialog.get_by_label("Exportera nya medlemmar").uncheck()
    click(dialog, "Spara")
    expect(card).not_to_contain_text("Exportera nya medlemmar")
    click(card, "Ny hemlighet: vart_avgiftssystem")
    click(dialog, "Ny hemlighet")
    renewed = read_credentials(page)
    with pytest.raises(OAuthError):
        fees.fetch_token()
    assert "membership:export" not in renewed.fetch_token()["scope"]

    click(card, "Återkalla: vart_avgiftssystem")
    click(dialog, "Återkalla")
    expect(card).to_have_count(0)
    with pytest.raises(OAuthError):
        renewed.fetch_token()
    embedded.settle()
    page.get_by_role("link", name="Loggen visar").click()
    expect(page.get_by_text("Systemet vart_avgiftssystem anslöts.")).to_be_visible()


def test_chair_takes_over_a_suspended_connection(page: Page, embedded: System) -> None:
    former = signed_in(embedded, "chair", "SE", name="Vera Vice")
    body = {"name": "veras_system", "unit": "SE", "scopes": ["membership:read"]}
    ok(former.call("POST", "access", "/connections", body))
    try:
        former.step_down()
        sign_in(page, embedded, unit="SE")
        page.goto("/settings?tab=connections")
        card = page.locator(".card", has=page.get_by_role("heading", name="veras_system"))
        expect(card).to_contain_text("Spärrad sedan")
        expect(card).to_contain_text("Vera Vice")
        check_accessibility(page)
        click(card, "Ta över: veras_system")
        click(page.get_by_role("dialog").last, "Ta över")
        read_credentials(page).fetch_token()
        expect(card).not_to_contain_text("Spärrad sedan")
        expect(card).not_to_contain_text("Vera Vice")
    finally:
        ok(embedded.call("DELETE", "access", "/connections/veras_system"))
