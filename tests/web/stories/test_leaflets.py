"""Story 33: the party counts leaflets, which Samtal knows nothing about, without changing code."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.support import fork_server, process
from tests.support.own_counter import GOAL, write_programme
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import click, expect_toast, field, press_action, row_of, save, submit

NAME = "Utdelade flygblad"
ROUNDS = {"1280": 300, "1281": 200, "0180": 100}
"""Malmö and Lund are in Skåne, and Stockholm is not."""


@pytest.fixture
def party(tmp_path: Path) -> Iterator[System]:
    """An installation that was restarted after its programme got the counter and the goal."""
    home = tmp_path / "var"
    with closing(fork_server.start(SERVICES, home)) as before:
        System(dict.fromkeys(SERVICES, before), "embedded").settle()
        before.stop()
    env = {"SAMTAL_PROGRAMME": str(write_programme(tmp_path))}
    with closing(process.start(SERVICES, home, env)) as running:
        yield System(dict.fromkeys(SERVICES, running), "embedded")


def break_target_down(page: Page) -> None:
    page.goto(f"/goals/targets?goal={GOAL}")
    click(page, "Fördela lika")
    click(page, "Spara")
    expect_toast(page, "spara")


def report_rounds_twice(party: System) -> None:
    """The distribution system gets no answer the first time, and so sends its batch again."""
    token = party.token("campaign:counters connection", subject="distribution")
    rounds = [
        {"id": str(uuid4()), "counter": "leaflets", "unit": unit, "day": str(today()), "count": n}
        for unit, n in ROUNDS.items()
    ]
    for status in ("created", "exists"):
        answer = party.call("POST", "campaign", "/counter-reports/batch", {"items": rounds}, token)
        assert ok(answer)[status] == len(rounds)


def enter_and_correct(page: Page) -> None:
    def enter(count: str) -> None:
        click(page, "Rapportera antal")
        field(page, "Flygblad").fill(count)
        save(page, count)

    page.goto("/goals")
    page.get_by_role("link", name=NAME).click()
    expect(row_of(page, "Rapporter", "300")).to_be_visible()
    enter("550")
    press_action(row_of(page, "Rapporter", "550"), "Stryk")
    submit(page, "Stryk", "Rapporten är struken.")
    enter("55")
    expect(page.get_by_role("table", name="Rapporter").locator("tbody tr")).to_have_count(2)
    check_accessibility(page)


@pytest.mark.story(33)
def test_leaflets_are_counted_at_every_level(browser: Browser, party: System) -> None:
    with new_page(browser, party, reuse=False) as office:
        sign_in(office, party, unit="SE")
        break_target_down(office)
        report_rounds_twice(party)
        with new_page(browser, party, reuse=False) as branch:
            sign_in(branch, party, unit="1280")
            enter_and_correct(branch)
        party.settle()

        for unit, total in {"1280": "355", "skane": "555", "SE": "655"}.items():
            office.goto(f"/goals?unit={unit}&goal={GOAL}")
            expect(office.locator(f"[data-goal={GOAL}] .figure b")).to_have_text(total)
            if unit == "skane":
                expect(office.locator(f"[data-goal={GOAL}] .figure")).to_contain_text("av 2 000")
        office.goto(f"/annual-report?unit=SE&year={today().year}")
        expect(office.get_by_role("row").filter(has_text=NAME).first).to_contain_text("655")

        office.goto("/goals?unit=SE&goal=conversations")
        expect(office.get_by_role("link", name="Rapportera samtal")).to_be_visible()
        expect(office.get_by_role("heading", name="Rapporter", exact=True)).to_have_count(0)
