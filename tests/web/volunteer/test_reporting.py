"""No tap is lost or counted twice, whatever happens to the phone and its coverage."""

import json
import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, Playwright, Request, Route, expect

from infra.localisation import clock
from tests.access.client import ok
from tests.chaos.proxy import Network, Proxy
from tests.conftest import System
from tests.support.browser import OPTIONS, browser_path
from tests.support.door_reports import phone_report
from tests.support.process import eventually
from tests.web.conftest import check_accessibility, join_canvass, new_page
from tests.web.phone import ALL_SENT, HAS_ASKED, Phone, outlast_double_tap

pytestmark = pytest.mark.extended

NewLink = Callable[..., dict[str, Any]]

# Landskrona and Ängelholm, which no other test reports from.
UNIT = "1282"
CANVASS_UNIT = "1292"

STORED_LOG = """async () => {
  const { readState } = await import("/web/canvass/storage.js");
  return JSON.stringify(await readState("log"));
}"""
# The requests of a page that is not being left get no response.
HOLD_ORDINARY_REPORTS = """() => {
  const original = fetch;
  window.fetch = (path, options) =>
    options.keepalive ? original(path, options) : new Promise(() => {});
}"""
# As in WebKit, the connection fails until the page is reloaded.
LOSE_DATABASE = """() => {
  IDBDatabase.prototype.transaction = () => {
    throw new DOMException("The database connection is closing.", "InvalidStateError");
  };
}"""
# Loses the database of a page that nobody has touched, and returns whether the page then reloads.
RELOADS_UNTOUCHED = f"""async () => {{
  const {{ reloadIfDatabaseIsLost, syncLog }} = await import("/web/canvass/queue.js");
  let reloads = false;
  navigation.onnavigate = (event) => {{
    reloads = true;
    event.preventDefault();
  }};
  await syncLog();
  ({LOSE_DATABASE})();
  await syncLog();
  reloadIfDatabaseIsLost();
  return reloads;
}}"""
FAULTS: dict[str, Callable[[Proxy], None]] = {
    "cut": Proxy.cut,
    "delayed": lambda proxy: proxy.delay(2),
    "silent": Proxy.black_hole,
    "unanswered": Proxy.drop_answers,
}


@pytest.fixture
def new_proxy(embedded: System) -> Iterator[Callable[[], Proxy]]:
    with closing(Network()) as network:
        yield lambda: network.proxy(embedded.running["access"].ports["access"])


@pytest.fixture
def new_phone(
    browser: Browser, embedded: System, new_proxy: Callable[[], Proxy]
) -> Iterator[Callable[[dict[str, Any]], Phone]]:
    """Opens `/ute` on a new phone, with the session of a link."""
    with ExitStack() as stack:

        def open_phone(link: dict[str, Any]) -> Phone:
            phone = Phone(stack.enter_context(browser.new_context()), embedded, new_proxy(), link)
            join_canvass(phone.page, embedded, link)
            # The page asks for an area by itself, once: it must not get one that a test adds later.
            with phone.page.expect_response("**/areas/hand-out"):
                phone.page.goto(f"{phone.address}/ute")
            phone.wait_until_installed()
            return phone

        yield open_phone


@pytest.fixture
def phone(new_phone: Callable[[dict[str, Any]], Phone], new_link: NewLink) -> Phone:
    return new_phone(new_link(unit=UNIT))


@contextmanager
def browser_until_killed(playwright: Playwright, profile: Path) -> Iterator[BrowserContext]:
    """Run a browser with what its profile has stored. It gets no time to store more at the end."""
    port_file = profile / "DevToolsActivePort"
    port_file.unlink(missing_ok=True)
    options = ["--headless=new", "--no-sandbox", "--remote-debugging-port=0", "--no-first-run"]
    command = [str(browser_path()), *options, *OPTIONS, f"--user-data-dir={profile}", "about:blank"]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL, process_group=0) as process:
        try:
            port = eventually(lambda: port_file.exists() and port_file.read_text(), "it listens")
            address = f"http://127.0.0.1:{port.splitlines()[0]}"
            yield playwright.chromium.connect_over_cdp(address).contexts[0]
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def get_stairwell(phone: Phone, doors: int = 3) -> str:
    """Give the phone an area with one floor, where each door is reported. Returns its id."""
    entrances = [{"label": "Storgatan 9", "floors": 1, "doors": doors}]
    area = {"unit": UNIT, "name": "Trappan", "entrances": entrances, "mode": "visits"}
    area_id = ok(phone.system.call("POST", "campaign", "/areas", area))["id"]
    phone.page.get_by_role("button", name="Hämta område").click()
    expect(phone.page.get_by_label("Våning 1, dörr 1")).to_be_visible()
    return str(area_id)


def press(page: Page, name: str) -> None:
    outlast_double_tap(page)
    page.get_by_role("button", name=name, exact=True).click()


@pytest.mark.parametrize("fault", FAULTS)
def test_every_tap_counts_once_after_a_fault(phone: Phone, fault: str) -> None:
    phone.tap()
    FAULTS[fault](phone.proxy)
    phone.tap(2)
    phone.send()
    if fault == "unanswered":
        eventually(lambda: phone.moved() == 3, "the server has the reports")
        expect(phone.page.get_by_text("väntar på täckning")).to_be_visible()
    phone.proxy.heal()
    phone.wait_until_sent()
    assert phone.moved() == 3


def test_taps_survive_the_end_of_the_browser(
    playwright: Playwright,
    embedded: System,
    new_proxy: Callable[[], Proxy],
    new_link: NewLink,
    tmp_path: Path,
) -> None:
    with browser_until_killed(playwright, tmp_path) as context:
        phone = Phone(context, embedded, new_proxy(), new_link(unit=UNIT))
        phone.begin(phone.link)
        phone.proxy.drop_answers()
        phone.tap(2)
        phone.send()
        eventually(lambda: phone.moved() == 2, "the server has the reports")
        phone.proxy.cut()
        phone.tap()
    with browser_until_killed(playwright, tmp_path) as context:
        phone.use(context)
        # Offline, the page comes from the phone.
        phone.page.goto(f"{phone.address}/ute")
        expect(phone.page.locator("h1")).to_have_text("3 samtal i dag")
        phone.proxy.heal()
        # Browsers store cookies half a minute later, so this one may be lost.
        context.clear_cookies()
        phone.begin(phone.link)
        expect(phone.page.locator("h1")).to_have_text("3 samtal i dag")
    assert phone.moved() == 3


def test_doors_count_once_while_phones_go_offline_in_turns(
    embedded: System, new_phone: Callable[[dict[str, Any]], Phone], new_link: NewLink
) -> None:
    entrances = [{"label": "Storgatan 1", "floors": 2, "doors": 4}]
    for mode in ("tally", "visits"):
        area = {"unit": CANVASS_UNIT, "name": mode, "entrances": entrances, "mode": mode}
        ok(embedded.call("POST", "campaign", "/areas", area))
    link = new_link(unit=CANVASS_UNIT, devices=2)
    phones = [new_phone(link) for _ in range(2)]
    outcomes = ["Samtal", "Ingen öppnade", "Tackade nej"] * 2
    for door, outcome in enumerate(outcomes):
        outlast_double_tap(phones[0].page)
        for number, phone in enumerate(phones):
            # The last door's report may be on its way when the connection breaks.
            if (door // 2 + number) % 2:
                phone.proxy.cut()
            else:
                phone.proxy.heal()
            phone.page.get_by_role("button", name=outcome, exact=True).click()
            expect(phone.page.locator(".area")).to_contain_text(f"{door + 1} av 8 dörrar")
            phone.send()
    for phone in phones:
        phone.proxy.heal()
        phone.wait_until_sent()
    [current] = ok(embedded.call("GET", "campaign", f"/areas/progress?unit={CANVASS_UNIT}"))[
        "rounds"
    ]
    assert current["doors"] == 12
    assert phones[0].moved() == 4


def test_two_tabs_send_each_report_once(phone: Phone) -> None:
    phone.proxy.cut()
    other = phone.new_tab()
    other.goto(f"{phone.address}/ute")
    phone.tap(2)
    phone.tap(1, other)
    phone.proxy.heal()
    for page in (other, phone.page):
        page.evaluate("dispatchEvent(new Event('online')), null")
    phone.wait_until_sent()
    assert phone.moved() == 3


def test_full_phone_says_so_and_sends_from_memory(phone: Phone) -> None:
    phone.proxy.cut()
    full = (
        "IDBObjectStore.prototype.put = () => { throw new DOMException('', 'QuotaExceededError') }"
    )
    phone.page.evaluate(f"() => {{ {full} }}")
    phone.tap(2)
    expect(phone.page.get_by_text("Telefonens minne är fullt")).to_be_visible()
    expect(phone.page.get_by_text("Inte sparat än")).to_be_visible()
    phone.proxy.heal()
    phone.wait_until_sent()
    assert phone.moved() == 2


def test_undo_works_before_and_after_sending(phone: Phone) -> None:
    undo = phone.page.get_by_role("button", name="Ångra")
    phone.proxy.cut()
    phone.tap()
    undo.click()
    expect(phone.page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
    phone.proxy.heal()
    phone.tap()
    phone.wait_until_sent()
    assert phone.moved() == 1
    undo.click()
    expect(phone.page.locator("h1")).to_have_text("0 samtal i dag")
    phone.wait_until_sent()
    assert phone.moved() == 0


def send_with_unknown_assignment(route: Route) -> None:
    items = json.loads(route.request.post_data or "")["items"]
    changed = [{**item, "assignment_id": str(uuid4())} for item in items]
    route.continue_(post_data={"items": changed})


def test_area_counts_doors_and_conversations_outlive_it(phone: Phone) -> None:
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Centrum", "door_count": 40}
    assert phone.system.call("POST", "campaign", "/areas", area).ok
    phone.page.get_by_role("button", name="Hämta område").click()
    progress = phone.page.locator(".area")

    def knock(outcome: str, doors: int) -> None:
        outlast_double_tap(phone.page)
        phone.page.get_by_role("button", name=outcome, exact=True).click()
        expect(progress).to_contain_text(f"{doors} av 40 dörrar")

    knock("Ingen öppnade", 1)
    knock("Samtal", 2)
    knock("Tackade nej", 3)
    phone.wait_until_sent()
    phone.page.get_by_role("button", name="Ångra").click()
    expect(progress).to_contain_text("2 av 40 dörrar")
    phone.wait_until_sent()
    path = f"/areas/{area['id']}"
    (current,) = phone.system.call("GET", "campaign", path).json()["rounds"]
    assert current["doors"] == 2
    assert phone.moved() == 1
    # The server accepts tallies for the rest of the assignment's day, so name another assignment.
    phone.page.route("**/phone-reports", send_with_unknown_assignment)
    knock("Samtal", 3)
    phone.wait_until_sent()
    assert phone.moved() == 2
    expect(phone.page.get_by_text("Området var återlämnat. 1 samtal räknas ändå")).to_be_visible()
    phone.page.get_by_role("button", name="Hämta område").click()
    expect(progress).to_be_visible()


def check_at_end(page: Page) -> None:
    """Elsewhere, the buttons that stay in their place may cover half of another one."""
    page.evaluate("scrollTo(0, document.body.scrollHeight)")
    check_accessibility(page)


def test_each_door_is_reported_where_the_area_says_so(phone: Phone) -> None:
    campaign = {"id": str(uuid4()), "unit": UNIT, "name": "Våren", "method": "door_knocking"}
    campaign |= {"starts_on": str(clock.today()), "text": "Fråga om skolan."}
    assert phone.system.call("POST", "campaign", "/campaigns", campaign).ok
    entrances = [{"label": "Storgatan 4", "floors": 3, "doors": 2}]
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Hamnen", "entrances": entrances}
    area["campaign_id"] = campaign["id"]
    assert phone.system.call("POST", "campaign", "/areas", {**area, "mode": "visits"}).ok
    phone.page.get_by_role("button", name="Hämta område").click()
    selected = phone.page.locator("[aria-current=true]")
    progress = phone.page.locator(".area")

    def knock(button: str, door: str, doors: int) -> None:
        outlast_double_tap(phone.page)
        phone.page.get_by_role("button", name=button, exact=True).click()
        expect(selected).to_have_attribute("aria-label", door)
        expect(progress).to_contain_text(f"{doors} av 6 dörrar")

    expect(selected).to_have_attribute("aria-label", "Våning 1, dörr 1")
    phone.page.get_by_text("Det här kan du säga").click()
    expect(phone.page.get_by_text("Fråga om skolan.")).to_be_visible()
    phone.proxy.cut()
    knock("Samtal", "Våning 1, dörr 2", 1)
    knock("Kom tillbaka", "Våning 2, dörr 1", 2)
    knock("Ingen öppnade på våning 2", "Våning 3, dörr 1", 4)
    knock("Ångra", "Våning 2, dörr 1", 2)
    phone.page.get_by_label("Våning 3, dörr 2").click()
    knock("Samtal", "Våning 2, dörr 1", 3)
    check_at_end(phone.page)
    phone.proxy.heal()
    phone.wait_until_sent()
    doors = phone.system.call("GET", "campaign", f"/areas/{area['id']}/next").json()["doors"]
    outcomes = [(door["door"], door["outcome"]) for door in doors]
    assert outcomes == [
        ("1.2.1", None),
        ("1.2.2", None),
        ("1.3.1", None),
        ("1.1.2", "return_later"),
    ]
    assert phone.moved() == 2
    knock("Ångra", "Våning 3, dörr 2", 2)
    phone.wait_until_sent()
    assert phone.moved() == 1
    phone.page.on("dialog", lambda dialog: dialog.accept())
    phone.page.get_by_role("button", name="Klar med området").click()
    expect(progress).to_have_count(0)
    # Doors are left, so the next volunteer gets the area.
    free = phone.system.call("GET", "campaign", f"/areas?unit={UNIT}&status=free").json()["items"]
    assert area["id"] in [free_area["id"] for free_area in free]
    until = clock.rfc3339(clock.now() + timedelta(hours=1))
    somebody = {"assignee": "99", "until": until}
    path = f"/areas/{area['id']}/assignments"
    assert phone.system.call("POST", "campaign", path, somebody).ok


def test_next_door_code_and_hints_stay_in_view(phone: Phone) -> None:
    entrances = [{"label": "Höghuset", "floors": 12, "doors": 2}]
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Höjden", "entrances": entrances}
    assert phone.system.call("POST", "campaign", "/areas", {**area, "mode": "visits"}).ok
    page = phone.page
    page.get_by_role("button", name="Hämta område").click()
    page.get_by_label("Våning 9, dörr 2").click()
    page.evaluate("scrollTo(0, 0)")
    page.get_by_role("button", name="Samtal", exact=True).click()
    # A trial click fails if another element is in front.
    page.get_by_label("Våning 10, dörr 1").click(trial=True)
    expect(page.get_by_label("Våning 10, dörr 1")).to_be_in_viewport(ratio=1)
    sent: list[str] = []
    page.on("request", lambda request: sent.append(request.post_data or ""))
    page.get_by_label("Ämne").select_option("bostad")
    page.get_by_role("button", name="Vill veta mer").click()
    expect(page.get_by_role("dialog").get_by_role("img")).to_be_visible()
    check_accessibility(page)
    page.go_back()
    expect(page.get_by_role("dialog")).to_have_count(0)
    page.get_by_role("button", name="Vill veta mer").click()
    page.get_by_role("button", name="Stäng").click()
    expect(page.locator("dialog")).to_have_count(0)

    page.get_by_role("button", name="Meny").click()
    expect(page.get_by_role("link", name="Integritetspolicy")).to_be_visible()
    page.get_by_role("button", name="Byt telefon eller webbläsare").click()
    expect(page.get_by_text("skriv koden")).to_be_in_viewport(ratio=1)
    page.once("dialog", lambda dialog: dialog.dismiss())
    page.get_by_role("button", name="Klar med området").click()
    expect(page.locator(".area")).to_contain_text("1 av 24 dörrar")
    phone.wait_until_sent()
    assert any('"topics":["bostad"]' in body for body in sent)


@pytest.mark.parametrize("mode", ["tally", "visits"])
def test_volunteer_sees_addresses_also_offline(phone: Phone, mode: str) -> None:
    entrances = [{"label": f"Ystadgatan {number}", "floors": 2, "doors": 2} for number in (5, 7)]
    area = {"unit": UNIT, "name": "Möllan", "entrances": entrances, "mode": mode}
    assert phone.system.call("POST", "campaign", "/areas", area).ok
    phone.page.get_by_role("button", name="Hämta område").click()
    expect(phone.page.locator(".area")).to_contain_text("0 av 8 dörrar")

    phone.proxy.cut()
    phone.page.reload()

    expect(phone.page.get_by_text("Ystadgatan")).to_have_text(["Ystadgatan 5", "Ystadgatan 7"])
    check_at_end(phone.page)


def test_canvass_link_opens_the_page_also_offline(phone: Phone) -> None:
    state = "navigator.serviceWorker.getRegistration('/start').then((own) => own?.active?.state)"
    eventually(lambda: phone.page.evaluate(state) == "activated", "the worker is active")
    phone.proxy.cut()

    phone.page.goto(f"{phone.address}/start#k={phone.link['token']}")

    expect(phone.page.locator("h1")).to_have_text("0 samtal i dag")
    assert phone.link["token"] not in phone.page.url


def test_door_where_somebody_else_was_counts_once(phone: Phone) -> None:
    entrances = [{"label": "Storgatan 5", "floors": 1, "doors": 2}]
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Kajen", "entrances": entrances}
    assert phone.system.call("POST", "campaign", "/areas", {**area, "mode": "visits"}).ok
    phone.page.get_by_role("button", name="Hämta område").click()
    expect(phone.page.get_by_label("Våning 1, dörr 1")).to_be_visible()
    phone.proxy.cut()
    phone.page.get_by_role("button", name="Samtal", exact=True).click()
    expect(phone.page.locator("h1")).to_have_text("1 samtal i dag")
    visit = {"area_id": area["id"], "door": "1.1.1", "outcome": "conversation"}
    batch = {"items": [phone_report(UNIT, **visit)]}
    assert phone.system.call("POST", "campaign", "/phone-reports", batch).json()["created"] == 1
    phone.proxy.heal()
    phone.wait_until_sent()
    expect(phone.page.get_by_text("Den räknas en gång")).to_be_visible()
    expect(phone.page.locator("h1")).to_have_text("0 samtal i dag")
    expect(phone.page.get_by_label("Våning 1, dörr 1")).to_be_disabled()
    assert phone.moved() == 1


def test_undone_conversation_can_be_reported_again(phone: Phone) -> None:
    entrances = [{"label": "Storgatan 6", "floors": 1, "doors": 2}]
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Piren", "entrances": entrances}
    assert phone.system.call("POST", "campaign", "/areas", {**area, "mode": "visits"}).ok
    phone.page.get_by_role("button", name="Hämta område").click()
    phone.tap()
    phone.wait_until_sent()
    phone.proxy.cut()
    phone.page.get_by_role("button", name="Ångra").click()
    expect(phone.page.locator("h1")).to_have_text("0 samtal i dag")
    phone.tap()
    phone.proxy.heal()
    phone.wait_until_sent()
    assert phone.moved() == 1


def test_high_rise_shows_each_door_and_nothing_else(phone: Phone) -> None:
    entrances = [{"label": "Turning Torso", "floors": 21, "doors": 10}]
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Tornet", "entrances": entrances}
    body = {**area, "door_count": 211, "mode": "visits"}
    assert phone.system.call("POST", "campaign", "/areas", body).ok
    query = f"unit={UNIT}&link_id={phone.link['id']}"
    [device] = phone.system.call("GET", "access", f"/sessions?{query}").json()["items"]
    assignment = {"assignee": device["subject"], "until": device["until"]}
    assert phone.system.call("POST", "campaign", f"/areas/{area['id']}/assignments", assignment).ok
    visit = {"area_id": area["id"], "door": "Portvakten", "outcome": "return_later"}
    batch = {"items": [phone_report(UNIT, **visit)]}
    assert phone.system.call("POST", "campaign", "/phone-reports", batch).json()["created"] == 1
    phone.page.get_by_role("button", name="Hämta område").click()
    expect(phone.page.locator(".area")).to_contain_text("0 av 210 dörrar")


def test_conversation_outlives_its_door(phone: Phone) -> None:
    entrance = {"label": "Storgatan 7", "floors": 1, "doors": 2}
    area = {"id": str(uuid4()), "unit": UNIT, "name": "Varvet", "entrances": [entrance]}
    assert phone.system.call("POST", "campaign", "/areas", {**area, "mode": "visits"}).ok
    phone.page.get_by_role("button", name="Hämta område").click()
    phone.page.get_by_label("Våning 1, dörr 2").click()
    phone.proxy.cut()
    phone.tap()
    path = f"/areas/{area['id']}"
    assert phone.system.call("POST", "campaign", f"{path}/release", {}).ok
    change = {"entrances": [{**entrance, "doors": 1}]}
    assert phone.system.call("PATCH", "campaign", path, change).ok
    phone.proxy.heal()
    phone.wait_until_sent()
    assert phone.moved() == 1


def test_reports_above_the_limit_are_shown_with_the_reason(phone: Phone, new_link: NewLink) -> None:
    sorsele = "2422"
    area = {"unit": sorsele, "name": "Gränsen", "door_count": 40}
    assert phone.system.call("POST", "campaign", "/areas", area).ok
    phone.begin(new_link(unit=sorsele))
    phone.page.get_by_role("button", name="Samtal på annan plats").click()
    phone.page.get_by_label("Antal").fill("300")
    phone.page.get_by_label("Antal").press("Enter")
    expect(phone.page.locator("h1")).to_have_text("300 samtal i dag")
    phone.wait_until_sent()
    phone.page.get_by_role("button", name="Tillbaka till Gränsen").click()
    expect(phone.page.locator(".area")).to_be_visible()
    phone.tap()
    phone.wait_until_sent()
    expect(phone.page.get_by_text("högst 300 samtal om dagen")).to_be_visible()
    expect(phone.page.locator("h1")).to_have_text("300 samtal i dag")
    phone.page.get_by_role("button", name="Ta bort").click()
    expect(phone.page.get_by_text("1 rapport räknas inte")).to_have_count(0)
    expect(phone.page.locator("h1")).to_have_text("300 samtal i dag")
    phone.page.on("dialog", lambda dialog: dialog.accept())
    phone.page.get_by_role("button", name="Klar med området").click()
    expect(phone.page.locator(".area")).to_have_count(0)
    # No door counted, so the next volunteer gets the area.
    phone.page.get_by_role("button", name="Hämta område").click()
    expect(phone.page.locator(".area")).to_be_visible()


def test_withdrawn_phone_forgets_everything(phone: Phone) -> None:
    phone.proxy.cut()
    phone.tap()
    phone.system.call("POST", "access", f"/canvass-links/{phone.link['id']}/revoke", {})
    phone.proxy.heal()
    phone.page.goto(f"{phone.address}/ute")
    expect(phone.page.get_by_text("Åtkomsten är avstängd")).to_be_visible()
    stored = "indexedDB.databases().then(async (all) => [...all, ...(await caches.keys())].length)"
    assert phone.page.evaluate(stored) == 0


def test_phone_without_tls_can_sign_out(page: Page, embedded: System, new_link: NewLink) -> None:
    join_canvass(page, embedded, new_link())
    page.goto("/ute")
    page.get_by_role("button", name="Meny").click()
    page.evaluate("delete window.caches")  # Only a page with TLS has them.
    page.get_by_role("button", name="Logga ut").click()
    page.wait_for_url("**/start")


def test_phone_signs_out_while_a_frozen_tab_holds_the_database(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    join_canvass(page, embedded, new_link())
    page.goto("/ute")
    eventually(lambda: page.evaluate(HAS_ASKED), "the page has stored its log")
    with closing(page.context.new_page()) as frozen_tab:
        frozen_tab.goto("/web/canvass/storage.js")  # Any file of the same origin will do.
        # Like a frozen tab, this connection does not close when it is asked to.
        frozen_tab.evaluate("""async () => {
          const { openDB } = await import("/web/lib/idb/index.js");
          window.connection = await openDB("samtal");
        }""")
        page.bring_to_front()
        page.get_by_role("button", name="Meny").click()
        page.get_by_role("button", name="Logga ut").click()

        page.wait_for_url("**/start")
        assert frozen_tab.evaluate("connection.getAllKeys('state')") == []


def test_report_from_before_the_first_area_can_be_undone(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    waiting: list[Route] = []
    page.route("**/areas/hand-out", waiting.append)
    join_canvass(page, embedded, new_link())
    with page.expect_request("**/areas/hand-out"):
        page.goto("/ute")
    page.locator("form .primary").click()
    expect(page.locator("h1")).to_have_text("1 samtal i dag")
    with page.expect_response("**/areas/hand-out"):
        waiting[0].continue_()
    eventually(lambda: page.evaluate(HAS_ASKED), "the page knows whether there is an area")
    page.get_by_role("button", name="Ångra").click()
    expect(page.locator("h1")).to_have_text("0 samtal i dag")


def test_phone_without_session_or_coverage_says_so(page: Page) -> None:
    page.route("**/access/token", lambda route: route.abort())
    page.goto("/ute")
    expect(page.get_by_role("alert")).to_have_text("Sidan får ingen kontakt med servern.")
    check_accessibility(page)
    page.unroute("**/access/token")
    page.get_by_role("button", name="Försök igen").click()
    expect(page.get_by_label("E-postadress")).to_be_visible()


def test_end_is_shown_in_stockholm_time_and_stops_reports(
    browser: Browser, embedded: System, new_link: NewLink
) -> None:
    until = clock.now() + timedelta(hours=5)
    with new_page(browser, embedded, reuse=False) as page:
        join_canvass(page, embedded, new_link(until=clock.rfc3339(until)))
        page.add_init_script("navigator.storage.persist = async () => console.log('persist')")
        # Then the page knows the server's time, by the clock of before.
        with page.expect_console_message(lambda message: message.text == "persist"):
            page.goto("/ute")
        local = until.astimezone(ZoneInfo("Europe/Stockholm"))
        expect(page.get_by_role("banner")).to_contain_text(f"till {local:%H:%M}")
        page.clock.install(time=until + timedelta(minutes=5))
        page.route("**/access/token", lambda route: route.abort())
        page.goto("/ute")
        expect(page.get_by_text("Din tid är slut. Det du har sparat")).to_be_visible()
        expect(page.locator("form")).to_have_count(0)


def test_leaving_sends_everything_without_waiting_for_a_request_or_the_database(
    phone: Phone,
) -> None:
    page = phone.page
    get_stairwell(phone)
    page.evaluate(HOLD_ORDINARY_REPORTS)
    phone.tap(2)
    page.get_by_label("Våning 1, dörr 1").click()
    press(page, "Samtal")
    expect(page.get_by_text("Sparat: Samtal – Våning 1, dörr 1")).to_be_visible()
    page.evaluate("() => { IDBDatabase.prototype.transaction = undefined }")

    page.goto("about:blank")

    eventually(lambda: phone.moved() == 2, "the server has both conversations")
    page.goto(f"{phone.address}/ute")
    expect(page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
    expect(page.locator("h1")).to_have_text("2 samtal i dag")
    assert phone.moved() == 2


def test_later_taps_postpone_no_report_and_keep_their_time_for_topics(phone: Phone) -> None:
    page = phone.page
    get_stairwell(phone)
    page.clock.install(time=page.evaluate("Date.now() / 1000"))
    phone.tap()
    page.clock.fast_forward(20_000)
    phone.tap()

    page.clock.fast_forward(10_000)

    expect(page.get_by_text("1 skickas strax")).to_be_visible()
    expect(page.get_by_label("Ämne")).to_be_enabled()
    assert phone.moved() == 1
    page.clock.fast_forward(20_000)
    expect(page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
    expect(page.get_by_label("Ämne")).to_be_disabled()


def test_correcting_or_undoing_the_last_tap_takes_its_topics_along(phone: Phone) -> None:
    page = phone.page
    get_stairwell(phone)
    phone.tap()
    page.get_by_label("Ämne").select_option("bostad")
    phone.wait_until_sent()
    sent: dict[str, Any] = {}

    def note_items(request: Request) -> None:
        if request.url.endswith("/phone-reports"):
            items = json.loads(request.post_data or "")["items"]
            sent.update({item["id"]: item for item in items})

    page.on("request", note_items)
    page.get_by_label("Våning 1, dörr 1").click()
    press(page, "Ingen öppnade")
    phone.wait_until_sent()
    press(page, "Ångra")
    expect(page.locator("h1")).to_have_text("1 samtal i dag")
    phone.wait_until_sent()

    # The void of the conversation, "No answer", the void of that, and the conversation again.
    assert [item.get("topics") for item in sent.values()] == [["bostad"], None, None, ["bostad"]]
    assert '"topics":["bostad"]' not in page.evaluate(STORED_LOG)


def test_earlier_door_is_corrected_offline_after_a_reload_and_that_is_undone(phone: Phone) -> None:
    page = phone.page
    get_stairwell(phone, doors=2)
    phone.tap()
    press(page, "Tackade nej")
    expect(page.get_by_text("Alla dörrar är klara")).to_be_visible()
    phone.wait_until_sent()
    phone.proxy.cut()
    page.reload()

    expect(page.get_by_label("Våning 1, dörr 1")).to_be_visible()
    page.get_by_label("Våning 1, dörr 1").click()
    press(page, "Ingen öppnade")

    expect(page.get_by_text("Dagens antal uppdateras när rättelsen")).to_be_visible()
    phone.proxy.heal()
    phone.wait_until_sent()
    expect(page.locator("h1")).to_have_text("0 samtal i dag")
    assert phone.moved() == 0
    press(page, "Ångra")
    expect(page.locator("h1")).to_have_text("1 samtal i dag")
    phone.wait_until_sent()
    assert phone.moved() == 1


def test_area_that_was_taken_back_can_be_left_and_its_ids_are_forgotten(phone: Phone) -> None:
    area_id = get_stairwell(phone, doors=1)
    phone.tap()
    phone.wait_until_sent()
    ok(phone.system.call("POST", "campaign", f"/areas/{area_id}/release", {"reason": "mistake"}))

    press(phone.page, "Klar med området")

    expect(phone.page.locator(".area")).to_have_count(0)
    assert "1.1.1" not in phone.page.evaluate(STORED_LOG)
    until = clock.rfc3339(clock.now() + timedelta(hours=1))
    somebody = {"assignee": "99", "until": until}
    ok(phone.system.call("POST", "campaign", f"/areas/{area_id}/assignments", somebody))


def test_retries_of_a_request_for_an_area_are_one_request(phone: Phone) -> None:
    page = phone.page
    waiting: list[Route] = []
    page.route("**/areas/hand-out", waiting.append)
    button = page.get_by_role("button", name="Hämta område")
    with page.expect_request("**/areas/hand-out") as first:
        button.click()
    expect(button).to_be_disabled()
    expect(page.get_by_text("Väntar på svar")).to_be_visible()

    with page.expect_request("**/areas/hand-out") as second:
        page.reload()

    assert second.value.post_data == first.value.post_data


def test_two_tabs_show_the_same_next_door(phone: Phone) -> None:
    get_stairwell(phone)
    other = phone.new_tab()
    other.goto(f"{phone.address}/ute")

    phone.tap(2, other)

    selected = phone.page.locator("[aria-current=true]")
    expect(selected).to_have_attribute("aria-label", "Våning 1, dörr 3")
    phone.tap()
    phone.wait_until_sent()
    assert phone.moved() == 3


def test_tap_after_the_database_was_lost_is_stored_by_a_reload(phone: Phone) -> None:
    page = phone.page
    phone.proxy.cut()
    phone.tap()
    page.evaluate(LOSE_DATABASE)

    phone.tap()

    expect(page.get_by_text("Sparat: 1 × Dörr")).to_be_visible()
    other = phone.new_tab()
    other.goto(f"{phone.address}/ute")
    expect(other.locator("h1")).to_have_text("2 samtal i dag")
    # After a second loss, an undo that stayed in memory would let the other tab send the report.
    page.evaluate(LOSE_DATABASE)
    page.get_by_role("button", name="Ångra").click()
    expect(other.locator("h1")).to_have_text("1 samtal i dag")
    phone.proxy.heal()
    phone.wait_until_sent()
    assert phone.moved() == 1


def test_database_that_is_lost_at_every_load_causes_no_reload_loop(phone: Phone) -> None:
    assert phone.page.evaluate(RELOADS_UNTOUCHED)
    phone.page.reload()

    assert not phone.page.evaluate(RELOADS_UNTOUCHED)


def test_first_visit_offers_no_report_before_the_servers_time_is_known(
    browser: Browser, embedded: System, new_link: NewLink
) -> None:
    with new_page(browser, embedded, reuse=False) as page:
        page.goto(f"/start#k={new_link()['token']}")
        start = page.get_by_role("button", name="Börja")
        expect(start).to_be_visible()
        # No timer fires, so the page never tires of waiting for its token.
        page.add_init_script("window.setTimeout = () => 0")
        page.route("**/access/token", lambda _route: None)

        start.click()

        expect(page.locator("h1")).to_have_text("0 samtal i dag")
        expect(page.get_by_role("button", name="Spara 1 samtal")).to_have_count(0)


def test_browser_without_database_can_sign_in_and_is_told_why_it_cannot_report(
    browser: Browser, embedded: System, new_link: NewLink
) -> None:
    with new_page(browser, embedded, reuse=False) as page:
        page.add_init_script("delete window.indexedDB; delete window.IDBDatabase")
        page.goto("/start")
        expect(page.get_by_label("E-postadress")).to_be_visible()
        page.goto(f"/start?again#k={new_link()['token']}")
        page.get_by_role("button", name="Börja").click()
        expect(page.get_by_role("alert")).to_contain_text("låter inte sidan spara rapporter")


def test_undone_correction_of_a_refused_door_is_refused_for_the_real_cause(phone: Phone) -> None:
    page = phone.page
    area_id = get_stairwell(phone)
    visit = {"area_id": area_id, "door": "1.1.1", "outcome": "conversation"}
    batch = {"items": [phone_report(UNIT, **visit)]}
    ok(phone.system.call("POST", "campaign", "/phone-reports", batch))
    phone.proxy.cut()
    phone.tap()
    page.get_by_label("Våning 1, dörr 1").click()
    press(page, "Ingen öppnade")
    expect(page.locator("h1")).to_have_text("0 samtal i dag")
    phone.proxy.heal()
    phone.wait_until_sent()

    press(page, "Ångra")

    expect(page.locator(".refused")).to_contain_text("Någon hade redan varit vid dörren")
    phone.wait_until_sent()
    assert phone.moved() == 1


def test_withdrawn_phone_that_opens_a_new_link_is_told_of_its_loss(
    phone: Phone, new_link: NewLink
) -> None:
    phone.proxy.cut()
    phone.tap()
    phone.page.goto("about:blank")
    ok(phone.system.call("POST", "access", f"/canvass-links/{phone.link['id']}/revoke", {}))
    phone.proxy.heal()

    phone.begin(new_link(unit=UNIT))

    expect(phone.page.get_by_text("Rapporter som inte hade skickats räknas inte")).to_be_visible()


def test_nothing_can_be_tapped_while_the_phone_signs_out(phone: Phone) -> None:
    page = phone.page
    waiting: list[Route] = []
    page.route("**/access/leave", waiting.append)
    save = page.get_by_role("button", name="Spara 1 samtal")
    page.get_by_role("button", name="Meny").click()
    with page.expect_request("**/access/leave"):
        page.get_by_role("button", name="Logga ut").click()

    expect(save).to_have_count(0)
    waiting[0].abort()
    expect(save).to_be_visible()
