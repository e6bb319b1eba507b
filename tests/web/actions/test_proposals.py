"""A member's proposals, and the officers' inbox."""

import pytest

from tests.access.client import ok
from tests.web.conftest import sign_in
from tests.web.controls import field, press, press_action, row_with
from tests.web.menus import choose_more
from tests.web.steps.members import create

pytestmark = pytest.mark.extended

INBOX = "/consultations/proposals"
OUTCOMES = "screens/consultations/proposals/outcomes"
BUSES = "Fler bussar."
BENCHES = "Fler bänkar."


@pytest.fixture
def proposals(page, embedded):
    sign_in(page, embedded)
    heard = ({"unit": "1280", "text": text} for text in (BUSES, BENCHES))
    return [create(embedded, "campaign", "/door-proposals", body) for body in heard]


def choose(page, label):
    choose_more(row_with(page, BUSES), label)


@pytest.mark.action("screens/me/say_page:makeProposal:save")
def test_own_proposal(trial, page, embedded):
    sign_in(page, embedded, "member")

    def fill():
        press(page, "Lämna ett förslag")
        field(page, "Förslag").fill(BUSES)
        field(page, "Ämne").select_option("kollektivtrafik")

    trial("/me/say", fill, "Skicka förslaget", lambda: field(page, "Förslag").fill(BENCHES))


@pytest.mark.action("screens/me/say_page:deleteProposal:button")
def test_deleted_own_proposal(trial, page, embedded):
    member = sign_in(page, embedded, "member")
    embedded.settle()
    ok(member.call("POST", "campaign", "/me/proposals", {"topic": "skola", "text": BUSES}))
    trial("/me/say", lambda: press_action(page, "Radera"), "Radera")


@pytest.mark.action(f"{OUTCOMES}:replyToProposals:save")
def test_answer(trial, page, proposals):
    def fill():
        choose(page, "Svara")
        field(page, "Ert svar").fill("Vi driver det.")

    trial(INBOX, fill, "Skicka svaret", lambda: field(page, "Ert svar").fill("Vi väntar."))


@pytest.mark.action(f"{OUTCOMES}:passUp:save")
def test_passing_up(trial, page, proposals):
    def edit():
        page.get_by_role("radio").last.check()

    trial(INBOX, lambda: choose(page, "Skicka uppåt"), "Skicka uppåt", edit)


@pytest.mark.action(f"{OUTCOMES}:includeInConsultation:save")
def test_inclusion_in_a_new_draft(trial, page, proposals):
    def fill():
        choose(page, "Ta med i rådslag")
        field(page, "Rådslagets fråga").fill("Vad?")

    def edit():
        field(page, "Rådslagets fråga").fill("Vad ska vi driva?")

    trial(INBOX, fill, "Lägg till i utkastet", edit, no_again="The proposal is in the draft.")


@pytest.mark.action(f"{OUTCOMES}:includeInConsultation:save")
def test_inclusion_in_a_draft(trial, page, embedded, proposals):
    create(embedded, "campaign", "/consultations", {"unit": "1280", "question": "Vad?"})
    trial(
        INBOX,
        lambda: choose(page, "Ta med i rådslag"),
        "Lägg till i utkastet",
        lambda: field(page, "Formulering").fill("Bussen ska gå varje timme."),
    )


@pytest.mark.action(f"{OUTCOMES}:joinDuplicates:change")
def test_joining(trial, page, proposals):
    def fill():
        for text in (BUSES, BENCHES):
            row_with(page, text).get_by_role("checkbox").check()
        press(page, "Slå ihop dubbletter")
        field(page, BUSES).check()

    trial(
        INBOX,
        fill,
        "Slå ihop",
        lambda: field(page, BENCHES).check(),
        deselect=page.get_by_label("Välj alla som visas").uncheck,
    )


@pytest.mark.action(f"{OUTCOMES}:separateDuplicates:button")
def test_separating(trial, page, embedded, proposals):
    create(embedded, "campaign", "/proposals/join", {"ids": proposals, "original_id": proposals[0]})
    trial(INBOX, lambda: page.locator("tbody .more > button").click(), "Dela upp dubbletterna")


@pytest.mark.action(f"{OUTCOMES}:deleteProposals:button")
def test_deletion(trial, page, proposals):
    trial(INBOX, lambda: choose(page, "Radera"), "Radera")


@pytest.mark.action(f"{OUTCOMES}:chooseProposalTopic:change")
def test_topic(trial, page, proposals):
    def fill():
        press_action(row_with(page, BUSES), "Ange ämne")
        field(page, "Ämne").select_option("kollektivtrafik")

    trial(INBOX, fill, "Spara", lambda: field(page, "Ämne").select_option("skola"))
