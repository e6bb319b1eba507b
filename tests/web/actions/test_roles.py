"""Appointing, inviting and replacing officers, and the other cards of the board's screen."""

from base64 import b64encode
from datetime import timedelta
from pathlib import Path

import pytest

from infra.localisation import clock
from tests.access.client import Member, ok, signed_in
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press, row_of
from tests.web.menus import choose_more
from tests.web.steps.members import choose_search_result
from tests.web.steps.roles import OWN, choose_member

PICTURE = Path(__file__).parents[3] / "web/shell/icon.png"
NEXT_YEAR = str(clock.today() + timedelta(days=300))
APPOINT = "features/roles/appoint:openAppointment:save"
INVITE = "screens/board/changes:openInvitationDialog:change"
END_ROLE = "screens/board/changes:endRole:save"


def try_appointment(trial, page, role, replaces=None, **options):
    def fill():
        click(page, "Utse någon")
        choose_member(page, "Bo Sedan")
        field(page, "Uppdrag").select_option(role)
        if replaces:
            page.get_by_label(f"Ersätt {replaces.name}").check()

    def edit():
        page.get_by_label("Mandattidens sista dag").fill(NEXT_YEAR)

    trial("/roles", fill, "Utse", edit, no_again="The member has the role.", **options)


@pytest.mark.action(APPOINT)
def test_appointment(trial, page, embedded):
    Member(embedded, name="Bo Sedan", email=None)
    sign_in(page, embedded)
    try_appointment(trial, page, "Kassör")


@pytest.mark.extended
@pytest.mark.action(APPOINT)
def test_succession(trial, page, embedded):
    predecessor = Member(embedded, name="Ada Först")
    predecessor.appoint("welcome_officer", "1280")
    Member(embedded, name="Bo Sedan", email=None)
    sign_in(page, embedded)
    try_appointment(trial, page, "Medlemsansvarig", predecessor)


@pytest.mark.extended
@pytest.mark.action(INVITE)
def test_new_invitation(trial, page, embedded):
    officer = signed_in(embedded, "treasurer", name="Ada Först")
    sign_in(page, embedded)
    trial(
        "/roles",
        lambda: choose_more(row_of(page, OWN, officer.name), "Ny inbjudan"),
        "Skicka inbjudan",
        no_edit="It has no fields.",
        no_again="Each invitation replaces the last.",
    )


@pytest.mark.extended
@pytest.mark.action(INVITE)
def test_address_and_invitation(trial, page, embedded):
    Member(embedded, name="Ada Först", email=None).appoint("treasurer", "1280")
    sign_in(page, embedded)
    address = page.get_by_label("Egen e-postadress")

    def fill():
        click(row_of(page, OWN, "Ada Först"), "Bjud in")
        address.fill("ada@example.org")

    def edit():
        address.fill("ada.forst@example.org")

    history = {
        "*.token_revocation": "Replacing an address ends the sessions that it has opened.",
        "campaign.imposed_address": "An officer has replaced the first address.",
        "mail.delivery": "The first address is invited, and is then told of the change.",
        "mail.message": "As the delivery.",
        "mail.mailbox": "As the delivery.",
    }
    no_again = "The officer has an address."
    trial("/roles", fill, "Skicka inbjudan", edit, no_again=no_again, history=history)


@pytest.mark.extended
@pytest.mark.action(END_ROLE)
def test_ending_a_role(trial, page, embedded):
    officer = signed_in(embedded, "treasurer", name="Ada Först")
    sign_in(page, embedded)
    trial(
        "/roles",
        lambda: choose_more(row_of(page, OWN, officer.name), "Avsluta"),
        "Avsluta uppdraget",
        no_edit="It has no fields.",
    )


@pytest.mark.extended
@pytest.mark.action(END_ROLE)
def test_ending_ones_own_role(trial, page, embedded):
    chair = sign_in(page, embedded)
    trial(
        "/roles",
        lambda: choose_more(row_of(page, OWN, chair.name), "Avsluta"),
        "Avsluta uppdraget",
        no_edit="It has no fields.",
    )


@pytest.mark.extended
@pytest.mark.action("screens/board/new_board:newBoard:save")
def test_new_board(trial, page, embedded):
    Member(embedded, name="Ada Först").appoint("secretary", "1280")
    Member(embedded, name="Bo Sedan", email=None)
    sign_in(page, embedded)

    def fill():
        page.get_by_role("group", name="Beslut om sekreterare").get_by_label("Byt ut").check()
        click(page, "Välj en medlem")
        choose_search_result(page, "Bo Sedan", "Bo Sedan")

    def edit():
        page.get_by_label("Mandattidens sista dag för sekreterare").fill(NEXT_YEAR)

    trial("/roles/new-board", fill, "Spara den nya styrelsen", edit)


@pytest.fixture
def paused_mailings(page, embedded):
    author = signed_in(embedded, "vice_chair")
    sign_in(page, embedded)
    send_at = clock.rfc3339(clock.now() + timedelta(days=30))
    for subject in ("Höstfest", "Vårfest"):
        draft = {"unit": "1280", "subject": subject, "text": "Kom!", "send_at": send_at}
        ok(author.call("POST", "mail", "/mailings", draft))
    author.step_down()
    embedded.run_jobs("mail.pause_messages")


@pytest.mark.extended
@pytest.mark.action("screens/board/paused_mailings:createPausedMailingsCard:button")
def test_confirming_all_paused_mailings(trial, page, paused_mailings):
    trial("/roles", lambda: press(page, "Bekräfta alla 2"), "Bekräfta")


@pytest.mark.extended
@pytest.mark.action("screens/board/paused_mailings:rowOf:button")
def test_confirming_a_paused_mailing(trial, page, paused_mailings):
    trial("/roles", lambda: click(page, "Bekräfta: Höstfest"), "Bekräfta")


@pytest.mark.extended
@pytest.mark.action("screens/board/paused_mailings:rowOf:button2")
def test_stopping_a_paused_mailing(trial, page, paused_mailings):
    trial("/roles", lambda: click(page, "Stoppa: Höstfest"), "Stoppa")


@pytest.mark.extended
@pytest.mark.action("screens/board/contact:editContactAddress:change")
def test_contact_address(trial, page, embedded):
    sign_in(page, embedded)
    address = page.get_by_role("dialog").get_by_label("E-postadress")

    def fill():
        click(page, "Ange adress")
        address.fill("malmo@example.org")

    trial("/roles", fill, "Spara", lambda: address.fill("styrelsen@example.org"))


@pytest.mark.extended
@pytest.mark.action("screens/board/public_page:renderMembersCard:button")
def test_showing_the_number_of_members(trial, page, embedded):
    sign_in(page, embedded)
    trial("/roles", None, page.get_by_role("button", name="medlemmar").last)


@pytest.mark.extended
@pytest.mark.action("screens/board/public_page:createPublicPageCards.renderPicture:change")
def test_picture_of_a_unit(trial, page, embedded):
    sign_in(page, embedded)

    def fill():
        click(page, "Ladda upp en bild")
        field(page, "Bildfil").set_input_files(PICTURE)
        field(page, "Beskriv bilden").fill("En ros")

    trial("/roles", fill, "Spara", lambda: field(page, "Beskriv bilden").fill("En röd ros"))


@pytest.mark.extended
@pytest.mark.action("screens/board/public_page:createPublicPageCards.renderPicture:button")
def test_removing_the_picture_of_a_unit(trial, page, embedded):
    picture = {"alt": "En ros", "image": b64encode(PICTURE.read_bytes()).decode()}
    ok(embedded.call("PUT", "membership", "/units/1280/picture", picture))
    sign_in(page, embedded)
    trial("/roles", lambda: click(page, "Ta bort bilden"), "Ta bort bilden")


@pytest.mark.extended
@pytest.mark.parametrize("is_fulfilled", [False, True])
@pytest.mark.action("screens/board/commitments:toggleFulfilment:button")
def test_ticking_a_commitment(trial, page, embedded, is_fulfilled):
    sign_in(page, embedded)
    if is_fulfilled:
        page.goto("/roles/commitments")
        page.get_by_role("button", name="Gjort:").first.click()
        page.get_by_role("button", name="Inte gjort:").wait_for()
    name = "Inte gjort:" if is_fulfilled else "Gjort:"
    trial("/roles/commitments", None, page.get_by_role("button", name=name).first)


@pytest.mark.extended
@pytest.mark.action("screens/board/guides:changeGuide:change")
def test_guide(trial, page, embedded):
    sign_in(page, embedded, unit="SE")

    def fill():
        click(page, "Ändra guiden")
        page.get_by_label("Rubrik").first.fill("Fadder")

    def edit():
        page.get_by_label("Rubrik").last.fill("Sponsor")

    trial("/guides?guide=mentor", fill, "Spara", edit)
