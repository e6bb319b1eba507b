"""Signing in with a browser that blocks its storage, or its cookies too."""

import pytest
from playwright.sync_api import Browser, expect

from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.secret_mail import code_sent_to
from tests.web.conftest import new_page
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

pytestmark = pytest.mark.extended

BLOCK_STORAGE = """for (const name of ["localStorage", "sessionStorage", "indexedDB"])
  Object.defineProperty(window, name, { get() { throw new DOMException("", "SecurityError"); } })"""
BLOCK_COOKIES = 'Object.defineProperty(navigator, "cookieEnabled", { value: false })'


def test_member_signs_in_without_storage(browser: Browser, embedded: System) -> None:
    member = Member(embedded, unused_branch(), name="Maja Dahl")
    embedded.settle()
    with new_page(browser, embedded, reuse=False) as page:
        page.add_init_script(BLOCK_STORAGE)
        page.goto("/start")
        ask_for_code(page, member.email)
        enter_sign_in_code(page, code_sent_to(embedded, member.email))
        expect(page.locator("h1")).to_have_text("Hej Maja")


def test_page_says_that_it_needs_cookies(browser: Browser, embedded: System) -> None:
    with new_page(browser, embedded, reuse=False) as page:
        page.add_init_script(f"{BLOCK_STORAGE};{BLOCK_COOKIES}")
        page.goto("/start")
        expect(page.get_by_role("alert")).to_contain_text("webbläsaren blockerar kakor")
