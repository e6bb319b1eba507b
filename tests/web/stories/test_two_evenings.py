"""Story 30: an organiser runs two evenings of a campaign, and every figure is what she expects."""

from contextlib import ExitStack, closing
from datetime import date, timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System
from tests.support import fork_server
from tests.web.conftest import expect_on_board, new_page, sign_in
from tests.web.controls import click, expect_toast, field, follow, press, row_of, save
from tests.web.menus import choose_more, open_place, open_tab
from tests.web.phone import ALL_SENT, outlast_double_tap
from tests.web.steps.days import on_day, sign_in_again
from tests.web.steps.doors import start_canvass

FIRST_DAY = date(clock.today().year + 1, 3, 9)
SECOND_DAY = FIRST_DAY + timedelta(days=1)
CAMPAIGN = "Vårens samtal"
ADVICE = "Fråga om skolan."
FIRST_LIST = "Storgatan 2; 2; 2\nStorgatan 4; 2; 2"
LONGER_LIST = f"{FIRST_LIST}\nStorgatan 6; 2; 2\nStorgatan 8; 2; 2"

ADD_A_DAY = """{
  const Earlier = Date;
  globalThis.Date = class extends Earlier {
    static now() { return Earlier.now() + 24 * 3600_000; }
    constructor(...parts) { super(...(parts.length ? parts : [new.target.now()])); }
  };
}"""


class Organiser:
    def __init__(self, page: Page, system: System) -> None:
        self.page = page
        self._system = system

    def open_doors(self) -> None:
        self.page.goto("/")
        open_place(self.page, "Kampanj")

    def make_campaign(self) -> None:
        self.open_doors()
        open_tab(self.page, "Samtal")
        self.page.wait_for_url("**/doors/results*")
        choose_more(self.page, "Ny kampanj")
        field(self.page, "Namn").fill(CAMPAIGN)
        self.page.get_by_label("Mål, antal samtal").fill("100")
        self.page.get_by_label("Till volontärerna").fill(ADVICE)
        save(self.page, "Kampanjen är sparad.")
        follow(self.page, CAMPAIGN)

    def fill_in_addresses(self, addresses: str) -> None:
        field(self.page, "Namn").fill("Centrum")
        self.page.get_by_label("Adresser, en per rad").fill(addresses)
        self.page.get_by_label("Högsta antal dörrar").fill("4")
        self.page.get_by_label("Rapportera dörr för dörr").check()
        click(self.page, "Skapa områden")
        expect_toast(self.page, "Adresserna blev 2 områden.")

    def end_canvass(self) -> None:
        self.open_doors()
        press(self.page, "Avsluta dörrknackningen")
        save(self.page, "Dörrknackningen är avslutad.", "Avsluta dörrknackningen")

    def row_of_area(self, day: date, area: str) -> Locator:
        """Open a day's results, and return the row of the phone that had the area."""
        self.page.goto(f"/doors/day?on={day}")
        return row_of(self.page, "Telefon för telefon", area)

    def expect_total(self, conversations: int) -> None:
        """The yearly goal and the campaign both have this many."""
        expect_on_board(self.page, self._system, conversations=conversations)
        self.page.goto("/doors/results")
        follow(self.page, CAMPAIGN)
        self._expect_figure("Samtal i kampanjen", conversations)
        expect(self.page.get_by_text(f"{conversations} % av målet")).to_be_visible()

    def expect_day(self, day: date, *, at_doors: int, elsewhere: int, knocks: int) -> None:
        self.page.goto(f"/doors/day?on={day}")
        self._expect_figure("Samtal vid dörren", at_doors)
        self._expect_figure("Samtal på annan plats", elsewhere)
        self._expect_figure("Knackningar", knocks)

    def _expect_figure(self, label: str, value: int) -> None:
        figure = self.page.locator(".door-figures > div").filter(has_text=label)
        expect(figure.locator("b")).to_have_text(str(value))


def join(phone: Page, link: str, area: str) -> None:
    """The phone gets an area by itself, with the campaign's text and nothing to undo."""
    phone.goto(link)
    click(phone, "Börja")
    expect(phone.get_by_role("heading", name=area)).to_be_visible()
    expect(phone.locator("h1")).to_have_text("0 samtal i dag")
    expect(phone.get_by_role("button", name="Ångra")).to_have_count(0)
    phone.get_by_text("Det här kan du säga").click()
    expect(phone.get_by_text(ADVICE)).to_be_visible()


def knock(phone: Page, *outcomes: str) -> None:
    for outcome in outcomes:
        door = phone.locator("[aria-current=true]").get_attribute("aria-label")
        outlast_double_tap(phone)
        press(phone, outcome)
        expect(phone.locator(".last")).to_contain_text(f"{outcome} – {door}")


def report_elsewhere(phone: Page, count: int) -> None:
    press(phone, "Samtal på annan plats")
    expect(phone.get_by_label("Var", exact=True)).to_have_value("neighbourhood")
    phone.get_by_label("Var", exact=True).select_option("Arbetsplats")
    for _ in range(count - 1):
        press(phone, "Ett till")
    outlast_double_tap(phone)
    press(phone, f"Spara {count} samtal")
    expect(phone.locator(".last")).to_contain_text("Arbetsplats")


def send(phone: Page) -> None:
    """Reloading sends at once what would otherwise wait for some seconds."""
    phone.reload()
    expect(phone.get_by_text(ALL_SENT, exact=True)).to_be_visible()


def hold_first_evening(organiser: Organiser, anna: Page, bo: Page) -> None:
    organiser.make_campaign()
    press(organiser.page, "Läs in adresser")
    organiser.fill_in_addresses(FIRST_LIST)
    link = start_canvass(organiser.page)
    join(anna, link, "Centrum 1")
    join(bo, link, "Centrum 2")
    knock(anna, "Samtal", "Samtal", "Ingen öppnade", "Kom tillbaka")
    report_elsewhere(anna, 2)
    send(anna)
    knock(bo, "Samtal")
    send(bo)
    bo.context.set_offline(True)
    knock(bo, "Samtal", "Tackade nej")
    report_elsewhere(bo, 4)
    expect(bo.locator("h1")).to_have_text("6 samtal i dag")
    organiser.expect_total(5)
    organiser.expect_day(FIRST_DAY, at_doors=3, elsewhere=2, knocks=5)

    organiser.end_canvass()
    organiser.expect_total(5)
    organiser.expect_day(FIRST_DAY, at_doors=3, elsewhere=2, knocks=5)


def pocket_until_tomorrow(phone: Page) -> None:
    phone.goto("about:blank")
    phone.add_init_script(ADD_A_DAY)


def hold_second_evening(organiser: Organiser, anna: Page, bo: Page) -> None:
    organiser.open_doors()
    choose_more(organiser.page, "Läs in adresser")
    organiser.fill_in_addresses(LONGER_LIST)
    expect_toast(organiser.page, "2 adresser")
    link = start_canvass(organiser.page)
    join(anna, link, "Centrum 3")
    bo.context.set_offline(False)
    join(bo, link, "Centrum 4")
    organiser.expect_total(10)
    organiser.expect_day(FIRST_DAY, at_doors=4, elsewhere=6, knocks=7)

    knock(anna, "Samtal", "Ingen öppnade")
    send(anna)
    knock(bo, "Samtal", "Samtal", "Samtal")
    report_elsewhere(bo, 7)
    send(bo)
    organiser.expect_total(21)
    organiser.expect_day(SECOND_DAY, at_doors=4, elsewhere=7, knocks=5)


def void_first_evening_of_bo(organiser: Organiser) -> None:
    page = organiser.page
    row = organiser.row_of_area(FIRST_DAY, "Centrum 2")
    expect(row.get_by_role("cell").filter(has_text="varav 4")).to_contain_text("6")
    click(row, "Stryk rapporterna")
    expect(page.get_by_role("dialog")).to_contain_text("6 samtal och 3 knackningar")
    save(page, "Rapporterna är strukna, med 6 samtal.", "Stryk rapporterna")
    organiser.expect_total(15)
    organiser.expect_day(FIRST_DAY, at_doors=2, elsewhere=2, knocks=4)
    organiser.expect_day(SECOND_DAY, at_doors=4, elsewhere=7, knocks=5)
    # Anna's area has her door to come back to, and Bo's has all its doors again.
    for area, doors_left in {"Centrum 1": 1, "Centrum 2": 4}.items():
        organiser.open_doors()
        follow(page, area)
        expect(page.get_by_text(f"{doors_left} att knacka")).to_be_visible()
        expect(page.get_by_text("Området kan delas ut")).to_be_visible()


@pytest.mark.story(30)
def test_two_evenings(browser: Browser, tmp_path: Path) -> None:
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
    with ExitStack() as phones:
        with on_day(browser, system, FIRST_DAY) as page:
            anna = phones.enter_context(new_page(browser, system, reuse=False))
            bo = phones.enter_context(new_page(browser, system, reuse=False))
            member = sign_in(page, system, "programme_officer")
            hold_first_evening(Organiser(page, system), anna, bo)
            pocket_until_tomorrow(anna)
            pocket_until_tomorrow(bo)
        with on_day(browser, system, SECOND_DAY) as page:
            sign_in_again(page, member)
            hold_second_evening(Organiser(page, system), anna, bo)
            void_first_evening_of_bo(Organiser(page, system))
