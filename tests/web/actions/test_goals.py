"""Targets, their breakdown and baselines, and the overview's checklists."""

import pytest

from infra.localisation.clock import today
from tests.access.client import ok, signed_in
from tests.web.conftest import sign_in
from tests.web.controls import click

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
