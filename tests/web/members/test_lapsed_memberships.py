"""The registrar ends lapsed memberships in one action despite a warning, and undoes that."""

import re

import pytest
from playwright.sync_api import Page, Route, expect

from infra.localisation.clock import today
from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click

pytestmark = pytest.mark.extended

BRANCH = unused_branch()


def test_registrar_ends_lapsed_memberships_and_undoes_it(page: Page, embedded: System) -> None:
    year = today().year - 2
    main = page.locator("main")
    dialog = page.get_by_role("dialog")
    for name in ("Lars Lind", "Mona Malm"):
        Member(embedded, BRANCH, name=name, joined_on=f"{year}-01-10", paid_until=f"{year}-12-31")
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto("/")
    # The registrar has never paid either.
    expect(page.get_by_role("button", name="Påminn 3 medlemmar om avgiften")).to_be_visible()
    expect(main).not_to_contain_text("har förfallit")
    page.goto("/fees?list=lapsed")

    click(page, "Avsluta förfallna medlemskap")
    expect(dialog).to_contain_text("Det är för tidigt: 2 av dem")
    expect(dialog).to_contain_text(f"2 under {year}.")
    expect(dialog).to_contain_text("En förtroendevald hoppas över: Kim Öst")
    check_accessibility(page)
    click(dialog, "Avsluta medlemskapen")
    expect(main).not_to_contain_text("Mona Malm")
    expect(main).to_contain_text("De som står kvar har ett uppdrag")
    check_accessibility(page)

    click(page, "Ångra avslutet")
    click(dialog, "Återställ medlemskapen")
    expect(main).to_contain_text("Återställda medlemskap: 2 av 2")
    expect(main).to_contain_text("Mona Malm")


def test_bar_of_members_leaves_out_the_lapsed(page: Page, embedded: System) -> None:
    def with_lapsed(route: Route) -> None:
        board = route.fetch().json()
        members = next(goal for goal in board["goals"] if goal["key"] == "members_total")
        members.update(value=100, target=100, lapsed=25, status="behind")
        route.fulfill(json=board)

    sign_in(page, embedded)
    page.route(re.compile(r"/metrics/goals\?"), with_lapsed)
    page.goto("/goals")
    bar = page.locator("[data-goal=members_total] .bar > span")
    expect(bar).to_have_attribute("style", "width: 75%;")
