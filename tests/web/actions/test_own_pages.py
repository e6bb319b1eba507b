"""A member's own details, choices, tasks and ways of signing in."""

from datetime import timedelta

import pytest

from infra.localisation.clock import now, rfc3339, today
from tests.access.authenticator import Authenticator
from tests.access.client import Device, ok
from tests.support.secret_mail import address_code_sent_to
from tests.web.actions.harness.reloading import THANKS
from tests.web.conftest import add_authenticator, sign_in
from tests.web.controls import field, press, press_action
from tests.web.steps.members import create

pytestmark = pytest.mark.extended

DETAILS = "/me/details"
ME = "screens/me"
SIGN_OUT = {"POST /access/sign-out": "The first write has revoked the session already."}


@pytest.fixture
def member(page, embedded):
    member = sign_in(page, embedded, "member")
    embedded.settle()
    return member


@pytest.fixture
def task_id(embedded):
    return create(embedded, "membership", "/tasks", {"unit": "1280", "title": "Koka kaffe"})


def unfold(page, title):
    page.get_by_role("heading", name=title).click()


@pytest.mark.action(f"{ME}/details:changeContactDetails:change")
def test_contact_details(trial, page, member):
    def fill():
        press(page, "Ändra uppgifter")
        page.get_by_role("textbox", name="Ort").fill("Lund")
        page.locator(".words summary").first.click()
        page.locator("[name=interests]").first.check()

    def edit():
        page.get_by_role("textbox", name="Ort").fill("Ystad")
        page.locator("[name=interests]").first.uncheck()
        page.locator("[name=interests]").last.check()

    trial(
        DETAILS,
        fill,
        "Spara",
        edit,
        until_reload="The advice to ask for a transfer is given once, when the town changes.",
    )


@pytest.mark.action(f"{ME}/details:changeBackground:change")
def test_background(trial, page, member):
    def fill():
        press(page, "Ålder, kön och fack")
        page.get_by_label("Födelsedag").fill("1998")
        page.get_by_role("textbox", name="Fackförbund").fill("Kommunal")
        page.get_by_label("får spara mitt fackförbund").check()

    trial(DETAILS, fill, "Spara", lambda: page.get_by_label("Födelsedag").fill("1989"))


@pytest.mark.action(f"{ME}/details:changeBackground:change", undo=False)
def test_removing_the_union(trial, page, member):
    union = {"organisation": "Kommunal", "consent_at": "2024-06-01T12:00:00Z"}
    ok(member.call("PATCH", "membership", "/me", {"union": union}))

    def fill():
        press(page, "Ålder, kön och fack")
        page.get_by_role("textbox", name="Fackförbund").clear()

    trial(DETAILS, fill, "Spara", no_edit="The case of the background edits this form.")


@pytest.mark.action(f"{ME}/address:changeEmailAddress:change")
def test_code_for_a_new_address(trial, page, member):
    def fill():
        press(page, "Byt e-postadress")
        page.get_by_label("Ny e-postadress").fill("ny@example.se")

    trial(
        DETAILS,
        fill,
        "Skicka kod",
        no_edit="A corrected address gets a code of its own, and the first mail has gone.",
    )


@pytest.mark.action(f"{ME}/address:openCodeDialog:save")
@pytest.mark.parametrize("role", ["member", "secretary"])
def test_new_address(trial, page, embedded, role):
    member = sign_in(page, embedded, role)
    ok(member.call("POST", "membership", "/me/address", {"email": "ny@example.se"}))
    code = address_code_sent_to(embedded, "ny@example.se")
    trial(
        f"{DETAILS}?code",
        lambda: field(page, "Kod").fill(code),
        "Byt e-postadress",
        no_edit="Only one code is right.",
        or_says="adressen kan redan vara bytt",
        never_lost=SIGN_OUT,
        until_reload=THANKS,
    )


@pytest.mark.action(f"{ME}/contacts:createVisibilityCard.renderSwitches:button")
def test_visibility(trial, page, member):
    switch = page.get_by_role("switch", name="Visa min e-postadress")
    trial(DETAILS, lambda: unfold(page, "Det här visar du"), switch)


@pytest.mark.action(f"{ME}/tasks:createWillingnessCard.renderSwitches:button")
def test_willingness(trial, page, member):
    trial(DETAILS, None, page.get_by_role("switch", name="Sysslor"))


@pytest.mark.action(f"{ME}/preferences:createPreferencesCard:button")
def test_preference(trial, page, member):
    trial(DETAILS, None, page.get_by_role("switch", name="Utskick"))


@pytest.mark.action(f"{ME}/union:choose:button")
def test_union_contact(trial, member):
    trial(DETAILS, None, "Ja, kontakta mig")


@pytest.mark.action(f"{ME}/membership:leaveParty:button")
def test_leaving(trial, page, member):
    trial(
        DETAILS,
        lambda: press(page, "Gå ur partiet"),
        "Gå ur partiet",
        never_lost=SIGN_OUT,
        until_reload=THANKS,
    )


@pytest.mark.action(f"{ME}/sign_ins:createPasskeysCard:button")
def test_new_passkey(trial, page, embedded):
    sign_in(page, embedded)
    authenticator = add_authenticator(page)
    trial(
        DETAILS,
        lambda: authenticator("clearCredentials"),
        "Lägg till en nyckel",
        or_says="har redan en av dina nycklar",
    )


@pytest.mark.action(f"{ME}/sign_ins:removePasskey:button")
def test_removed_passkey(trial, page, embedded):
    chair = sign_in(page, embedded)
    ok(chair.add_passkey(Authenticator(chair.authenticator.origin)))
    trial(DETAILS, lambda: press_action(page, "Ta bort"), "Ta bort")


@pytest.mark.action(f"{ME}/sign_ins:endSession:button")
def test_ended_session(trial, page, embedded):
    chair = sign_in(page, embedded)
    phone = Device(embedded)
    options = ok(phone.post("/access/sign-in/passkey/options"))["options"]
    ok(phone.post("/access/sign-in/passkey", {"credential": chair.authenticator.get(options)}))

    def fill():
        unfold(page, "Här är du inloggad")
        press_action(page, "Logga ut där")

    trial(DETAILS, fill, "Logga ut där")


@pytest.mark.action(f"{ME}/tasks:take:button")
def test_taken_task(trial, member, task_id):
    trial("/me/help", None, "Jag tar det")


@pytest.mark.action(f"{ME}/tasks:handBack:button")
def test_handed_back_task(trial, page, member, task_id):
    ok(member.call("POST", "membership", "/me/tasks", {"task_id": task_id}))
    trial("/me/help", lambda: press_action(page, "Lämna tillbaka"), "Lämna tillbaka")


@pytest.mark.action(f"{ME}/nominate:nominate:save")
def test_nomination(trial, page, member):
    def fill():
        press(page, "Nominera någon")
        field(page, "Vem?").fill("Kim Öst")
        page.locator("[name=role]").fill("Kassör")

    trial("/me/help", fill, "Skicka nomineringen", lambda: field(page, "Vem?").fill("Kim Väst"))


@pytest.mark.action(f"{ME}/conversations:row.takeBack:button")
def test_taken_back_report(trial, page, member):
    report = {"arena": "own_network", "held_on": str(today())}
    ok(member.call("POST", "campaign", "/me/conversations", report))
    trial("/me/help", lambda: press_action(page, "Ta tillbaka"), "Ta tillbaka")


@pytest.mark.action(f"{ME}/canvass:join:button")
def test_joined_canvass(trial, embedded, member):
    link = {"unit": "1280", "devices": 5, "until": rfc3339(now() + timedelta(hours=2))}
    create(embedded, "access", "/canvass-links", link)
    trial("/me/help", None, "Var med")


@pytest.mark.action(f"{ME}/introduction:renderEnding.finish:button")
def test_completed_introduction(trial, page, member):
    trial("/me/introduction", None, page.locator(".main-action button"))


@pytest.mark.action("shell/account:renderSignOutButton.onClick:button")
def test_signing_out(trial, member):
    trial("/me", None, "Logga ut")
