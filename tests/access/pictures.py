"""Takes screenshots of the web pages for the documentation.

Run `python -m tests.access.pictures ADDRESS` with the address of a freshly started demo.
"""

import sys
from base64 import b64encode

from playwright.sync_api import Browser, Page, ViewportSize

from tests.browser import launched
from tests.process import PROJECT

PICTURE = PROJECT / "docs" / "images" / "pages.png"
PHONE = ViewportSize(width=320, height=480)
ROLES = (
    "Volunteer in Malmö",
    "Welcome officer in Malmö",
    "Programme officer in Malmö",
    "Leader in Skåne",
)
PUBLIC = ("/mot-oss/1280", "/svara#p=example")
"""The pages that need no sign-in: the public interest form and the consultation page."""


def begin(page: Page, address: str, role: str) -> None:
    """Choose a role on the demo's start page, and wait for that role's first page."""
    page.goto(address)
    page.get_by_role("button", name=role).click()
    page.wait_for_url(lambda url: not url.endswith("/"))
    if role.startswith("Volunteer"):
        page.get_by_role("button", name="Conversation", exact=True).click()
        page.locator(".last button").wait_for()


def take(browser: Browser, address: str, shown: str) -> str:
    """Take a phone-sized screenshot and return it as a data URL.

    The `shown` argument is a URL path, or a role from ROLES to capture that role's first page.
    """
    context = browser.new_context(viewport=PHONE, locale="en-GB", color_scheme="light")
    page = context.new_page()
    if shown in ROLES:
        begin(page, address, shown)
    else:
        page.goto(address + shown)
    page.wait_for_load_state("networkidle")
    page.locator("h1").wait_for()
    png = page.screenshot(animations="disabled")
    context.close()
    return f"data:image/png;base64,{b64encode(png).decode()}"


def draw(browser: Browser, address: str) -> None:
    """Combine all screenshots into one image with two rows, and save it."""
    phones = "".join(f'<img src="{take(browser, address, shown)}">' for shown in ROLES + PUBLIC)
    style = "body{margin:0;display:grid;grid-template-columns:repeat(3,320px);gap:24px;padding:24px"
    page = browser.new_page(viewport=ViewportSize(width=1056, height=1032))
    page.set_content(f"<style>{style};background:#eceae6}}</style>{phones}")
    page.wait_for_function("[...document.images].every((image) => image.complete)")
    page.screenshot(path=PICTURE)


if __name__ == "__main__":
    with launched() as browser:
        draw(browser, sys.argv[1])
