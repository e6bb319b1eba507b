"""Story 15: head office sees retention, tries two ways of welcoming, and reads the answer."""

import re
from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from uuid import UUID, uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra import clock
from infra.config import SERVICES
from services.membership.welcome.onboarding import AttendedData, apply_attendance
from services.membership.welcome.trials.use_cases import advance_trials
from tests.access.client import Member, ok
from tests.conftest import System
from tests.membership.factories.journeys import training_event
from tests.support import fork_server
from tests.support.answer_links import database_of
from tests.support.process import eventually
from tests.support.secret_mail import texts_sent_to
from tests.web.conftest import check, new_page, share_cookies, sign_in
from tests.web.controls import press_last

BRANCH, SIZE, DAYS = "1280", 60, 30
QUESTION = "Hjälper en mentor?"
ARMS = {"Första sättet": "Mentor", "Andra sättet": "Fika"}


@pytest.fixture
def system(tmp_path: Path) -> Iterator[System]:
    """A trial enrols every new member, so the story needs an installation of its own."""
    running = fork_server.start(SERVICES, tmp_path)
    chair = ["--name", "Petra Partsson", "--email", "petra@example.org", "--branch", "Stockholm"]
    fork_server.samtal(["setup", *chair], Path(running.env["SAMTAL_HOME"]), running.env)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


def add_members(system: System, count: int, days_ago: int = 0) -> None:
    joined = {"unit": BRANCH, "joined_on": str(clock.today() - timedelta(days=days_ago))}
    items = [
        {"id": str(uuid4()), "name": f"Kim Ask {number}", "source": "digital", **joined}
        for number in range(count)
    ]
    assert not ok(system.call("POST", "membership", "/members/batch", {"items": items}))["rejected"]


def start_trial(page: Page) -> None:
    press_last(page, "Nytt försök")
    expect(page.get_by_text("1 094 personer i varje grupp")).to_be_visible()
    page.get_by_label("Vad vill ni ta reda på?").fill(QUESTION)
    for legend, name in ARMS.items():
        arm = page.get_by_role("group", name=legend)
        arm.get_by_label("Namn").fill(name)
        arm.get_by_label("Till den som ringer").fill(f"Erbjud {name}.")
        arm.get_by_label("Stycke i välkomstmejlet").fill(f"Vi bjuder på {name}.")
    page.get_by_label("Inom hur många dagar?").fill(str(DAYS))
    page.get_by_label("Antal som ska lottas").fill(str(SIZE))
    expect(page.get_by_text("Med färre blir svaret oftare")).to_be_visible()
    check(page)
    press_last(page, "Starta försöket")
    expect(page.get_by_text(f"0 av {SIZE}")).to_be_visible()


def join_and_opt_out(page: Page, phone: Page, system: System) -> None:
    """The caller, the mail and the member's own page agree on the arm."""
    member = Member(system, BRANCH, joined_on=str(clock.today()))
    page.goto("/calls?list=newcomers")
    instruction = page.get_by_text("Försök: Erbjud")
    name = instruction.inner_text().split()[-1].rstrip(".")
    [welcome] = eventually(lambda: texts_sent_to(system, member.email), "the welcome arrives")
    assert f"Vi bjuder på {name}." in welcome
    assert "Välkommen som medlem." in welcome

    ok(member.use_code())
    share_cookies(phone, member)
    phone.goto("/me/details")
    expect(phone.get_by_text(f"Lotten gav dig ”{name}”")).to_be_visible()
    press_last(phone, "Avstå från försöket")
    phone.get_by_role("dialog").get_by_role("button", name="Avstå från försöket").click()
    expect(phone.get_by_text(f"Du har avstått från ”{QUESTION}”")).to_be_visible()


def let_the_days_pass(system: System) -> None:
    """Those who were offered a mentor come to an activity. Then the job runs on the planned day."""
    path = f"/call-list?unit={BRANCH}&list=newcomers&limit=100"
    tomorrow = clock.today() + timedelta(days=1)
    came = [
        training_event("", AttendedData(member_id=UUID(each["id"]), held_on=tomorrow))
        for each in ok(system.call("GET", "membership", path))["items"]
        if each["member"]["instruction"] == "Erbjud Mentor."
    ]
    end = clock.today() + timedelta(days=DAYS + 1)
    with (
        closing(database_of(system.running["membership"], "membership")) as database,
        database.transaction() as session,
        pytest.MonkeyPatch.context() as patch,
    ):
        apply_attendance(session, came)
        patch.setattr(clock, "today", lambda: end)
        advance_trials(session)


@pytest.mark.story(15)
def test_head_office_runs_trial_and_reads_answer(browser: Browser, system: System) -> None:
    add_members(system, 20, days_ago=400)
    with new_page(browser, system) as page:
        sign_in(page, system, "chair", "SE")
        page.goto("/goals/lessons")
        expect(page.get_by_role("img", name=re.compile("Hur många stannar"))).to_be_visible()
        start_trial(page)
        with new_page(browser, system) as phone:
            join_and_opt_out(page, phone, system)
        add_members(system, SIZE - 1)
        page.goto("/goals/lessons")
        expect(page.get_by_text("Alla är lottade. Svaret visas")).to_be_visible()

        let_the_days_pass(system)
        page.reload()
        expect(page.get_by_text("Fler kommer på ett möte med ”Mentor”")).to_be_visible()
        expect(page.get_by_text("Skillnaden är 100 av 100.")).to_be_visible()
        page.get_by_role("button", name="Så gjordes försöket").click()
        expect(page.locator("dt:text-is('Avstod') + dd", has_text="1")).to_have_count(1)
        check(page)
