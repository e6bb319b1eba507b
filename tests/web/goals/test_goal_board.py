"""The goal board and the overview in a browser."""

import re
from datetime import timedelta
from uuid import uuid4
from zipfile import ZipFile

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.panel import answered_wave
from tests.web.conftest import check_accessibility, new_page, sign_in, wait_until_loaded
from tests.web.controls import expect_toast, follow, press
from tests.web.menus import choose_more
from tests.web.steps.conversations import report_from_home

BRANCH = "2523"
"""A branch, Gällivare, that no other test reports conversations from."""


def with_token(system: System, query: str = "", unit: str = "SE") -> str:
    """Return an address such as `samtal goals --link` prints."""
    return f"/goals{query}#token={system.token('metrics:read', unit)}"


def expect_unit(page: Page, name: str) -> None:
    expect(page.locator(".trail > b")).to_have_text(name)


@pytest.mark.story(27)
def test_two_taps_count_and_the_chair_aims_higher(page: Page, embedded: System) -> None:
    unit = unused_branch()
    year = today().year
    sign_in(page, embedded, "member", unit)
    # On any day of the year, one conversation meets its target, and a vacant role is behind.
    given = {"conversations": 1, "welcome_officers": 1}
    listed = ok(embedded.call("GET", "metrics", f"/targets?unit={unit}"))["items"]
    goals = [{"key": goal["key"], "target": given.get(goal["key"], 0)} for goal in listed]
    own = {"key": "conversations", "local_target": 10}
    for changes in (goals, [own]):
        ok(embedded.call("PATCH", "metrics", f"/targets/{year}/{unit}", {"goals": changes}))
    report_from_home(page)

    page.context.clear_cookies()
    sign_in(page, embedded, "chair", unit)
    page.goto("/")
    follow(page, "Ett annat mål ligger efter")
    follow(page, "Alla mål")
    conversations = page.locator("[data-goal=conversations]")
    expect(conversations.locator(".figure")).to_have_text("1 av 1")
    behind = page.locator("[data-goal]", has=page.get_by_text("Ligger efter", exact=True))
    expect(behind).to_have_text([re.compile(r"Medlemsansvarig\s+Ligger efter\s+Nej")])
    expect(page.locator(".goal-rows .ds-tag")).to_have_count(1)
    check_accessibility(page)

    follow(page, "Ändra mål")
    target = page.get_by_role("spinbutton", name="Eget mål: Väljarsamtal")
    expect(target).to_have_value("10")
    expect(page.get_by_role("link", name="Fördela")).to_have_count(0)
    target.fill("50")
    page.get_by_role("spinbutton", name="Eget mål: Avslutade kurser").fill("20")
    check_accessibility(page)
    press(page, "Spara")
    expect_toast(page, "Målen är sparade.")
    follow(page, "Alla mål")
    expect(conversations).to_contain_text("Eget mål: 50")
    expect(page.locator("[data-goal=courses_completed] .figure")).to_have_text("0 av 20")


@pytest.mark.extended
def test_board_says_what_is_met_and_names_the_margin_of_error_once(
    page: Page, embedded: System
) -> None:
    def change_results(route: Route) -> None:
        scoreboard = route.fetch().json()
        for goal in scoreboard["goals"]:
            if goal["kind"] == "panel":
                goal |= {"value": 0.5, "status": "no_clear_change"}
            if goal["key"] == "members_total":
                goal |= {"value": 247, "target": 232, "status": "met"}
        route.fulfill(json=scoreboard)

    page.route("**/metrics/goals?*", change_results)
    page.goto(with_token(embedded))
    expect(page.locator("[data-goal=members_total] .ds-tag")).to_have_text("Nått")
    expect(page.get_by_text("inom felmarginalen")).to_have_count(1)
    page.unroute_all(behavior="ignoreErrors")


@pytest.mark.extended
def test_goal_of_a_new_counter_is_shown_under_its_chapter(page: Page, embedded: System) -> None:
    def change_counter(route: Route) -> None:
        scoreboard = route.fetch().json()
        for goal in scoreboard["goals"]:
            if goal["key"] == "courses_completed":
                goal |= {"counts": "keen_learners", "value": 1}
        route.fulfill(json=scoreboard)

    page.route("**/metrics/goals?*", change_counter)
    page.goto(with_token(embedded))
    card = page.locator("section.card", has=page.locator("[data-goal=courses_completed]"))
    expect(card.get_by_role("heading")).to_have_text("Utbildning")
    page.unroute_all(behavior="ignoreErrors")


@pytest.mark.extended
def test_long_title_is_not_broken_inside_a_word(page: Page, embedded: System) -> None:
    page.set_viewport_size({"width": 390, "height": 800})
    page.goto(with_token(embedded, "?goal=member_education_offered"))
    expect(page.locator("h1")).to_contain_text("medlemsutbildning")
    lines_of_word = """(title) => {
      const text = [...title.childNodes].find((node) => node.data?.includes("medlemsutbildning"));
      const word = new Range();
      word.setStart(text, text.data.indexOf("medlemsutbildning"));
      word.setEnd(text, word.startOffset + "medlemsutbildning".length);
      return word.getClientRects().length;
    }"""
    assert page.locator("h1").evaluate(lines_of_word) == 1


@pytest.mark.extended
def test_pause_holds_on_the_overview_until_it_is_resumed(
    browser: Browser, embedded: System
) -> None:
    with new_page(browser, embedded, reuse=False) as page:
        sign_in(page, embedded, "treasurer", BRANCH)
        page.goto("/goals")
        choose_more(page, "Pausa uppdateringen")
        page.clock.install()
        page.goto("/")
        expect(page.get_by_text("Uppdateringen är pausad.")).to_be_visible()
        polls: list[str] = []
        page.on("request", lambda request: polls.extend(re.findall(r"/goals\?", request.url)))
        page.clock.run_for(10_000)
        wait_until_loaded(page)
        assert polls == []
        with page.expect_request("**/metrics/goals?*"):
            press(page, "Fortsätt uppdatera")


@pytest.mark.extended
def test_board_updates_live_and_survives_an_outage(page: Page, embedded: System) -> None:
    page.goto(with_token(embedded, f"?unit={BRANCH}"))
    cards = page.locator(".goal-card")
    expect(cards.locator("h2")).to_have_text(["Värvade medlemmar", "Väljarsamtal", "Lokala möten"])
    assert "token" not in page.url
    value = cards.nth(1).locator(".figure b")
    link = cards.nth(1).get_by_role("link")
    before = int(value.inner_text())
    expect(cards.nth(1)).to_contain_text("Inget mål satt")
    expect(cards.nth(1).locator(".bar")).to_have_count(0)
    link.focus()
    page.evaluate("scrollTo(0, 120)")
    report = {"unit": BRANCH, "arena": "phone", "count": 7, "held_on": str(today())}
    assert embedded.call("POST", "campaign", "/conversations", {**report, "id": str(uuid4())}).ok
    expect(value).to_have_text(str(before + 7))
    expect(link).to_be_focused()
    assert page.evaluate("scrollY") == 120

    def lag(route: Route) -> None:
        route.fulfill(json={**route.fetch().json(), "current": False, "behind_seconds": 42})

    page.route("**/metrics/goals?*", lag)
    expect(page.get_by_text("Siffrorna släpar efter med 42 s.")).to_be_visible()
    page.route("**/metrics/goals?*", lambda route: route.abort())
    expect(page.get_by_role("alert")).to_contain_text("Ingen kontakt")
    expect(value).to_have_text(str(before + 7))


@pytest.mark.extended
def test_reader_drills_down_and_downloads_a_past_year(page: Page, embedded: System) -> None:
    year = today().year - 1
    for unit in ("2303", "2305", "2309", "2313", "2321", "2326"):
        path = f"/targets/members_recruited/{year}/{unit}"
        assert embedded.call("PUT", "metrics", path, {"target": 100}).ok
        member = {"unit": unit, "name": "Gun Provsson", "joined_on": f"{year - 1}-05-06"}
        assert embedded.call("POST", "membership", "/members", {**member, "source": "digital"}).ok
    embedded.settle()
    page.goto(with_token(embedded))
    page.get_by_label("År", exact=True).select_option(str(year))
    page.wait_for_url(f"**year={year}")
    page.get_by_role("link", name="Värvade medlemmar").click()
    page.get_by_role("table", name="Per enhet").get_by_role("link", name="Jämtland").click()
    expect_unit(page, "Jämtland")
    page.locator(".map [data-unit='2303']").click()
    expect_unit(page, "Ragunda")
    expect(page.locator(".goal-card .figure")).to_have_text("0 av 100")
    page.go_back()
    expect_unit(page, "Jämtland")
    with page.expect_download() as download:
        choose_more(page, "Ladda ned")
    assert download.value.suggested_filename == f"mal-jamtland-{year}.xlsx"
    with ZipFile(download.value.path()) as workbook:
        assert any(b"Ragunda" in workbook.read(name) for name in workbook.namelist())
    choose_more(page, "Sök enhet")
    page.get_by_role("searchbox").fill("gällivare")
    page.get_by_role("button", name="Gällivare Arbetarekommun").click()
    expect_unit(page, "Gällivare")
    page.get_by_role("link", name="Norrbotten").click()
    expect_unit(page, "Norrbotten")


@pytest.mark.extended
def test_departures_show_only_within_the_readers_reach(page: Page, embedded: System) -> None:
    page.goto(with_token(embedded, "?goal=members_left", "1280"))
    expect(page.locator(".goal-card")).to_have_count(3)
    expect(page.get_by_text("Utträden")).to_have_count(0)
    for own, coloured in (("skane", 33), ("1280", 0)):
        sign_in(page, embedded, "chair", own)
        # The party-wide token must not replace the device's session.
        page.goto(with_token(embedded, f"?goal=members_left&unit={own}"))
        expect(page.locator("h1")).to_have_text("Utträden")
        expect(page.locator(".map path[data-state]")).to_have_count(coloured)


@pytest.mark.extended
def test_unmeasured_and_suppressed_figures_get_no_verdict(page: Page, embedded: System) -> None:
    association = {"code": "2523-by", "name": "Byn", "kind": "association", "parent": BRANCH}
    assert embedded.call("POST", "membership", "/units", association).ok
    sign_in(page, embedded, "chair", "SE")
    for address in ("/?unit=ssu", "/goals?unit=ssu", "/units/ssu"):
        page.goto(address)
        expect(page.get_by_text("Samtal räknar inte medlemmar")).to_be_visible()
        expect(page.locator("main .ds-tag")).to_have_count(0)
    page.goto("/goals?unit=2523-by")
    expect(page.locator("[data-goal=members_total]")).to_be_visible()
    expect(page.locator("[data-goal=commitments_fulfilled]")).to_have_count(0)
    page.goto("/goals?unit=gotland")
    expect(page.locator("[data-goal=members_total]")).to_be_visible()
    expect(page.locator("[data-goal=voice_matters]")).to_have_count(0)


@pytest.mark.extended
def test_refused_token_leads_to_signing_in(page: Page, embedded: System) -> None:
    page.goto(with_token(embedded)[:-9])
    expect(page).to_have_url(re.compile(r"/start\?next=%2Fgoals$"))


@pytest.mark.extended
def test_panel_goal_has_a_chart_and_its_table(page: Page, embedded: System) -> None:
    wave_id = answered_wave(embedded, BRANCH, 12, participated=False)
    assert embedded.call("POST", "membership", f"/panel/waves/{wave_id}/close", {}).ok
    embedded.settle()
    page.emulate_media(color_scheme="dark")
    page.goto(with_token(embedded, "?goal=local_participation"))
    expect(page.locator(".goal-card .figure")).to_have_text("0 %, ned från 50 %")
    page.get_by_text("Visa som tabell").click()
    latest = page.get_by_role("table", name="Omgångar").locator("tbody tr").first
    expect(latest.locator("[data-label=Svar]")).to_have_text("12")
    expect(page.locator("canvas")).to_have_attribute("width", re.compile(r"2\d\d"))
    points = page.evaluate("Chart.getChart(document.querySelector('canvas')).data.datasets[0].data")
    assert points[-1]["y"] == 0
    wait_until_loaded(page)
    check_accessibility(page)


@pytest.mark.extended
def test_overview_shows_goals_and_activities_independently(page: Page, embedded: System) -> None:
    day = today() + timedelta(days=1)
    activity = {"unit": BRANCH, "kind": "social", "title": "<b>Fika</b>", "mode": "physical"}
    times = {"starts_at": f"{day}T18:00:00+01:00", "ends_at": f"{day}T19:00:00+01:00"}
    planned = embedded.call("POST", "campaign", "/activities", {**activity, **times}).json()
    sign_in(page, embedded, "chair", BRANCH)
    link = page.get_by_role("link", name="<b>Fika</b>")
    cards = page.locator("[data-goal]")
    page.route("**/metrics/**", lambda route: route.abort())
    page.goto("/")
    expect(link).to_have_attribute("href", f"/activities/{planned['id']}")
    expect(page.get_by_role("alert")).to_have_count(1)
    page.unroute("**/metrics/**")
    page.route("**/campaign/**", lambda route: route.abort())
    page.reload()
    expect(cards).to_have_count(3)
    expect(page.locator(".card", has_text="Kommande").get_by_role("alert")).to_be_visible()


@pytest.mark.extended
def test_chart_begins_in_january_west_of_greenwich(page: Page, embedded: System) -> None:
    def move_west(route: Route) -> None:
        response = route.fetch()
        assert "Europe/Stockholm" in response.text()
        body = response.text().replace("Europe/Stockholm", "America/Toronto")
        route.fulfill(response=response, body=body)

    report = {"unit": BRANCH, "arena": "phone", "count": 1, "held_on": str(today())}
    assert embedded.call("POST", "campaign", "/conversations", {**report, "id": str(uuid4())}).ok
    embedded.settle()
    page.route(re.compile(r":\d+/goals\?"), move_west)
    page.goto(with_token(embedded, "?goal=conversations"))
    page.wait_for_function("() => window.Chart?.getChart(document.querySelector('canvas'))?.width")
    chart = "Chart.getChart(document.querySelector('canvas'))"
    assert page.evaluate(f"{chart}.scales.x.ticks[0].label") == "jan"
    wait_until_loaded(page)
