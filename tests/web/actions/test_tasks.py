"""Tasks, mentors, elected offices and nominations."""

import pytest

from infra.localisation.clock import today
from tests.access.client import Member, ok, signed_in
from tests.web.conftest import sign_in
from tests.web.controls import click, field, row_with
from tests.web.menus import choose_more
from tests.web.steps.members import add_interest, create
from tests.web.steps.roles import click_and_choose_member

pytestmark = pytest.mark.extended

TASK = {"unit": "1280", "title": "Koka kaffe"}


@pytest.fixture
def member(page, embedded):
    sign_in(page, embedded)
    return Member(embedded, name="Vilma Villig")


def start_role(system, member, role, **details):
    body = {"member_id": member.member_id, "unit": "1280", "started_on": str(today()), "role": role}
    return create(system, "membership", "/roles", body | details)


def search_for(page, opener, member):
    """Return the step that opens a picker and searches for the member, and the hit to press."""

    def search():
        click(page, opener)
        page.get_by_role("dialog").get_by_role("searchbox").fill(member.name)

    return search, page.get_by_role("dialog").get_by_role("button", name=member.name)


@pytest.mark.action("screens/board/open_tasks:createTask:save")
def test_new_task(trial, page, member):
    def fill():
        click(page, "Ny syssla")
        field(page, "Vad ska göras?").fill("Koka kaffe")
        page.get_by_label("Beskrivning").fill("Före mötet.")

    trial("/roles/tasks", fill, "Spara", lambda: add_interest(page, "Kultur"))


@pytest.mark.action("screens/board/open_tasks:changeTask:change")
def test_changing_a_task(trial, page, embedded, member):
    create(embedded, "membership", "/tasks", TASK | {"description": "Före mötet."})

    def fill():
        choose_more(row_with(page, "Koka kaffe"), "Ändra")
        add_interest(page, "Kultur")

    def edit():
        click(page.get_by_role("dialog"), "Kultur")
        field(page, "Vad ska göras?").fill("Baka")

    trial("/roles/tasks", fill, "Spara", edit)


@pytest.mark.action("screens/board/open_tasks:withdrawTask:button")
def test_withdrawing_a_task(trial, page, embedded, member):
    create(embedded, "membership", "/tasks", TASK)
    row = row_with(page, "Koka kaffe")
    trial("/roles/tasks", lambda: choose_more(row, "Dra tillbaka"), "Dra tillbaka")


@pytest.mark.action("screens/board/held_roles:startRoleAndNotify:button")
def test_giving_a_task(trial, page, embedded, member):
    create(embedded, "membership", "/tasks", TASK)
    trial("/roles/tasks", *search_for(page, "Ge till någon", member))


@pytest.mark.action("screens/board/held_roles:renderEndMenu:button")
def test_ending_a_task(trial, page, embedded, member):
    start_role(embedded, member, "local", title="Koka kaffe")
    row = row_with(page, member.name)
    trial("/roles/tasks?list=held_tasks", lambda: choose_more(row, "Avsluta"), "Avsluta sysslan")


@pytest.mark.action("screens/board/held_roles:evaluateRole:change")
def test_evaluating_a_task_again(trial, page, embedded, member):
    role_id = start_role(embedded, member, "local", title="Koka kaffe")
    ok(embedded.call("PATCH", "membership", f"/roles/{role_id}/evaluation", {"grade": 2}))

    def fill():
        click(page, "Utvärdera")
        page.get_by_label("Mycket bra").check()

    def edit():
        page.get_by_label("Erfarenheter").fill("Börja i tid.")

    trial("/roles/tasks?list=held_tasks", fill, "Spara", edit)


@pytest.mark.action("screens/board/willing:openWishes:change")
def test_willing_member(trial, page, member):
    trial(
        "/roles/tasks?list=willing",
        lambda: click_and_choose_member(page, "Lägg till någon", member),
        "Spara",
        lambda: page.get_by_label("Kandidera").check(),
    )


@pytest.mark.action("screens/board/held_roles:addMentor:button")
def test_new_mentor(trial, page, member):
    trial("/roles/tasks?list=mentors", *search_for(page, "Ny mentor", member))


@pytest.mark.action("screens/board/mentors:addMentee:button")
def test_new_mentee(trial, page, embedded, member):
    start_role(embedded, Member(embedded, name="Mona Van"), "mentor")
    trial("/roles/tasks?list=mentors", *search_for(page, "Ge adept", member))


@pytest.mark.action("screens/board/mentors:askToEnd:button")
def test_ending_a_mentorship(trial, page, embedded, member):
    mentor = Member(embedded, name="Mona Van")
    start_role(embedded, mentor, "mentor")
    pair = {"mentor_id": mentor.member_id, "mentee_id": member.member_id}
    create(
        embedded, "membership", "/mentorships", pair | {"unit": "1280", "started_on": str(today())}
    )
    row = row_with(page, member.name)
    trial("/roles/tasks?list=mentorships", lambda: choose_more(row, "Avsluta"), "Avsluta")


@pytest.mark.action("screens/board/election:recordElection:save")
def test_election(trial, page, member):
    def fill(title="Revisor"):
        click_and_choose_member(page, "Registrera val", member)
        field(page, "Uppdrag").fill(title)
        page.get_by_label("Utanför styrelsen").check()

    def edit():
        field(page, "Uppdrag").fill("Ombud")

    trial("/roles/nominations", fill, "Spara", edit, again=fill)


@pytest.fixture
def nomination(embedded, member):
    nominator = signed_in(embedded, "member", name="Nils Ny")
    body = {"unit": "1280", "name": member.name, "role": "Revisor", "reason": "Är noggrann."}
    ok(nominator.call("POST", "membership", "/me/nominees", body))


@pytest.mark.action("screens/board/nominees:askWhichMember:button")
def test_matching_a_nomination(trial, page, member, nomination):
    def fill():
        click(page, "Hitta i registret")
        click(page.get_by_role("dialog"), member.name)

    trial("/roles/nominations", fill, "Ja, visa uppgifterna")


@pytest.mark.action("screens/board/nominees:askToDiscard:button")
def test_discarding_a_nomination(trial, page, member, nomination):
    row = row_with(page, member.name)
    trial("/roles/nominations", lambda: choose_more(row, "Ta bort"), "Ta bort")
