"""The call lists, the dialog about a person, and the applications."""

from uuid import uuid4

import pytest

from infra.localisation.clock import today
from tests.support.course_sessions import plan_session
from tests.support.secret_mail import joining_code_sent_to
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press_last
from tests.web.menus import choose_more
from tests.web.steps.members import add_interest, add_member, add_prospect, create

pytestmark = pytest.mark.extended

REMOVE = "features/calls/history:listHistory.onRemove"
TODAY = str(today())
CALL_FORM = "features/calls/call_form:createCallForm:save"
LEFT_THE_LIST = "The person has left the list."
REPLACED_ASK = {"membership.prospect_ask where voided": "The edit voids the first answer."}


def add_mentor(system):
    mentor = add_member(system, "1280", "Maja Mentor", joined_on="2020-01-01")
    role = {"member_id": mentor, "unit": "1280", "role": "mentor", "started_on": TODAY}
    create(system, "membership", "/roles", role)
    return mentor


def open_person(page, name):
    page.get_by_role("searchbox").fill(name)
    press_last(page, "Sök")
    page.get_by_role("row").filter(has_text=name).get_by_role("button").click()


@pytest.mark.action(CALL_FORM)
def test_call_with_every_part(trial, page, embedded):
    add_mentor(embedded)
    add_member(embedded, "1280", "Nora Nykvist", interests=["klimat"])
    introduction = plan_session(embedded, "1280", "digital_introduction")
    first, other = (plan_session(embedded, "1280", "member_education") for _ in range(2))
    sign_in(page, embedded, "welcome_officer")

    def fill():
        click(page, "Vad hände?: Nora Nykvist")
        field(page, "Vi pratade").check()
        add_interest(page, "Skola")
        page.get_by_label("Jag erbjöd introduktion").select_option(introduction)
        page.get_by_label("Jag erbjöd utbildning").select_option(first)
        page.get_by_label("Första sysslan").fill("Koka kaffe")
        press_last(page, "Välj mentor")
        click(page, "Maja Mentor Ledig")

    def edit():
        field(page, "Vill lämna").check()
        press_last(page, "Klimat: Ta bort")
        page.get_by_label("Jag erbjöd utbildning").select_option(other)

    history = {
        "membership.member_call where voided": "The edit voids the first answer.",
        "training.offer where withdrawn_at": "The edit withdraws the first offer.",
    }
    trial("/calls?list=newcomers", fill, "Spara", edit, no_again=LEFT_THE_LIST, history=history)


@pytest.mark.action(CALL_FORM)
def test_call_to_a_prospect(trial, page, embedded):
    add_prospect(embedded, "1280", "Pia Prov")
    sign_in(page, embedded, "welcome_officer")

    def fill():
        click(page, "Vad hände?: Pia Prov")
        field(page, "Ring igen senare").check()

    edit = field(page, "Tackade nej").check
    url = "/calls?list=prospects"
    trial(url, fill, "Spara", edit, no_again=LEFT_THE_LIST, history=REPLACED_ASK)


@pytest.mark.action(CALL_FORM, undo=False)
def test_prospect_joins(trial, page, embedded):
    add_prospect(embedded, "1280", "Pia Prov")
    sign_in(page, embedded, "welcome_officer")

    def fill():
        click(page, "Vad hände?: Pia Prov")
        field(page, "Blev medlem").check()

    def edit():
        field(page, "Namn").fill("Pia Provberg")

    trial("/calls?list=prospects", fill, "Registrera", edit, no_again=LEFT_THE_LIST)


def try_removal(trial, page, name, note):
    def fill():
        open_person(page, name)
        click(page, f"Ta bort: {note}")

    trial("/calls", fill, "Ta bort", deselect=lambda: click(page, "Visa listan igen"))


@pytest.fixture
def notes(page, embedded):
    since = {"unit": "1280", "started_on": TODAY}
    parts = {
        "call": {"called_on": TODAY, "answer": "reached"},
        "task": {"title": "Koka kaffe", **since},
        "mentorship": {"mentor_id": add_mentor(embedded), **since},
    }
    member = add_member(embedded, "1280", "Nora Nykvist")
    create(embedded, "membership", f"/members/{member}/call-notes", parts)
    sign_in(page, embedded, "welcome_officer")


@pytest.mark.action(f"{REMOVE}:button")
def test_removing_a_call(trial, page, notes):
    try_removal(trial, page, "Nora", "Vi pratade")


@pytest.mark.action(f"{REMOVE}:button3")
def test_removing_a_task(trial, page, notes):
    try_removal(trial, page, "Nora", "Första sysslan: Koka kaffe")


@pytest.mark.action(f"{REMOVE}:button4")
def test_removing_a_mentor(trial, page, notes):
    try_removal(trial, page, "Nora", "Mentor: Maja Mentor")


@pytest.mark.action(f"{REMOVE}:button")
def test_removing_a_call_to_a_prospect(trial, page, embedded):
    prospect = add_prospect(embedded, "1280", "Pia Prov")
    ask = {"asked_on": TODAY, "by": "1", "answer": "later"}
    create(embedded, "membership", f"/prospects/{prospect}/asks", ask)
    sign_in(page, embedded, "welcome_officer")
    try_removal(trial, page, "Pia", "Ring igen senare")


@pytest.mark.action(f"{REMOVE}:button2")
def test_withdrawing_an_offer(trial, page, embedded):
    member = add_member(embedded, "1280", "Nora Nykvist")
    session_id = plan_session(embedded, "1280", "member_education")
    embedded.settle()
    offer = {"member_id": member, "session_id": session_id, "offered_on": TODAY}
    create(embedded, "training", "/offers", {"offers": [offer]})
    sign_in(page, embedded, "welcome_officer")
    try_removal(trial, page, "Nora", "Utbildning")


@pytest.mark.action("features/calls/person:discardAsSpam:button")
def test_discarding_spam(trial, page, embedded):
    for number in range(2):
        form = {"name": f"Påhittad {number}", "phone": f"+4670174064{number}", "wish": "join"}
        form |= {"token": uuid4().hex, "unit": "1280", "consent": True}
        create(embedded, "membership", "/interest", form)
    sign_in(page, embedded)

    def fill():
        choose_more(page, "Rensa skräp")
        press_last(page, "Markera alla")
        press_last(page, "Ta bort 2 markerade")

    trial("/calls", fill, "Ta bort som skräp")


@pytest.mark.action("screens/calls/paper_list:openPaperListForm:save")
def test_paper_list(trial, page, embedded):
    sign_in(page, embedded, "welcome_officer")

    def fill():
        page.get_by_text("Lägg in från en papperslista").dispatch_event("click")
        field(page, "Namn").fill("Pia Prov")
        page.get_by_role("textbox", name="Telefon").fill("070-174 06 31")
        page.get_by_label("Personen har sagt ja").check()

    trial("/calls", fill, "Lägg in", lambda: field(page, "Namn").fill("Per Prov"))


@pytest.mark.action("screens/calls/applications/page:decide:button")
@pytest.mark.parametrize("decision", ["Godkänn", "Avslå"])
def test_deciding_an_application(trial, page, embedded, decision):
    address = f"{uuid4().hex}@example.se"
    add_member(embedded, "1280", "Olle Ek", email=address)
    sender = {"token": uuid4().hex, "email": address}
    form = {"unit": "1280", "name": "Ida Alm", "birth_date": "1990-05-17", "consent": True}
    create(embedded, "membership", "/joining", form | sender)
    code = joining_code_sent_to(embedded, address)
    create(embedded, "membership", "/joining/confirm", sender | {"code": code})
    sign_in(page, embedded)
    trial("/applications", lambda: click(page, f"{decision}: Ida Alm"), decision)
