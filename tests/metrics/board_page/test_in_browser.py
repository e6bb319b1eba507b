"""Browser tests of the goal board, with real clicks and live events.

Screenshots are saved in build/page/ for manual review.
"""

import os
import re
from collections.abc import Iterator
from uuid import NAMESPACE_URL, uuid4, uuid5

import pytest
from axe_playwright_python.sync_playwright import Axe  # type: ignore[import-untyped]
from playwright.sync_api import Browser, Dialog, Page, ViewportSize, expect

from services.access.roles import LEADER
from tests.browser import installed, launched
from tests.conftest import System
from tests.panel import answered_wave
from tests.process import PROJECT

PICTURES = PROJECT / "build" / "page"
SIZES = {"smallest": (320, 600), "phone": (390, 844), "desktop": (1440, 900), "wall": (1920, 1080)}
WCAG = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]
ARENAS = ("door", "workplace", "phone", "online")
QUIET = "2523"
"""The unit code of the Gällivare branch. No other test reports conversations there."""

# Use a long timeout, because pages load slowly on a busy machine.
expect.set_options(timeout=30_000)


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    """A browser shared by all tests in the module. Each test gets its own browser context."""
    if installed() is None and "CI" not in os.environ:
        pytest.skip("needs Chromium or Chrome")
    with launched() as result:
        yield result


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """A page in a fresh browser context. Any JavaScript error fails the test."""
    context = browser.new_context(locale="sv-SE", reduced_motion="reduce")
    page = context.new_page()
    page.set_default_timeout(30_000)
    errors: list[str] = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    yield page
    context.close()
    assert errors == []


def visit(page: Page, system: System, query: str = "") -> None:
    token = system.token("metrics:read")
    page.goto(f"{system.url('metrics')}/{query}#token={token}")
    expect(page.locator("#places option").first).to_be_attached()


def heading(page: Page) -> str:
    return page.locator("h1#unit").inner_text()


def test_live_update_keeps_focus_and_scroll_position(page: Page, embedded: System) -> None:
    page.set_viewport_size({"width": 390, "height": 600})
    visit(page, embedded, f"?unit={QUIET}&goal=conversations")
    goal = page.locator(".goal[data-key=conversations]")
    goal.get_by_role("link").focus()
    before = int(goal.locator("strong").inner_text())
    page.evaluate("scrollTo(0, 120)")
    today = embedded.call("GET", "metrics", "/goals").json()["as_of"]
    report = {"id": str(uuid4()), "unit": QUIET, "arena": "phone", "count": 7, "held_on": today}
    assert embedded.call("POST", "campaign", "/conversations", report).status_code == 201
    expect(goal.locator("strong")).to_have_text(str(before + 7))
    expect(page.locator("#detail > .figure strong")).to_have_text(str(before + 7))
    expect(goal.get_by_role("link")).to_be_focused()
    assert page.evaluate("scrollY") == 120


def test_heading_shows_number_of_units_behind_target(page: Page, embedded: System) -> None:
    year = embedded.call("GET", "metrics", "/goals").json()["year"]
    for unit in ("2303", "2305", "2309", "2313", "2321", "2326"):
        path = f"/targets/members_recruited/{year - 1}/{unit}"
        assert embedded.call("PUT", "metrics", path, {"target": 100}).ok
    visit(page, embedded, f"?unit=jamtland&goal=members_recruited&year={year - 1}")
    expect(page.locator("#units-behind h3")).to_have_text("Längst efter (5 av 6)")
    expect(page.locator("#units-behind li")).to_have_count(5)


def test_user_can_navigate_units_by_table_map_and_breadcrumbs(page: Page, embedded: System) -> None:
    page.set_viewport_size({"width": 1440, "height": 900})
    visit(page, embedded)
    unit = page.locator("h1#unit")
    page.locator("#below").get_by_role("link", name="Norrbotten").click()
    expect(unit).to_have_text("Norrbotten")
    expect(unit).to_be_focused()
    page.locator(f"#map [data-unit='{QUIET}']").click()
    expect(unit).to_have_text("Gällivare")
    page.go_back()
    expect(unit).to_have_text("Norrbotten")
    page.locator("#trail").get_by_role("link", name="Partiet").click()
    expect(unit).to_have_text("Partiet")
    page.reload()
    expect(unit).to_have_text("Partiet")


@pytest.mark.parametrize(
    ("own", "unit", "coloured"),
    [("skane", "skane", 33), ("skane", "1280", 33), ("1280", "1280", 1)],
)
def test_map_shows_departures_only_for_branches_caller_can_access(
    page: Page, embedded: System, own: str, unit: str, coloured: int
) -> None:
    token = embedded.token(LEADER, own)
    page.goto(f"{embedded.url('metrics')}/?unit={unit}&goal=members_left#token={token}")
    expect(page.locator("#goal-name")).to_have_text("Utträden")
    expect(page.locator("#map path[data-state]")).to_have_count(coloured)


def test_link_to_forbidden_goal_falls_back_to_first_goal(page: Page, embedded: System) -> None:
    token = embedded.token("metrics:read", "1280")
    page.goto(f"{embedded.url('metrics')}/?goal=members_left#token={token}")
    expect(page.locator("#map path[data-state]").first).to_be_visible()
    expect(page.locator(".goal[data-key=members_recruited] [aria-current]")).to_be_visible()
    expect(page.locator(".goal[data-key=members_left]")).to_have_count(0)
    expect(page.get_by_role("alert")).to_be_empty()


@pytest.mark.long
def test_keyboard_can_select_branch_and_goal(page: Page, embedded: System) -> None:
    visit(page, embedded)
    for _ in ("to the content", "the whole board", "search"):
        page.keyboard.press("Tab")
    page.keyboard.type("gällivare")
    page.keyboard.press("Enter")
    expect(page.locator("h1#unit")).to_have_text("Gällivare")
    page.locator("#year").focus()
    page.keyboard.press("Tab")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(page.locator("#goals [aria-current]")).to_have_text("Medlemmar")
    expect(page.locator("#goal-name")).to_have_text("Medlemmar")


def test_user_can_sign_in_with_token_and_sign_out(page: Page, embedded: System) -> None:
    page.goto(embedded.url("metrics"))
    field = page.get_by_label("Din nyckel")
    field.fill("wrong")
    field.press("Enter")
    expect(page.get_by_role("alert")).to_have_text("Nyckeln godtas inte.")
    field.fill(embedded.token("metrics:read"))
    field.press("Enter")
    expect(page.locator("h1#unit")).to_have_text("Partiet")
    assert page.evaluate("Object.values(localStorage).join()") == ""
    page.get_by_role("button", name="Logga ut").click()
    expect(field).to_be_visible()
    page.reload()
    expect(field).to_be_visible()
    visit(page, embedded)
    assert "token" not in page.url


def test_token_from_link_replaces_stored_token_only_after_confirmation(
    page: Page, embedded: System
) -> None:
    visit(page, embedded)
    stored = "sessionStorage.getItem('token')"
    before, other = page.evaluate(stored), embedded.token("metrics:read", "skane")
    questions: list[str] = []

    def refuse(dialog: Dialog) -> None:
        questions.append(dialog.message)
        dialog.dismiss()

    page.once("dialog", refuse)
    page.evaluate("token => { location.hash = `token=${token}` }", other)
    expect(page).not_to_have_url(re.compile("token"))
    assert (len(questions), page.evaluate(stored)) == (1, before)
    page.once("dialog", lambda dialog: dialog.accept())
    page.evaluate("token => { location.hash = `token=${token}` }", other)
    expect(page).not_to_have_url(re.compile("token"))
    assert page.evaluate(stored) == other


def test_survey_result_shows_percentage_and_number_of_answers(page: Page, embedded: System) -> None:
    key = run_panel_wave(embedded, 12)
    visit(page, embedded, "?goal=voice_matters")
    wave = page.locator(f"#waves li[data-key='{key}']")
    expect(wave).to_contain_text("12 svar")
    expect(wave.locator("strong")).to_have_text("100\N{NO-BREAK SPACE}%")
    expect(page.locator("#trend circle").first).to_be_visible()


@pytest.mark.long
def test_board_stays_visible_while_server_is_unreachable(page: Page, embedded: System) -> None:
    visit(page, embedded)
    page.route("**/goals?*", lambda route: route.abort())
    expect(page.get_by_role("alert")).to_have_text(re.compile("Servern svarar inte"))
    expect(page.locator("h1#unit")).to_be_visible()
    page.unroute("**/goals?*")
    expect(page.get_by_role("alert")).to_be_empty()


@pytest.mark.long
def test_language_choice_survives_reload(page: Page, embedded: System) -> None:
    visit(page, embedded)
    page.get_by_role("button", name="English").click()
    expect(page.locator("#goals-title")).to_have_text("The goals")
    expect(page.locator("html")).to_have_attribute("lang", "en")
    page.reload()
    expect(page.locator("#goals-title")).to_have_text("The goals")


@pytest.mark.parametrize("scheme", ["light", "dark"])
@pytest.mark.long
def test_board_is_accessible_and_fits_all_screen_sizes(
    browser: Browser, embedded: System, scheme: str
) -> None:
    PICTURES.mkdir(parents=True, exist_ok=True)
    report_in_every_branch(embedded)
    context = browser.new_context(locale="sv-SE", color_scheme=scheme)  # type: ignore[arg-type]
    page = context.new_page()
    page.goto(embedded.url("metrics"))
    check(page)
    visit(page, embedded, "?goal=conversations")
    check(page)
    for name, (width, height) in SIZES.items():
        page.set_viewport_size(ViewportSize(width=width, height=height))
        assert page.evaluate("document.documentElement.scrollWidth") == width
        page.screenshot(path=PICTURES / f"{name}-{scheme}.png")
    if scheme == "light":
        page.pdf(path=PICTURES / "a4.pdf", prefer_css_page_size=True)
    context.close()


def run_panel_wave(system: System, members: int) -> str:
    """Run and close a survey wave with only positive answers. Return the wave's id."""
    wave_id = answered_wave(system, "2523", members, participated=False)
    assert system.call("POST", "membership", f"/panel/waves/{wave_id}/close", {}).ok
    system.settle()
    return wave_id


def report_in_every_branch(system: System) -> None:
    """Log a few conversations in every branch, so that the screenshots show data."""
    year = system.call("GET", "metrics", "/goals").json()["year"]
    branches = system.call(
        "GET", "metrics", "/goals/conversations/breakdown?unit=SE&level=branch"
    ).json()["children"]
    reports = [
        {
            "id": str(uuid5(NAMESPACE_URL, f"{branch['unit']}-{year}")),
            "unit": branch["unit"],
            "arena": ARENAS[number % len(ARENAS)],
            "count": number % 9 + 1,
            "held_on": f"{year}-01-0{number % 9 + 1}",
        }
        for number, branch in enumerate(branches)
    ]
    assert system.call("POST", "campaign", "/conversations/batch", {"items": reports}).ok
    system.settle()


def check(page: Page) -> None:
    """Assert that axe finds no WCAG 2.2 AA violations on the page."""
    result = Axe().run(page, options={"runOnly": {"type": "tag", "values": WCAG}})
    assert result.violations_count == 0, result.generate_report()
