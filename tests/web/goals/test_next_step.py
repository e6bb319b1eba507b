"""The button on a goal's page, which leads to what moves the goal."""

import re
from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from infra.config import SERVICES
from infra.localisation.clock import add_months, today
from tests.access.client import ok
from tests.conftest import System
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support import fork_server
from tests.support.branches import unused_branch
from tests.support.process import SHARED
from tests.web.conftest import check_accessibility, sign_in, wait_until_loaded
from tests.web.controls import asked_about_input, field, follow, press, submit_form
from tests.web.steps.members import add_member, create

LEADERS_GOAL = "leader_education_offered"
BUTTON = ".goal-card .ds-button"


@pytest.fixture(scope="module")
def embedded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """An installation with a mail server, since an invitation in the local mailbox is no offer."""
    smtp_port, *service_ports = free_ports(len(SERVICES) + 1)
    ports = dict(zip(SERVICES, service_ports, strict=True))
    home = tmp_path_factory.mktemp("own")
    with SmtpServer(tmp_path_factory.mktemp("smtp"), smtp_port) as smtp:
        env = SHARED | smtp.env | {"SAMTAL_PUBLIC_URL": f"http://localhost:{ports['access']}"}
        with closing(fork_server.start(SERVICES, home, env, ports=ports)) as running:
            yield System(dict.fromkeys(SERVICES, running), "embedded")


def leave_one_officer_waiting(system: System, unit: str) -> None:
    """Make leader education the branch's only goal with a target, and elect Bo seven months ago."""
    listed = ok(system.call("GET", "metrics", f"/targets?unit={unit}"))["items"]
    goals = [{"key": goal["key"], "target": 0} for goal in listed if goal["key"] != LEADERS_GOAL]
    ok(system.call("PATCH", "metrics", f"/targets/{today().year}/{unit}", {"goals": goals}))
    member_id = add_member(system, unit, "Bo Berg", joined_on="2020-01-01", email="bo@example.se")
    role = {"member_id": member_id, "unit": unit, "role": "treasurer"}
    create(system, "membership", "/roles", role | {"started_on": str(add_months(today(), -7))})
    system.settle()


@pytest.mark.story(28)
def test_chair_goes_from_a_number_to_a_person(page: Page, embedded: System) -> None:
    unit = unused_branch()
    # The chair has had no offer either, but she is in her first six months.
    sign_in(page, embedded, "chair", unit)
    leave_one_officer_waiting(embedded, unit)

    page.goto("/")
    follow(page, "Ett annat mål ligger efter")
    expect(page.locator(BUTTON)).to_have_text(["Bjud in den som väntar"])
    expect(page.locator(".goal-card")).to_contain_text("0 av 1")
    expect(page.get_by_role("heading", name="Karta")).to_have_count(0)
    check_accessibility(page)

    follow(page, "Bjud in den som väntar")
    late = page.get_by_role("table", name="Försenade")
    expect(late.locator("tbody tr")).to_have_text([re.compile("Bo Berg")])
    expect(page.get_by_label("Välj Bo Berg")).to_be_checked()
    expect(page.locator("main [data-variant=primary]")).to_have_text(["Bjud in"])
    press(page, "Bjud in")
    # The branch has no session yet, so she plans one on the way.
    press(page.get_by_role("dialog"), "Planera kurstillfälle")
    field(page, "Dag").fill(str(today() + timedelta(days=14)))
    press(page, "Planera")
    expect(field(page, "Kurstillfälle")).to_contain_text("Ledarutbildning")
    submit_form(page)
    embedded.settle_mail()

    page.go_back()
    expect(page.locator(".goal-card")).to_contain_text("1 av 1")
    expect(page.locator(".goal-card .ds-tag")).to_have_text("Nått")

    follow(page, "Alla mål")
    follow(page, "Ändra mål")
    target = page.get_by_role("spinbutton", name="Eget mål: Väljarsamtal")
    target.click()
    target.fill("30")
    with asked_about_input(page, discard=False):
        follow(page, "Översikt")
    expect(target).to_have_value("30")


@pytest.mark.extended
def test_button_is_shown_only_to_a_reader_who_may_use_it(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "study_organiser", unused_branch())
    buttons_by_query = {
        "goal=courses_completed": 1,
        "goal=welcome_officers": 0,
        "goal=courses_completed&unit=1280": 0,
        f"goal=courses_completed&year={today().year - 1}": 0,
    }
    for query, count in buttons_by_query.items():
        page.goto(f"/goals?{query}")
        wait_until_loaded(page)
        expect(page.locator(".goal-card")).to_have_count(1)
        expect(page.locator(BUTTON)).to_have_count(count)


@pytest.mark.extended
def test_goal_that_is_yes_or_no_has_no_table_or_chart(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", unused_branch())

    page.goto("/goals?goal=welcome_officers")

    expect(page.locator(".goal-card .figure")).to_have_text("Nej")
    expect(page.locator("main .card")).to_have_count(1)
    expect(page.locator(BUTTON)).to_have_text(["Utse en ansvarig"])


@pytest.mark.extended
def test_button_appoints_only_to_the_units_own_vacancy(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", "skane")
    # A district needs a welcome officer of its own, but only its branches need union leaders.
    for goal, count in {"welcome_officers": 1, "union_leaders": 0}.items():
        page.goto(f"/goals?goal={goal}")
        wait_until_loaded(page)
        expect(page.locator(".goal-card")).to_have_count(1)
        expect(page.locator(BUTTON)).to_have_count(count)


@pytest.mark.extended
def test_page_shows_no_negative_target(page: Page, embedded: System) -> None:
    for unit, target in {"blekinge": 3, "1082": 7}.items():
        goals = [{"key": "local_activities", "target": target}]
        ok(embedded.call("PATCH", "metrics", f"/targets/{today().year}/{unit}", {"goals": goals}))
    sign_in(page, embedded, "chair", "1082")

    page.goto("/goals?goal=local_activities&unit=blekinge")

    expect(page.get_by_role("row", name="Karlshamn")).to_contain_text("0 av 7")
    assert "Direkt i" not in page.locator("main").inner_text()
