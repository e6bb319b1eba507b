"""The party's chair reads whether the installation is well."""

import pytest
from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in
from tests.web.menus import choose_list

pytestmark = pytest.mark.extended

REMEDY = "The disk of the backup folder has 40 MB free, and a backup needs 320 MB: free some space."


def test_status_shows_stopped_backup_and_lost_database(page: Page, embedded: System) -> None:
    parts = [
        {"name": name, "state": "well", "time": None, "problems": []}
        for name in ("database", "broker", "services", "mail", "backup", "certificate", "disk")
    ]
    parts[4] |= {"state": "failing", "problems": [{"check": "nightly backup", "text": REMEDY}]}
    parts[5] |= {"time": "2031-03-03T12:00:00Z"}
    assert embedded.call("PUT", "access", "/status", {"parts": parts}).ok
    sign_in(page, embedded, unit="SE")
    page.goto("/settings")
    choose_list(page, "Status")
    lines = page.locator(".item-list").get_by_role("listitem")
    expect(page.get_by_text("Något behöver åtgärdas.")).to_be_visible()
    expect(lines.filter(has_text="Problem")).to_contain_text([REMEDY])
    expect(lines.filter(has_text="Certifikat")).to_contain_text("Giltigt till 3 mars 2031")
    check_accessibility(page)

    assert embedded.call("PUT", "access", "/status", {"parts": parts[:4]}).ok
    page.reload()
    expect(page.get_by_text("Allt fungerar.")).to_be_visible()

    page.route("**/access/status", lambda route: route.fulfill(status=503, json={"status": 503}))
    page.reload()
    expect(lines.filter(has_text="Problem")).to_contain_text(["Databas"])
    page.unroute("**/access/status")
