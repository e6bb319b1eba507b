"""A recipient follows the link in a message's footer, and chooses what to get."""

from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from services.mail.preferences.preferences import CHOICES
from tests.conftest import System
from tests.mail.factories import token_in
from tests.web.conftest import check_accessibility

pytestmark = pytest.mark.extended


def test_recipient_unsubscribes_undoes_and_declines_calls(page: Page, embedded: System) -> None:
    token = token_in(embedded, uuid4(), "course")
    stop = page.get_by_role("button", name="Stäng av inbjudningar")
    invitations = page.get_by_label("Inbjudningar")
    no_calls = page.get_by_label("Ring mig inte")

    def turned_off() -> list[str]:
        choices = embedded.call("POST", "mail", "/preferences/lookup", {"token": token}).json()
        return [name for name, wanted in choices.items() if wanted is False and name in CHOICES]

    page.goto(f"/avregistrera#k={token}")
    expect(invitations).to_be_checked()
    check_accessibility(page)
    assert turned_off() == []

    stop.click()
    expect(page.get_by_text("Du får inga fler inbjudningar")).to_be_visible()
    expect(invitations).not_to_be_checked()
    assert turned_off() == ["invitations"]
    page.get_by_role("button", name="Ångra").click()
    expect(stop).to_be_visible()

    page.route("**/mail/preferences", lambda route: route.abort(), times=1)
    no_calls.click()
    expect(page.get_by_text("kanske inte sparat")).to_be_visible()
    expect(no_calls).not_to_be_checked()
    no_calls.press("Space")
    expect(no_calls).to_be_checked()
    assert turned_off() == ["calls"]

    page.route("**/mail/preferences/lookup", lambda route: route.abort(), times=1)
    page.reload()
    expect(page.get_by_text("går inte att hämta just nu")).to_be_visible()
    page.goto(f"/avregistrera#k={token[:-1]}")
    expect(page.get_by_role("heading", name="Länken fungerar inte")).to_be_visible()
