"""`make pictures`: takes and compresses the documentation's screenshots from a running demo."""

from collections.abc import Iterator
from contextlib import contextmanager
from io import BytesIO
from uuid import uuid4

from PIL import Image
from playwright.sync_api import Browser, Page

from infra import config
from services.access.demo.roles import DEMO_BRANCH as BRANCH
from tests.support.browser import headless_browser
from tests.support.process import PROJECT

FOLDER = PROJECT / "docs" / "images" / "screens"
DEMO_ROLES = "**/access/demo-roles"
HEIGHT = 844
WIDTHS = (1280, 390)
MARGIN = 16
LOCALES = {"": "en-GB", "sv-": "sv-SE"}
IS_DRAWN = """() => document.querySelector("h1") && !document.querySelector(".loading")
  && document.fonts.status === "loaded" && !document.getAnimations().length"""


@contextmanager
def visit(
    browser: Browser, role: str | None = None, unit: str = BRANCH, locale: str = "en-GB"
) -> Iterator[Page]:
    """Open a browser, signed in with one of the demo's roles or not at all."""
    context = browser.new_context(base_url=config.load().site, locale=locale)
    # Without roles, the demo's bar is left out.
    context.route(DEMO_ROLES, lambda route: route.fulfill(json={"roles": [], "progress": 1}))
    if role:
        response = context.request.post(
            "/access/demo-roles/sign-in", data={"role": role, "unit": unit}
        )
        if token := response.json()["token"]:
            session = {"token": token, "id": str(uuid4())}
            context.request.post("/access/sessions", data=session, fail_on_status_code=True)
    yield context.new_page()
    context.close()


def take(page: Page, name: str, url: str, button: str | None = None) -> None:
    """Save one picture with the screen at desk and phone width, reduced to 256 colours.

    With `button`, the picture shows the form that this button opens.
    """
    sheet = Image.new("RGB", (sum(WIDTHS) + 3 * MARGIN, HEIGHT + 2 * MARGIN), "#d9dce2")
    left = MARGIN
    for width in WIDTHS:
        page.goto("about:blank")
        page.set_viewport_size({"width": width, "height": HEIGHT})
        page.goto(url)
        page.wait_for_load_state("networkidle")
        if button:
            page.get_by_role("button", name=button).first.click()
            page.locator("dialog form").wait_for()
            page.mouse.move(0, 0)
        page.wait_for_function(IS_DRAWN)
        sheet.paste(Image.open(BytesIO(page.screenshot())), (left, MARGIN))
        left += width + MARGIN
    save(sheet, name)


def save(picture: Image.Image, name: str) -> None:
    picture.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1000).save(
        FOLDER / f"{name}.png", optimize=True
    )


def take_events(page: Page) -> None:
    """Save the demo's page of events at desk width, after each of its buttons was pressed."""
    page.set_viewport_size({"width": WIDTHS[0], "height": HEIGHT})
    page.goto("/demo/events")
    for action in ("Complete a course", "Register a member", "Log a conversation"):
        page.get_by_role("button", name=action).click()
        page.get_by_text("Seen on the goal board").wait_for()
    page.mouse.move(0, 0)
    page.wait_for_function(IS_DRAWN)
    save(Image.open(BytesIO(page.screenshot(full_page=True))).convert("RGB"), "events")


def first_row(page: Page, url: str) -> str:
    """Return the link of the first table row."""
    page.goto(url)
    return str(page.locator("tbody th a").first.get_attribute("href"))


def take_all(browser: Browser) -> None:
    for prefix, locale in LOCALES.items():
        with visit(browser, "chair", locale=locale) as page:
            take(page, f"{prefix}overview", "/")
            take(page, f"{prefix}calls", "/calls")
            take(page, f"{prefix}doors", "/doors")
        with visit(browser, "member", locale=locale) as page:
            take(page, f"{prefix}me", "/me")
    with visit(browser, "chair") as page:
        take(page, "goals", "/goals")
        take(page, "new-member", "/members", "New member")
        take(page, "completions", "/courses/sessions", "Record who completed it")
        take(page, "courses", "/courses")
        take(page, "member", first_row(page, "/members?list=new"))
        take(page, "activity", first_row(page, "/activities?list=upcoming"))
    with visit(browser, "chair", "SE") as page:
        take(page, "party-overview", "/")
        take(page, "targets", "/goals/targets")
        take(page, "breakdown", "/goals/targets?goal=members_recruited")
        take(page, "report", "/annual-report")
        take(page, "settings", "/settings")
    with visit(browser, "member") as page:
        take(page, "conversation", "/me", "I had a conversation")
        take(page, "me-calendar", "/me/calendar")
    with visit(browser) as page:
        take(page, "mot-oss", f"/mot-oss/{BRANCH}")
    # These come last, because each volunteer takes an area, which other screens would show.
    for prefix, locale in LOCALES.items():
        with visit(browser, "volunteer", locale=locale) as page:
            take(page, f"{prefix}ute", "/ute")
    with visit(browser) as page:
        take_events(page)


if __name__ == "__main__":
    with headless_browser() as chromium:
        take_all(chromium)
