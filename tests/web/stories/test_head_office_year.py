"""Story 11: head office's year, from the next annual plan to the report for the congress."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from infra.config import SERVICES
from infra.localisation.clock import today
from tests.conftest import System
from tests.support import fork_server
from tests.web.conftest import check_accessibility, expect_on_board, new_page, sign_in
from tests.web.controls import follow, press_last
from tests.web.head_office import (
    add_members_and_proposal,
    answer_proposal,
    ask_all_members,
    run_panel_wave,
)
from tests.web.menus import choose_list
from tests.web.steps.annual_reports import print_on_a4

FIKA = "Fika för nya medlemmar"


@pytest.fixture
def system(tmp_path: Path) -> Iterator[System]:
    """A new installation after `samtal setup`. The story reaches every branch and member."""
    running = fork_server.start(SERVICES, tmp_path)
    chair = ["--name", "Petra Partsson", "--email", "petra@example.org", "--branch", "Stockholm"]
    fork_server.samtal(["setup", *chair], Path(running.env["SAMTAL_HOME"]), running.env)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


def draft_next_annual_plan(page: Page, year: int) -> None:
    page.goto("/plan")
    follow(page, "Ändra årshjulet")
    expect(page.get_by_text("Publicerat")).to_be_visible()
    follow(page, str(year))
    press_last(page, f"Kopiera Årshjul {year - 1}")
    press_last(page, "Skapa utkast")

    press_last(page, "Ny punkt")
    page.get_by_role("combobox", name="Mall").select_option(label="Öppet temamöte")
    page.get_by_role("textbox", name="Namn").fill("Kongressmöte")
    page.get_by_label("Första dag").fill(f"{year}-03-01")
    page.get_by_label("Sista dag").fill(f"{year}-02-01")
    press_last(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Välj den första dagen eller en senare.")
    check_accessibility(page)
    page.get_by_label("Sista dag").fill(f"{year}-04-30")
    press_last(page, "Spara")
    expect(page.get_by_text("Punkten finns i årshjulet.")).to_be_visible()

    press_last(page, f"Ändra: {FIKA}")
    page.get_by_role("textbox", name="Namn").fill("Välkomstfika")
    press_last(page, "Spara")
    expect(page.get_by_text("Punkten är ändrad.")).to_be_visible()
    press_last(page, "Ta bort: Planera nästa år")
    expect(page.get_by_text("Borttagna (1)")).to_be_visible()


def publish_next_annual_plan(page: Page, officer: Page) -> None:
    year = today().year + 1
    officer.goto("/plan")
    expect(officer.get_by_role("listitem").filter(has_text=FIKA)).to_have_count(1)
    draft_next_annual_plan(page, year)
    follow(officer, str(year))
    expect(officer.get_by_text(f"Årshjulet har inget för er {year}")).to_be_visible()

    press_last(page, "Publicera")
    expect(page.get_by_text("Årshjulet är publicerat.")).to_be_visible()
    officer.reload()
    for title, count in {"Kongressmöte": 1, "Välkomstfika": 1, "Planera nästa år": 0}.items():
        expect(officer.get_by_role("button", name=f"Planera: {title}")).to_have_count(count)
    follow(page, "Årsplan")
    expect(page.get_by_role("row", name="Skåne")).to_contain_text("0 av")


def hold_conference(page: Page, officer: Page) -> None:
    """Head office records two units, and a branch records itself."""
    page.goto("/plan/conference")
    press_last(page, "Planera konferensen")
    page.get_by_label("Dag", exact=True).fill(str(today()))
    page.get_by_label("Heldag").check()
    page.get_by_role("textbox", name="Plats").fill("Folkets hus")
    press_last(page, "Spara")
    officer_and_units = ((page, ("Alingsås", "Blekinge")), (officer, ("Malmö",)))
    expect(page.get_by_text("Bocka för de enheter som var med.")).to_be_visible()
    held: list[Route] = []
    # Without membership's list of units, the names come later.
    officer.route("**/membership/units?*", lambda request: request.abort())
    officer.route("**/access/branches", lambda request: held.insert(0, request))
    officer.goto("/plan/conference")
    expect(officer.get_by_role("rowheader").first).to_have_text("…")
    check_accessibility(officer)
    held.pop().continue_()
    officer.unroute_all()
    for officer_page, units in officer_and_units:
        for unit in units:
            officer_page.get_by_label(f"Välj {unit}").check()
        press_last(officer_page, "Anteckna närvaro")
        press_last(officer_page, "Anteckna närvaro")
        expect(officer_page.get_by_text("Närvaron är antecknad.")).to_be_visible()
        choose_list(officer_page, "Var med")
        expect(officer_page.get_by_role("button", name=f"Var med ({len(units)})")).to_be_visible()


@pytest.mark.story(11)
def test_head_office_publishes_asks_answers_and_reports(browser: Browser, system: System) -> None:
    addresses = add_members_and_proposal(system)
    with new_page(browser, system) as page:
        sign_in(page, system, "chair", "SE")
        with new_page(browser, system) as officer:
            sign_in(officer, system, "programme_officer", "1280")
            publish_next_annual_plan(page, officer)
            hold_conference(page, officer)
        with new_page(browser, system) as phone:
            ask_all_members(page, phone, system, addresses)
            run_panel_wave(page, phone, system, addresses)
        answer_proposal(page)
        system.settle()
        page.goto("/annual-report")
        print_on_a4(page)
        expect_on_board(
            page, system, voice_matters="70 %", proposals_answered=1, conference_attendance=3
        )
