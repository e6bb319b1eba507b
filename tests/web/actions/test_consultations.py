"""Consultations, their ballots, and the member panel."""

from datetime import timedelta

import pytest

from infra.localisation.clock import now, rfc3339, today
from tests.access.factories import Respondent
from tests.web.actions.harness.reloading import THANKS
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press, press_action
from tests.web.menus import choose_more
from tests.web.steps.mailbox import mailed_path
from tests.web.steps.member_voice import answer_path
from tests.web.steps.members import create

STATEMENTS = ["Fler bussar.", "Mindre klasser.", "Längre öppettider."]
ASKING = "features/consultations/asking:askMembers:save"
DRAFT = "screens/consultations/draft"
OPEN = "screens/consultations/consultation_actions"


def plan(system, **details):
    body = {"unit": "1280", "question": "Vad ska vi driva?", **details}
    return create(system, "campaign", "/consultations", body)


def plan_open(system, **details):
    period = {"opens_at": rfc3339(now()), "closes_at": rfc3339(now() + timedelta(days=7))}
    return plan(system, **period, **(details or {"options": ["Ja", "Nej"]}))


def plan_wave(system):
    days = {"opens_on": str(today()), "closes_on": str(today() + timedelta(days=7))}
    return create(system, "membership", "/panel/waves", {"name": "Våren", **days})


@pytest.fixture
def draft(page, embedded):
    sign_in(page, embedded)
    return f"/consultations/{plan(embedded, statements=STATEMENTS)}"


@pytest.fixture
def consultation(page, embedded):
    sign_in(page, embedded)
    embedded.settle()
    return f"/consultations/{plan_open(embedded)}"


@pytest.fixture
def wave(page, embedded):
    sign_in(page, embedded, unit="SE")
    return plan_wave(embedded)


def choose_beside_turnout(page, label):
    choose_more(page.locator(".heading:has(.turnout)"), label)


@pytest.mark.extended
@pytest.mark.action(ASKING)
@pytest.mark.parametrize(
    ("kind", "button"),
    [("De tar ställning", "Skapa utkast"), ("De väljer ett alternativ", "Ställ frågan")],
    ids=["draft", "options"],
)
def test_new_consultation(trial, page, embedded, kind, button):
    sign_in(page, embedded)

    def fill():
        click(page, "Nytt rådslag")
        page.get_by_label(kind).check()
        field(page, "Fråga").fill("Fler bussar?")

    def edit():
        field(page, "Fråga").fill("Fler tåg?")

    history = {"campaign.consultation.edited_on": "Only a draft that has been edited has it."}
    trial("/consultations", fill, button, edit, history=history)


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:openStatementForm:save")
def test_new_statement(trial, page, draft):
    def fill():
        click(page, "Skriv ett påstående")
        field(page, "Påstående").fill("Fler cykelbanor.")

    def edit():
        field(page, "Påstående").fill("Bredare cykelbanor.")

    trial(draft, fill, "Lägg till", edit, again=fill)


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:reword:change")
def test_reworded_statement(trial, page, draft):
    def fill():
        press_action(page, "Ändra formuleringen")
        field(page, "Påstående").fill("Öppet på söndagar.")

    trial(draft, fill, "Spara", lambda: field(page, "Påstående").fill("Öppet på kvällar."))


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:takeOut:button")
def test_removed_statement(trial, draft):
    trial(draft, None, "Ta bort: Fler bussar.")


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:changeQuestion:change")
def test_changed_question(trial, page, draft):
    def fill():
        choose_more(page, "Ändra frågan")
        field(page, "Fråga").fill("Vad är viktigast?")

    trial(draft, fill, "Spara", lambda: field(page, "Fråga").fill("Vad brådskar?"))


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:discard:button")
def test_discarded_draft(trial, page, draft):
    trial(draft, lambda: choose_more(page, "Kasta utkastet"), "Kasta utkastet")


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:openForAnswers:save")
def test_opened_draft(trial, page, draft):
    def edit():
        field(page, "Sista svarsdag").fill(str(today() + timedelta(days=3)))

    trial(draft, lambda: press(page, "Öppna rådslaget"), "Öppna rådslaget", edit)


@pytest.mark.extended
@pytest.mark.action(f"{DRAFT}:proposalRow.include:button")
def test_proposal_included_from_the_draft(trial, embedded, draft):
    create(embedded, "campaign", "/door-proposals", {"unit": "1280", "text": "Fler bänkar."})
    trial(draft, None, "Ta med")


@pytest.mark.extended
@pytest.mark.action(f"{OPEN}:mailInvitation:button")
def test_later_invitation(trial, page, consultation):
    trial(consultation, lambda: press(page, "Mejla frågan"), "Mejla frågan")


@pytest.mark.extended
@pytest.mark.action(f"{OPEN}:openWithdrawForm:save")
def test_withdrawal(trial, page, consultation):
    def fill():
        choose_beside_turnout(page, "Dra tillbaka")
        page.get_by_label("Skäl").fill("Fel vecka.")

    trial(consultation, fill, "Dra tillbaka", lambda: page.get_by_label("Skäl").fill("Fel fråga."))


@pytest.mark.extended
@pytest.mark.action(f"{OPEN}:openExtendForm:save")
def test_extension(trial, page, consultation):
    def edit():
        field(page, "Sista svarsdag").fill(str(today() + timedelta(days=20)))

    trial(consultation, lambda: choose_beside_turnout(page, "Förläng"), "Förläng", edit)


@pytest.mark.extended
@pytest.mark.action(f"{OPEN}:closeEarly:button")
def test_early_close(trial, page, consultation):
    trial(consultation, lambda: choose_beside_turnout(page, "Avsluta nu"), "Avsluta nu")


@pytest.mark.extended
@pytest.mark.action(f"{OPEN}:openBoardAnswerForm:save")
def test_board_answer(trial, page, embedded, consultation):
    create(embedded, "campaign", f"{consultation}/close", {})

    def fill():
        click(page, "Svara senast")
        field(page, "Ert svar").fill("Vi driver det.")

    trial(consultation, fill, "Skicka svaret", lambda: field(page, "Ert svar").fill("Vi väntar."))


@pytest.mark.extended
@pytest.mark.action(f"{OPEN}:renderConsultationTakedownButton:save")
def test_takedown(trial, page, consultation):
    def fill():
        choose_beside_turnout(page, "Ta ner")
        field(page, "Frågan").check()

    trial(consultation, fill, "Ta ner", lambda: field(page, "Allt").check())


@pytest.mark.action("screens/public/answer/consultation:createConsultationView:button")
def test_answer_by_link(trial, page, embedded):
    url = answer_path(Respondent(embedded))
    trial(
        url,
        lambda: press(page, "B"),
        "Skicka svaret",
        or_says="Det första svaret",
        until_reload=THANKS,
    )


@pytest.mark.extended
@pytest.mark.action("screens/me/questions:answeringOf:button")
def test_own_ballot(trial, page, embedded):
    sign_in(page, embedded, "member")
    embedded.settle()
    url = f"/me/consultations/{plan_open(embedded, statements=STATEMENTS)}"

    def fill():
        page.locator(".main-action button").click()
        for _ in STATEMENTS:
            press(page, "Håller med")

    trial(url, fill, "Skicka mina svar", or_says="Det första svaret", until_reload=THANKS)


@pytest.mark.extended
@pytest.mark.action("screens/consultations/panel:plan:save")
def test_new_wave(trial, page, embedded):
    sign_in(page, embedded, unit="SE")
    trial(
        "/consultations/panel",
        lambda: click(page, "Ny omgång"),
        "Planera omgången",
        lambda: field(page, "Namn").fill("Hösten"),
    )


@pytest.mark.extended
@pytest.mark.action("screens/consultations/wave:drawSample:save")
def test_sample(trial, page, wave):
    trial(
        f"/consultations/panel/{wave}",
        lambda: press(page, "Dra och bjud in"),
        "Dra och bjud in",
        lambda: field(page, "Antal medlemmar").fill("5"),
        no_again="Everybody has been drawn.",
    )


@pytest.mark.extended
@pytest.mark.action("screens/consultations/wave:closeWave:button")
def test_closed_wave(trial, page, wave):
    url = f"/consultations/panel/{wave}"
    trial(url, lambda: choose_more(page, "Avsluta omgången"), "Avsluta omgången")


@pytest.mark.extended
@pytest.mark.action("screens/public/answer/panel:createPanelView:save")
def test_panel_answer(trial, page, embedded):
    member = sign_in(page, embedded, "member")
    wave = plan_wave(embedded)
    create(embedded, "membership", f"/panel/waves/{wave}/invitations", {"seed": 1, "size": 1})
    embedded.settle()

    def fill():
        page.get_by_label("Nej", exact=True).check()
        for grade in page.get_by_label("4", exact=True).all():
            grade.check()

    def edit():
        page.get_by_label("2", exact=True).first.check()

    trial(
        mailed_path(embedded, member.email, "/svara#p="), fill, "Skicka", edit, until_reload=THANKS
    )
