"""Story 7: from real files of districts, results and addresses to the next morning."""

import json
from contextlib import closing
from pathlib import Path

import pytest
import time_machine
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.support import fork_server
from tests.web.conftest import expect_on_board, new_page, sign_in
from tests.web.controls import click, row_of
from tests.web.menus import choose_more
from tests.web.phone import ALL_SENT, outlast_double_tap
from tests.web.steps.doors import choose_file, send_file, start_canvass, workbook

UNIT = "0180"
FILES = Path(__file__).parents[1] / "real_districts"
DAY_SECONDS = 24 * 3600
ADDRESSES = "Storgatan 4; 3; 0 3 1\nStorgatan 6; 2; 2"


def follow(page: Page, name: str) -> None:
    page.get_by_role("link", name=name, exact=True).click()


def import_districts(page: Page) -> None:
    page.goto("/doors")
    follow(page, "Valdistrikt")
    click(page, "Läs in gränser")
    send_file(page, (FILES / "borders.json").read_bytes())
    click(page, "Läs in valresultat")
    page.get_by_label("Vilket val?").fill("Riksdagsvalet 2022")
    send_file(page, workbook(*json.loads((FILES / "results.json").read_bytes())))
    expect(page.get_by_text("Resultatet för 3 distrikt är inläst.")).to_be_visible()
    cells = row_of(page, "Valdistrikt", "Johannes 8").get_by_role("cell")
    expect(cells).to_contain_text(["75 %", "18 %", "38"])
    page.get_by_label("Kartans färg visar").select_option("Valdeltagande")
    expect(page.locator(".shading")).to_have_text("75 %84 %")
    expect(page.get_by_role("img", name="Karta").locator("path")).to_have_count(3)


def make_areas(page: Page) -> None:
    click(page, "Välj: Adolf Fredrik 2")
    click(page, "Läs in adresser")
    page.get_by_role("dialog").get_by_label("Namn", exact=True).fill("Vasastan")
    page.get_by_label("Adresser, en per rad").fill(ADDRESSES)
    page.get_by_label("Högsta antal dörrar").fill("4")
    page.get_by_label("Rapportera dörr för dörr").check()
    click(page, "Skapa områden")
    expect(page.get_by_text("Adresserna blev 2 områden.")).to_be_visible()
    expect(page.get_by_role("button", name="Välj: Adolf Fredrik 2")).to_have_count(0)

    click(page, "Välj: Johannes 8")
    click(page, "Läs in adresser")
    choose_file(page, "Hämta listan från en fil", (FILES / "addresses.geojson").read_bytes())
    page.get_by_label("Högsta antal adresser").fill("5")
    expect(page.get_by_text("Adresser: 7. Dörrar: okänt antal. Områden: 2.")).to_be_visible()
    click(page, "Skapa områden")
    expect(row_of(page, "Valdistrikt", "Johannes 8").get_by_role("cell").nth(3)).to_have_text("2")
    page.goto("/doors")


def tally_offline(phone: Page, link: str) -> None:
    phone.goto(link)
    click(phone, "Börja")
    addresses = phone.get_by_role("list", name="Adresser").get_by_role("listitem")
    expect(addresses).to_have_text(["Jutas Backe 1", "Jutas Backe 5", "Jutas Backe 7"])
    phone.context.set_offline(True)
    phone.get_by_role("button", name="Samtal", exact=True).click()
    expect(phone.get_by_text("1 dörr knackad")).to_be_visible()
    outlast_double_tap(phone)
    click(phone, "Ingen öppnade")
    expect(phone.get_by_text("2 dörrar knackade")).to_be_visible()
    phone.context.set_offline(False)
    expect(phone.get_by_text(ALL_SENT, exact=True)).to_be_visible()


def knock_offline(phone: Page, link: str, address: str, doors: list[str], topic: str) -> None:
    """Have a conversation at each of the doors but the last, where nobody opens."""
    phone.goto(link)
    click(phone, "Börja")
    expect(phone.get_by_role("heading", name=address)).to_be_visible()
    phone.context.set_offline(True)
    for door in doors:
        expect(phone.locator("[aria-current=true]")).to_have_attribute("aria-label", door)
        outlast_double_tap(phone)
        outcome = "Ingen öppnade" if door == doors[-1] else "Samtal"
        phone.get_by_role("button", name=outcome, exact=True).click()
        expect(phone.locator(".last")).to_contain_text(door)
        if outcome == "Samtal":
            phone.get_by_label("Ämne").select_option(topic)
            expect(phone.get_by_label("Ämne")).to_contain_text(f"✓ {topic}")
    expect(phone.get_by_text(ALL_SENT, exact=True)).to_have_count(0)
    phone.context.set_offline(False)
    expect(phone.get_by_text(ALL_SENT, exact=True)).to_be_visible()


def hold_canvass(browser: Browser, system: System) -> None:
    with new_page(browser, system) as page:
        sign_in(page, system, "programme_officer", UNIT)
        import_districts(page)
        make_areas(page)
        link = start_canvass(page)
    with new_page(browser, system) as phone:
        doors = [f"Våning 2, dörr {door}" for door in (1, 2, 3)] + ["Våning 3, dörr 1"]
        knock_offline(phone, link, "Storgatan 4", doors, "skola")
    with new_page(browser, system) as phone:
        knock_offline(
            phone, link, "Storgatan 6", ["Våning 1, dörr 1", "Våning 1, dörr 2"], "bostad"
        )
    with new_page(browser, system) as phone:
        tally_offline(phone, link)


def follow_up(page: Page, system: System) -> None:
    sign_in(page, system, "programme_officer", UNIT)
    expect_on_board(page, system, conversations=5)
    page.goto("/doors")
    choose_more(page, "Resultat vid dörrarna")
    first, second = (row_of(page, "Telefon för telefon", f"Vasastan {n}") for n in (1, 2))
    expect(first.get_by_role("cell")).to_contain_text(["4", "3"])
    expect(second.get_by_role("cell")).to_contain_text(["2", "1"])
    topics = page.locator(".card").filter(has_text="Dagens ämnen")
    expect(topics.get_by_role("listitem")).to_contain_text(["Skola", "Bostad"])
    click(second, "Stryk rapporterna")
    click(page.get_by_role("dialog"), "Stryk rapporterna")
    expect(page.get_by_text("Rapporterna är strukna, med 1 samtal.")).to_be_visible()
    follow(page, "Vasastan 1")
    expect(page.get_by_text("0 att knacka")).to_be_visible()
    page.goto("/doors")
    follow(page, "Vasastan 2")
    expect(page.get_by_text("4 att knacka")).to_be_visible()
    expect_on_board(page, system, conversations=4)


@pytest.mark.story(7)
def test_canvass_from_start_to_results(
    browser: Browser, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Topics show only after midnight, so the story restarts its own installation a day later."""
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        hold_canvass(browser, System(dict.fromkeys(SERVICES, running), "embedded"))
    monkeypatch.setenv(OFFSET_VARIABLE, str(offset_seconds() + DAY_SECONDS))
    with (
        time_machine.travel(clock.now().timestamp() + DAY_SECONDS),
        closing(fork_server.start(SERVICES, tmp_path)) as running,
    ):
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        with new_page(browser, system) as page:
            follow_up(page, system)
