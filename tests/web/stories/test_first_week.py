"""The first week of a new installation, for the party's, a branch's and a district's chair."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.conftest import System
from tests.web.conftest import check_accessibility, expect_on_board, new_page, sign_in
from tests.web.controls import click, expect_toast, follow, press, row_of
from tests.web.menus import open_place
from tests.web.steps.first_day import CHECKLIST, expect_steps_done, set_contact_address
from tests.web.steps.roles import OWN, choose_member

BRANCH = "1280"
REGISTER = """Namn;E-post;Kommun;Medlem sedan
Maja Medlemsson;maja@example.org;Malmö;2016-03-01
Viktor Verksson;viktor@example.org;Malmö;2018-03-01
"""


def import_register(page: Page, home: Path) -> None:
    register = home / "register.csv"
    register.write_text(REGISTER, "utf-8")
    follow(page, "Läs in en fil")
    page.get_by_label("Fil med medlemmar").set_input_files(register)
    click(page, "Ladda upp")
    click(page, "Granska resultatet")
    click(page, "Läs in 2 medlemmar")
    click(page.get_by_role("dialog"), "Läs in")
    expect(page.get_by_role("heading", name="Filen är inläst")).to_be_visible()


def skip_open_steps(page: Page, count: int) -> None:
    """Skip the `count` steps that are open, and expect the goals in the checklist's place."""
    skip_buttons = page.locator(CHECKLIST).get_by_role("button", name="Hoppa över")
    for open_count in range(count, 0, -1):
        expect(skip_buttons).to_have_count(open_count)
        skip_buttons.first.click()
    expect(page.locator(".main-goals")).to_be_visible()
    expect(page.locator(CHECKLIST)).to_have_count(0)


def finish_first_day_of_party(page: Page, system: System, home: Path) -> None:
    expect_steps_done(page, system, 0)
    import_register(page, home)
    expect_steps_done(page, system, 1)
    expect(page.locator("main [data-variant=primary]")).to_have_text(["Ange namn"])
    check_accessibility(page)
    set_contact_address(page)
    expect_steps_done(page, system, 2)
    skip_open_steps(page, 5)


def set_own_target(page: Page) -> None:
    """The menu leads to the goals, although the branch's checklist is on the overview."""
    page.goto("/")
    expect(page.locator(CHECKLIST)).to_be_visible()
    open_place(page, "Mål")
    follow(page, "Ändra mål")
    page.get_by_role("spinbutton", name="Eget mål: Värvade medlemmar").fill("12")
    press(page, "Spara")
    expect_toast(page, "Målen är sparade.")
    follow(page, "Alla mål")
    recruited = page.locator("[data-goal=members_recruited]")
    expect(recruited.locator(".figure")).to_contain_text("0 av 12")
    recruited.get_by_role("link").click()
    # Which of these the goal says depends on the day of the year.
    pace = re.compile("För tidigt att säga|Ligger efter")
    expect(page.locator(".goal-card .ds-tag")).to_have_text(pace)


def support_branch(page: Page) -> None:
    page.goto("/")
    skip_open_steps(page, 1)
    page.locator(".needy").get_by_role("link", name="Malmö").click()
    officers = page.get_by_role("listitem")
    number = officers.filter(has_text="Karin Kommunsson").get_by_role("link", name="070")
    expect(number).to_have_attribute("href", "tel:+46701740612")
    officers.filter(has_text="Medlemsansvarig").get_by_role("link", name="Vakant").click()
    click(page, "Utse: Medlemsansvarig")
    click(choose_member(page, "Maja Medlemsson"), "Utse")
    expect(row_of(page, OWN, "Maja Medlemsson")).to_contain_text("Medlemsansvarig")


@pytest.mark.story(29)
def test_three_chairs_get_through_the_first_week(
    browser: Browser, empty_installation: System, tmp_path: Path
) -> None:
    system = empty_installation
    with new_page(browser, system) as page:
        sign_in(page, system, "chair", "SE", is_first_day=True)
        finish_first_day_of_party(page, system, tmp_path)

    with new_page(browser, system) as page:
        karin = {"name": "Karin Kommunsson", "phone": "070-174 06 12"}
        sign_in(page, system, "chair", BRANCH, is_first_day=True, **karin)
        set_own_target(page)

    with new_page(browser, system) as page:
        sign_in(page, system, "chair", "skane", is_first_day=True)
        support_branch(page)
        expect_on_board(page, system, welcome_officers=1)
