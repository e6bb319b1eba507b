"""Targets, their breakdown and baselines, counter reports, and the overview's checklists."""

import pytest

from infra.localisation.clock import today
from tests.access.client import ok, signed_in
from tests.support.own_counter import GOAL
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press_action

SCREENS = "screens/goals/"
YEAR = today().year
HISTORY = {"metrics.target_change": "The history of targets lists the edit too."}
NEW_LINES = "The page has the history of targets, which lists the save and the undo."


@pytest.mark.action(SCREENS + "targets/form:TargetForm:change")
def test_targets(trial, page, embedded):
    last_years = f"/targets/members_recruited/{YEAR - 1}/SE"
    ok(embedded.call("PUT", "metrics", last_years, {"target": 400}))
    sign_in(page, embedded, unit="SE")
    target = page.get_by_label("Mål: Värvade medlemmar")

    def edit():
        target.fill("600")

    trial("/goals/targets", lambda: target.fill("500"), "Spara", edit, history=HISTORY)


@pytest.mark.extended
@pytest.mark.action(SCREENS + "counter_reports:openReportForm:save")
def test_new_counter_report(trial, page, embedded):
    sign_in(page, embedded)

    def fill():
        click(page, "Rapportera antal")
        field(page, "Flygblad").fill("400")

    def edit():
        field(page, "Flygblad").fill("700")

    is_polled = "The goal's result is polled, and so follows the undo up to two seconds later."
    trial(f"/goals?goal={GOAL}", fill, "Spara", edit, new_lines=is_polled)


@pytest.mark.extended
@pytest.mark.action(SCREENS + "counter_reports:renderVoidButton.strike:button")
def test_void_counter_report(trial, page, embedded):
    sign_in(page, embedded)
    report = {"counter": "leaflets", "unit": "1280", "day": str(today()), "count": 400}
    ok(embedded.call("POST", "campaign", "/counter-reports", report))
    trial(f"/goals?goal={GOAL}", lambda: press_action(page, "Stryk"), "Stryk")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "targets/baselines:editBaseline:change")
def test_baseline(trial, page, embedded):
    sign_in(page, embedded, unit="SE")
    baseline = page.get_by_role("spinbutton", name="Utgångsläge")

    def fill():
        click(page, "Ändra: Utträden")
        baseline.fill("50")
        page.get_by_role("textbox", name="Utgångslägets källa").fill("Årsmötet")

    url = "/goals/targets?list=baselines"
    trial(url, fill, "Spara", lambda: baseline.fill("60"), history=HISTORY, new_lines=NEW_LINES)


@pytest.mark.extended
@pytest.mark.action(SCREENS + "targets/breakdown:BreakdownEditor:change")
def test_breakdown(trial, page, embedded):
    path = f"/targets/members_recruited/{YEAR}/blekinge"
    ok(embedded.call("PUT", "metrics", path, {"target": 100}))
    sign_in(page, embedded, unit="blekinge")

    def edit():
        page.get_by_role("textbox", name="Mål: Ronneby").fill("15")

    url = "/goals/targets?goal=members_recruited"
    trial(
        url,
        lambda: click(page, "Fördela lika"),
        "Spara",
        edit,
        history=HISTORY,
        new_lines=NEW_LINES,
    )


@pytest.mark.extended
@pytest.mark.action(SCREENS + "annual_report/page:printReport:button")
def test_print_annual_report(trial, page, embedded):
    report = {"unit": "1280", "arena": "phone", "held_on": f"{YEAR - 1}-06-01", "count": 3}
    ok(embedded.call("POST", "campaign", "/conversations", report))
    sign_in(page, embedded)
    trial(f"/annual-report?year={YEAR - 1}", None, "Skriv ut")


@pytest.mark.action("screens/overview/checklists:stepRow.toggleSkipped:button")
def test_skip_step(trial, page, embedded):
    sign_in(page, embedded, is_first_day=True)
    trial("/", None, "Hoppa över: Ange en kontaktadress")


@pytest.mark.extended
@pytest.mark.action("screens/overview/first_day:skipLastStep:button")
def test_skip_last_step_of_first_day(trial, page, embedded):
    signed_in(embedded, "chair", "1781")
    sign_in(page, embedded, "chair", "varmland", home="1781", is_first_day=True)
    trial("/", None, "Hoppa över: Ange en kontaktadress")
