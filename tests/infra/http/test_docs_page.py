"""The documentation page works under its content security policy, in a real browser."""

import os

import pytest
from playwright.sync_api import expect

from tests.browser import installed, launched
from tests.conftest import System


@pytest.mark.long
def test_the_page_shows_the_routes_and_breaks_no_rule(embedded: System) -> None:
    if installed() is None and "CI" not in os.environ:
        pytest.skip("needs Chromium or Chrome")
    with launched() as browser:
        page = browser.new_page()
        errors: list[str] = []
        page.on("console", lambda message: errors.append(message.text))
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.goto(embedded.url("training") + "/docs")
        operation = page.locator(".opblock", has_text="/courses").first
        operation.click(timeout=60_000)
        expect(operation.locator(".parameters-container, .opblock-section").first).to_be_visible()
    assert errors == []
