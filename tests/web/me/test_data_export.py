"""Tests the export that members fetch themselves."""

import json
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded

pytestmark = pytest.mark.extended


def download(page: Page, label: str) -> str:
    page.get_by_role("button", name="Hämta mina uppgifter").click()
    with page.expect_download() as started:
        page.get_by_role("button", name=label).click()
    return Path(started.value.path()).read_text("utf-8")


def test_member_downloads_own_data_in_own_language(page: Page, embedded: System) -> None:
    name = "Åsa <b>Öberg"
    sign_in(page, embedded, "study_organiser", name=name, language="en")
    page.goto("/me/details")
    wait_until_loaded(page)

    assert json.loads(download(page, "Hämta som JSON"))["member"]["personal"]["name"] == name
    readable = download(page, "Hämta läsbar fil")

    page.route("**/membership/me/export", lambda route: route.fulfill(status=503, json={}))
    page.get_by_role("button", name="Hämta mina uppgifter").click()
    check_accessibility(page)
    page.get_by_role("button", name="Hämta läsbar fil").click()
    expect(page.get_by_text("Ingen fil skapades.")).to_be_visible()

    page.goto("about:blank")
    page.set_content(readable)
    expect(page.get_by_role("row", name=f"Name {name}", exact=True)).to_be_visible()
    expect(page.get_by_role("heading", name="Passkeys", exact=True)).to_be_visible()
    expect(page.get_by_role("cell", name="Study organiser", exact=True).first).to_be_visible()
