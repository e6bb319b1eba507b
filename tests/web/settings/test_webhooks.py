"""The party's chair gives a system a webhook, sees it fail, and makes it continue."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, expect

from tests.access.webhooks.sample_site import Site, site
from tests.samtal.backup.installation import Installation
from tests.samtal.integrations.conversations import received, report
from tests.support.process import eventually
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import click

pytestmark = pytest.mark.extended

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""


def read_secret(dialog: Locator) -> str:
    secret = dialog.get_by_label("Signeringsnyckel", exact=True).input_value()
    click(dialog, "Jag har sparat den")
    expect(dialog).to_have_count(0)
    return secret


def test_chair_adds_webhook_and_retries_failed_delivery(
    browser: Browser, site: Site, tmp_path: Path
) -> None:
    # The shared installation may not call this computer.
    installation = Installation(tmp_path, {})
    with installation.running() as system, new_page(browser, system, reuse=False) as page:
        installation.samtal("connection", "add", "atlas")
        sign_in(page, system, unit="SE")
        page.goto("/settings?tab=connections")
        click(page, "Skicka händelser till systemet (webhook): atlas")
        dialog = page.get_by_role("dialog").last
        dialog.get_by_label("Skickas till").fill("https://[::1]/")
        dialog.get_by_label("Samtal, möten och kampanjer").check()
        click(dialog, "Spara")
        expect(dialog).to_contain_text("måste driften tillåta först")
        check_accessibility(page)
        dialog.get_by_label("Skickas till").fill(site.url)
        dialog.get_by_label("Hemlig header").fill("X-Api-Key")
        dialog.get_by_label("Headerns värde").fill("sesame")
        click(dialog, "Spara")
        site.secret = read_secret(dialog)
        site.status = 410

        conversation_id = report(system)
        eventually(lambda: "stopped" in installation.samtal("webhook", "list"), "delivery stops")
        page.reload()
        card = page.locator(".card", has=page.get_by_role("heading", name="atlas"))
        expect(card).to_contain_text("Systemet svarade med felkod 410.")
        check_accessibility(page)
        click(card, "Ny signeringsnyckel: atlas")
        click(dialog, "Ny signeringsnyckel")
        site.secret = read_secret(dialog)
        site.status = 204
        click(card, "Försök igen nu: atlas")
        eventually(lambda: received(site) == [conversation_id], "the event arrives")
        expect(card).not_to_contain_text("Stoppad")

        click(card, "Ändra webhook: atlas")
        dialog.get_by_label("Utbildning").check()
        dialog.get_by_label("Systemet kräver CloudEvents").check()
        click(dialog, "Spara")
        expect(card).to_contain_text("Senast levererat")
        expect(card).to_contain_text("Inget har skickats än.")
        site.key = None
        click(card, "Skicka testhändelse: atlas")
        expect(dialog).to_contain_text("svarade med status 204")
        assert site.key == "sesame"
        assert site.content_type == "application/cloudevents+json"
        check_accessibility(page)
        page.keyboard.press("Escape")
        click(card, "Ta bort webhook: atlas")
        click(dialog, "Ta bort webhook")
        expect(card).to_contain_text("Skicka händelser till systemet")
