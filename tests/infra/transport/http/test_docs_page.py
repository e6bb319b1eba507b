"""Tests in a real browser that the docs page works under its Content-Security-Policy."""

import pytest
from playwright.sync_api import expect

from tests.conftest import System
from tests.support.browser import headless_browser


@pytest.mark.browser("chromium")
def test_docs_page_shows_routes_without_console_errors(embedded: System) -> None:
    with headless_browser() as browser:
        page = browser.new_page()
        errors: list[str] = []
        page.on("console", lambda message: errors.append(message.text))
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.goto(embedded.url("training") + "/docs")
        operation = page.locator(".opblock", has_text="/courses").first
        operation.click(timeout=60_000)
        expect(operation.locator(".parameters-container, .opblock-section").first).to_be_visible()
        expect(page.get_by_text("To get a token")).to_be_visible()
        expect(page.get_by_text("In this demo")).to_be_hidden()
        expect(page.locator(".servers select")).to_have_value(embedded.url("training"))
    assert errors == []
