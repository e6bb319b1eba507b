"""The voting roll before an annual meeting, and the new board after it."""

import re
from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import press, row_of
from tests.web.steps.members import choose_search_result

pytestmark = pytest.mark.extended


def test_secretary_makes_the_voting_roll(page: Page, embedded: System) -> None:
    unit = unused_branch()
    member = Member(embedded, unit, name="Siv Röstberg")
    fee = {"paid_until": str(today() + timedelta(days=30))}
    ok(embedded.call("PATCH", "membership", f"/members/{member.member_id}", fee))
    sign_in(page, embedded, "secretary", unit)
    page.goto("/members")
    press(page, "Fler val")
    page.get_by_role("link", name="Röstlängd").click()

    press(page, "Ta fram röstlängden")

    expect(page.get_by_role("row", name=member.name)).to_contain_text("Betald")
    expect(page.locator(".sheet")).to_contain_text("Medlemmar: 2. Av dem har 1 betalat.")
    check_accessibility(page)


def test_chair_enters_the_new_board_in_one_form(page: Page, embedded: System) -> None:
    unit = unused_branch()
    old, new = (Member(embedded, unit, name=name) for name in ("Bo Avgår", "Amina Tillträder"))
    old.appoint("secretary", unit)
    chair = sign_in(page, embedded, "chair", unit)
    page.goto("/roles/new-board")
    chairs = page.get_by_role("group", name="Beslut om ordförande")
    chairs.get_by_label("Vakant").check()
    page.get_by_role("group", name="Beslut om sekreterare").get_by_label("Byt ut").check()
    page.get_by_role("button", name="Välj en medlem").click()
    choose_search_result(page, new.name, new.name)
    press(page, "Spara den nya styrelsen")
    expect(chairs).to_contain_text("En styrelse måste ha")

    chairs.get_by_label("Omvald").check()
    term = page.get_by_label("Mandattidens sista dag för sekreterare")
    term.fill(str(today() - timedelta(days=1)))
    press(page, "Spara den nya styrelsen")
    expect(term).to_have_accessible_description(re.compile("kan inte sluta innan den börjar"))

    term.fill(str(today() + timedelta(days=365)))
    expect(page.locator("form")).to_contain_text(f"{old.name} förlorar behörigheten")
    check_accessibility(page)
    press(page, "Spara den nya styrelsen")

    expect(row_of(page, "Styrelsen", new.name)).to_contain_text("Sekreterare")
    expect(row_of(page, "Styrelsen", chair.name)).to_contain_text("Mandattid till")
    expect(page.get_by_text(old.name)).to_have_count(0)


def test_suggested_term_counts_from_the_meeting(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", unused_branch())
    page.goto("/roles/new-board")
    last_day_of_last_month = today().replace(day=1) - timedelta(days=1)

    page.get_by_label("Mötets dag").fill(str(last_day_of_last_month))

    a_year_later = today().replace(year=today().year + 1, day=1) - timedelta(days=1)
    term = page.get_by_label("Mandattidens sista dag för ordförande")
    expect(term).to_have_value(str(a_year_later))
