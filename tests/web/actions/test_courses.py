"""Courses, their sessions, offers and participants."""

from datetime import timedelta
from functools import partial

import pytest

from infra.localisation.clock import today
from tests.access.client import ok
from tests.support.course_sessions import plan_session
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press, press_action
from tests.web.menus import choose_more
from tests.web.steps.members import add_member, create

COURSES = "features/courses/"
TRAINING = "screens/training/"
BRANCH = "1280"
KIND = "member_education"
TITLE = "Ny i Malmö"


@pytest.fixture
def member_ids(page, embedded):
    """Two new members. The browser is signed in as their study organiser."""
    joined_on = str(today() - timedelta(days=30))
    ids = [
        add_member(embedded, BRANCH, name, email=email, joined_on=joined_on)
        for name, email in (("Alva Sund", "alva@example.org"), ("Bo Sund", "bo@example.org"))
    ]
    sign_in(page, embedded, "study_organiser")
    embedded.settle()
    return ids


@pytest.fixture
def session_id(embedded):
    return plan_session(embedded, BRANCH, KIND, TITLE)


@pytest.fixture
def url(embedded, member_ids, session_id):
    """A coming session, in which the first member has a seat."""
    create(
        embedded, "training", f"/sessions/{session_id}/enrolments", {"member_ids": member_ids[:1]}
    )
    return f"/courses/sessions/{session_id}"


@pytest.fixture
def ended_url(embedded, member_ids):
    """Yesterday's session, in which both members had a seat."""
    session_id = plan_session(embedded, BRANCH, KIND, TITLE, days=-1)
    create(embedded, "training", f"/sessions/{session_id}/enrolments", {"member_ids": member_ids})
    return f"/courses/sessions/{session_id}"


@pytest.mark.extended
@pytest.mark.action(TRAINING + "catalogue:openCreateDialog:save", undo=False)
def test_new_course(trial, page, embedded):
    sign_in(page, embedded, "study_organiser")

    def fill():
        press(page, "Ny kurs")
        field(page, "Namn").fill(TITLE)

    trial("/courses/catalogue", fill, "Spara", field(page, "Samtal vid dörren").check)


@pytest.mark.extended
@pytest.mark.action(TRAINING + "catalogue:openEditDialog:change")
def test_changed_course(trial, page, embedded, session_id):
    sign_in(page, embedded, "study_organiser")

    def fill():
        press(page, f"Ändra: {TITLE}")
        field(page, "Samtal vid dörren").check()

    def edit():
        field(page, "Samtal vid dörren").uncheck()
        field(page, "Namn").fill("Ny i stan")

    trial("/courses/catalogue", fill, "Spara", edit)


@pytest.mark.extended
@pytest.mark.action(COURSES + "session_form:planSession:save")
def test_new_session(trial, page, embedded):
    sign_in(page, embedded, "study_organiser")

    def fill():
        press_action(page, "Planera kurstillfälle")
        field(page, "Dag").fill(str(today() + timedelta(days=7)))

    def edit():
        page.get_by_label("Antal platser").fill("12")

    trial("/courses/sessions", fill, "Planera", edit)


@pytest.mark.action(COURSES + "session_form:changeSession:change")
def test_changed_session(trial, page, embedded, session_id):
    sign_in(page, embedded, "study_organiser")

    def fill():
        choose_more(page, "Ändra")
        page.get_by_label("Lokal").fill("Aulan")

    def edit():
        page.get_by_label("Antal platser").fill("12")

    trial(f"/courses/sessions/{session_id}", fill, "Spara", edit)


@pytest.mark.extended
@pytest.mark.action(COURSES + "cancellation:cancelSession:save")
def test_cancelled_session(trial, page, url):
    def fill():
        choose_more(page, "Ställ in")
        field(page, "Sjukdom").check()

    trial(url, fill, "Ställ in", field(page, "Väder").check)


def try_offer(trial, page, system, way, submit, names=("Alva", "Bo")):
    first, second = (plan_session(system, BRANCH, KIND, TITLE, days) for days in (7, 14))
    session = field(page, "Kurstillfälle")

    def fill():
        for name in names:
            page.get_by_label(f"Välj {name} Sund").check()
        press(page, way)
        session.select_option(first)

    no_again = "The members have left the list."
    new_lines = "The members are no longer selected."
    edit = partial(session.select_option, second)
    trial("/courses", fill, submit, edit, no_again=no_again, new_lines=new_lines)


@pytest.mark.extended
@pytest.mark.action(COURSES + "offers:openOfferDialog:save")
def test_spoken_offers(trial, page, embedded, member_ids):
    try_offer(trial, page, embedded, "Erbjudna muntligt", "Spara för 2 medlemmar")


@pytest.mark.extended
@pytest.mark.action(COURSES + "offers:openOfferDialog:save", undo=False)
def test_invitations(trial, page, embedded, member_ids):
    try_offer(trial, page, embedded, "Bjud in", "Bjud in 2 medlemmar")


@pytest.mark.extended
@pytest.mark.action(COURSES + "offers:openOfferDialog:save", undo=False)
def test_invitations_that_skip_a_member(trial, page, embedded, member_ids):
    add_member(embedded, BRANCH, "Cia Sund", email=None)
    embedded.settle()
    try_offer(trial, page, embedded, "Bjud in", "Bjud in 2 medlemmar", ("Alva", "Cia"))


@pytest.mark.extended
@pytest.mark.action(COURSES + "offers:openOfferDialog:save", undo=False)
def test_enrolments(trial, page, embedded, member_ids):
    try_offer(trial, page, embedded, "Anmäl", "Anmäl 2 medlemmar")


@pytest.mark.extended
@pytest.mark.action(TRAINING + "participants:addParticipant:button")
def test_added_participant(trial, page, url):
    def fill():
        press(page, "Lägg till deltagare")
        page.get_by_role("searchbox").fill("Bo Sund")

    trial(url, fill, page.get_by_role("dialog").get_by_role("button", name="Bo Sund"))


@pytest.mark.extended
@pytest.mark.action(TRAINING + "participants:askToWithdraw:button")
def test_withdrawn_participant(trial, page, url):
    trial(url, lambda: press_action(page, "Avanmäl"), "Avanmäl")


@pytest.mark.extended
@pytest.mark.action(COURSES + "completions:completionForm:save")
def test_report(trial, page, ended_url):
    absentee = field(page, "Bo Sund")

    def again():
        press(page, "Bocka av")
        absentee.check()

    trial(ended_url, lambda: press(page, "Bocka av"), "Spara", absentee.uncheck, again=again)


@pytest.mark.extended
@pytest.mark.action(COURSES + "completions:renderOtherOutcomeButtons:button")
def test_nobody_completed(trial, page, ended_url):
    trial(ended_url, lambda: press(page, "Bocka av"), "Ingen gick kursen")


@pytest.mark.extended
@pytest.mark.action(TRAINING + "participants:renderRowButtons:button2")
def test_completion(trial, ended_url):
    trial(ended_url, None, "Markera som klar: Alva Sund")


@pytest.mark.extended
@pytest.mark.action(COURSES + "completions:completionForm:save")
def test_report_that_frees_a_later_seat(trial, page, embedded, member_ids, session_id):
    path = f"/sessions/{session_id}"
    coming = ok(embedded.call("PATCH", "training", path, {"capacity": 1}))
    create(embedded, "training", f"{path}/enrolments", {"member_ids": member_ids})
    day = str(today())
    body = {"course_id": coming["course_id"], "unit": BRANCH, "starts_on": day, "mode": "physical"}
    held = ok(embedded.call("POST", "training", "/sessions", body))

    def fill():
        press(page, "Bocka av")
        press(page, "Lägg till någon annan")
        page.get_by_role("searchbox").fill("Alva Sund")
        page.get_by_role("dialog").get_by_role("button", name="Alva Sund").click()

    no_edit = "`test_report` has the edit."
    trial(f"/courses/sessions/{held['id']}", fill, "Spara", no_edit=no_edit, no_again=no_edit)


@pytest.mark.extended
@pytest.mark.action(TRAINING + "participants:renderRowButtons:button")
def test_voided_completion(trial, embedded, member_ids, ended_url):
    completion = {"member_id": member_ids[0], "completed_on": str(today() - timedelta(days=1))}
    create(embedded, "training", f"{ended_url.removeprefix('/courses')}/completions", completion)
    trial(ended_url, None, "Ta bort markeringen")


@pytest.mark.extended
@pytest.mark.action("screens/me/courses:enrol:button")
def test_own_enrolment(trial, page, embedded, session_id):
    sign_in(page, embedded, "member")
    trial("/me/calendar", None, f"Anmäl mig: {TITLE}")


@pytest.mark.extended
@pytest.mark.action("screens/me/courses:askToWithdraw:button")
def test_own_withdrawal(trial, page, embedded, session_id):
    member = sign_in(page, embedded, "member")
    embedded.settle()
    ok(member.call("POST", "training", f"/me/enrolments/{session_id}", {}))
    trial("/me/calendar", lambda: click(page, f"Avanmäl: {TITLE}"), "Avanmäl")
