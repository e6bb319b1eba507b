"""An officer's work with a petition."""

from base64 import b64encode
from datetime import timedelta
from io import BytesIO
from uuid import uuid4

import pytest
from PIL import Image

from infra.localisation.clock import today
from tests.access.client import ok
from tests.support.secret_mail import signature_code_sent_to
from tests.web.actions.harness.user import User
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press_action
from tests.web.menus import choose_more

pytestmark = pytest.mark.extended

SCREENS = "screens/campaign/petitions/"


@pytest.fixture(autouse=True)
def chair(page, embedded):
    sign_in(page, embedded)


@pytest.fixture
def url(embedded):
    """The path of a petition, which is the same in the API and on the page."""
    body = {
        "unit": "1280",
        "title": "Behåll bussen",
        "text": "Den behövs.",
        "recipient": "regionen",
    }
    body["last_day"] = str(today() + timedelta(days=30))
    return f"/petitions/{ok(embedded.call('POST', 'membership', '/petitions', body))['id']}"


def sign(system, url):
    form = {"token": uuid4().hex, "petition_id": url.split("/")[-1], "revision": 1}
    form |= {"name": "Siv Sköld", "email": "siv@example.se", "language": "sv", "may_contact": False}
    ok(system.call("POST", "membership", "/signatures", form))
    confirmation = {"token": form["token"], "code": signature_code_sent_to(system, form["email"])}
    ok(system.call("POST", "membership", "/signatures/confirm", confirmation))


def add_update(system, url):
    ok(system.call("POST", "membership", f"{url}/updates", {"text": "Regionen har svarat."}))


def png():
    file = BytesIO()
    Image.new("RGB", (800, 600), "red").save(file, "PNG")
    return file.getvalue()


@pytest.mark.action(SCREENS + "forms:openNewPetitionForm:save", undo=False)
def test_new_petition(trial, page):
    def fill():
        click(page, "Nytt upprop")
        field(page, "Krav").fill("Behåll bussen")
        field(page, "Varför?").fill("Den behövs.")
        field(page, "Listan lämnas till").fill("regionen")

    trial("/petitions", fill, "Publicera", lambda: field(page, "Krav").fill("Behåll tåget"))


@pytest.mark.action(SCREENS + "forms:openChangeForm:change")
def test_change_last_day(trial, page, url):
    def set_last_day(days):
        field(page, "Sista dag").fill(str(today() + timedelta(days=days)))

    def fill():
        choose_more(page, "Ändra uppropet")
        set_last_day(40)

    trial(url, fill, "Spara", lambda: set_last_day(50))


@pytest.mark.action(SCREENS + "forms:openChangeForm:change", undo=False)
def test_reword_petition(trial, page, url):
    def fill():
        choose_more(page, "Ändra uppropet")
        field(page, "Krav").fill("Behåll tåget")

    def save():
        click(page, "Spara")
        # A repetition of the same change is not asked about again.
        if len(User(page).rest().dialogs) > 1:
            click(page, "Ändra texten")

    trial(url, fill, save, no_edit="The case of the last day edits this form.")


@pytest.mark.action(SCREENS + "forms:openPaperCountForm:change")
def test_signatures_on_paper(trial, page, url):
    count = field(page, "Antal namn på papper, totalt")

    def fill():
        click(page, "Ange antal på papper")
        count.fill("40")

    trial(url, fill, "Spara", lambda: count.fill("45"))


@pytest.mark.action(SCREENS + "forms:closePetition:button")
def test_close_petition(trial, page, url):
    trial(url, lambda: choose_more(page, "Stäng uppropet"), "Stäng uppropet")


@pytest.mark.action(SCREENS + "forms:openOutcomeForm:save")
def test_outcome(trial, page, embedded, url):
    sign(embedded, url)
    ok(embedded.call("POST", "membership", f"{url}/close", {}))

    def fill():
        click(page, "Berätta hur det gick")
        field(page, "Så gick det").fill("Bussen blir kvar.")

    trial(url, fill, "Skicka", lambda: field(page, "Så gick det").fill("Bussen dras in."))


@pytest.mark.action(SCREENS + "list:listScreen.removeSignature:button")
def test_remove_signature(trial, page, embedded, url):
    sign(embedded, url)
    trial(f"{url}/list", lambda: press_action(page, "Ta bort"), "Ta bort")


@pytest.mark.action(SCREENS + "updates:writeUpdate:save")
def test_write_update(trial, page, url):
    def fill():
        click(page, "Skriv en uppdatering")
        field(page, "Vad har hänt?").fill("Regionen har svarat.")

    trial(url, fill, "Publicera", lambda: field(page, "Vad har hänt?").fill("Regionen tiger."))


@pytest.mark.action(SCREENS + "updates:removeUpdate:button")
def test_remove_update(trial, page, embedded, url):
    add_update(embedded, url)
    trial(url, lambda: press_action(page, "Ta bort"), "Ta bort")


@pytest.mark.action(SCREENS + "petition:renderPetitionPicture:change")
def test_upload_picture(trial, page, url):
    def fill():
        click(page, "Ladda upp en bild")
        file = {"name": "buss.png", "mimeType": "image/png", "buffer": png()}
        field(page, "Bildfil").set_input_files(file)
        field(page, "Beskriv bilden").fill("En buss")

    trial(url, fill, "Spara", lambda: field(page, "Beskriv bilden").fill("En röd buss"))


@pytest.mark.action(SCREENS + "petition:renderPetitionPicture:button")
def test_remove_picture(trial, page, embedded, url):
    picture = {"alt": "En buss", "image": b64encode(png()).decode()}
    ok(embedded.call("PUT", "membership", f"{url}/picture", picture))
    trial(url, lambda: click(page, "Ta bort bilden"), "Ta bort bilden")


@pytest.mark.action(SCREENS + "petition:renderPetitionTakedownButton:save")
def test_take_down(trial, page, embedded, url):
    add_update(embedded, url)

    def fill():
        choose_more(page, "Ta ner")
        page.get_by_role("dialog").get_by_label("Regionen har svarat").check()

    trial(url, fill, "Ta ner", lambda: field(page, "Allt").check())
