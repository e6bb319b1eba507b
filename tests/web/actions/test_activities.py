"""What an officer does with an activity, from planning it to evaluating it."""

from base64 import b64encode

import pytest
from PIL import Image

from tests.support.images import as_file
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press, press_action
from tests.web.menus import choose_more
from tests.web.steps.activities import call, just_ended, plan_activity
from tests.web.steps.members import add_member

FORM = "features/activities/activity_form:"
CALENDAR = "screens/calendar/"
BRANCH = "1280"
PICTURE = as_file(Image.new("RGB", (800, 600), "red"))


@pytest.fixture(autouse=True)
def chair(page, embedded):
    return sign_in(page, embedded)


@pytest.fixture
def member_id(embedded):
    member_id = add_member(embedded, BRANCH, "Li Sund", email="li@example.org")
    embedded.settle()
    return member_id


@pytest.fixture
def url(embedded):
    return f"/activities/{plan_activity(embedded, BRANCH, 'Skolkväll')}"


@pytest.fixture
def series_url(embedded):
    return f"/activities/{plan_activity(embedded, BRANCH, 'Skolkväll', every='week', count=3)}"


@pytest.fixture
def ended_url(embedded, url, member_id):
    call(embedded, f"{url}/signups", {"member_id": member_id})
    call(embedded, url, just_ended(), "PATCH")
    return url


@pytest.fixture
def held_url(embedded, ended_url, member_id):
    call(embedded, f"{ended_url}/attendance", {"member_ids": [member_id], "guests": 2})
    return ended_url


@pytest.mark.extended
@pytest.mark.action(FORM + "planActivity:save")
@pytest.mark.parametrize("every", ["", "week"], ids=["once", "series"])
def test_new_activity(trial, page, every):
    def fill():
        press(page, "Planera ett möte")
        field(page, "Vad händer?").fill("Torgmöte")
        field(page, "Plats").fill("Torget")
        page.get_by_label("Upprepa").select_option(every)
        if every:
            field(page, "Antal gånger").fill("2")

    trial(
        "/activities?list=upcoming",
        fill,
        "Spara",
        lambda: field(page, "Plats").fill("Hamnen"),
        history={"mail.message": "A move has a notice, for anybody who has signed up meanwhile."},
    )


@pytest.mark.extended
@pytest.mark.action(FORM + "changeActivity:change")
@pytest.mark.parametrize("dates", ["Bara det här", "Det här och de följande"], ids=["one", "later"])
def test_changed_activity(trial, page, series_url, dates):
    def fill():
        press(page, "Ändra")
        page.get_by_label(dates).check()
        field(page, "Vad händer?").fill("Vårdkväll")

    trial(series_url, fill, "Spara", lambda: field(page, "Plats").fill("Aulan"))


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "outcomes:cancelActivity:save")
@pytest.mark.parametrize("dates", ["Bara det här", "Det här och de följande"], ids=["one", "later"])
def test_cancellation(trial, page, embedded, series_url, member_id, dates):
    call(embedded, f"{series_url}/signups", {"member_id": member_id})

    def fill():
        choose_more(page, "Ställ in")
        page.get_by_label(dates).check()
        field(page, "Vädret").check()

    trial(
        series_url,
        fill,
        "Ställ in mötet",
        field(page, "Lokal saknas").check,
        no_again="A cancelled activity has no such form.",
    )


@pytest.mark.action(CALENDAR + "outcomes:restoreActivity:button")
def test_restoration(trial, embedded, url):
    call(embedded, f"{url}/cancel", {"reason": "weather"})
    trial(url, None, "Återställ mötet")


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "activity:renderHeadingButtons:save")
def test_takedown(trial, page, url):
    trial(url, lambda: choose_more(page, "Ta ner"), "Ta ner", no_edit="It has no fields.")


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "picture:showPicture:change")
def test_new_picture(trial, page, url):
    description = field(page, "Beskriv bilden")

    def fill():
        press(page, "Ladda upp en bild")
        file = {"name": "aula.png", "mimeType": "image/png", "buffer": PICTURE}
        page.get_by_label("Bildfil").set_input_files(file)
        description.fill("En aula")

    trial(url, fill, "Spara", lambda: description.fill("En full aula"))


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "picture:showPicture:button")
def test_removed_picture(trial, page, embedded, url):
    call(embedded, f"{url}/picture", {"alt": "Aulan", "image": b64encode(PICTURE).decode()}, "PUT")
    trial(url, lambda: press(page, "Ta bort bilden"), "Ta bort bilden")


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "invite:openInvitationForm:save")
def test_invitation(trial, page, url, member_id):
    def edit():
        page.get_by_role("dialog").locator("textarea").fill("Välkommen!")

    trial(url, lambda: press(page, "Bjud in"), "Skicka inbjudan", edit)


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "signups:add:button")
def test_signup(trial, page, url, member_id):
    def fill():
        press(page, "Anmäl en medlem")
        field(page, "Sök på namn").fill("Li Sund")

    trial(url, fill, page.get_by_role("dialog").get_by_role("button", name="Li Sund"))


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "signups:cancel:button")
def test_cancelled_signup(trial, page, embedded, url, member_id):
    call(embedded, f"{url}/signups", {"member_id": member_id})
    trial(url, lambda: press_action(page, "Avanmäl"), "Avanmäl")


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "attendance:reportAttendance:change")
def test_attendance(trial, page, ended_url):
    def edit():
        press(page, "En gäst till")

    trial(ended_url, lambda: press(page, "Vilka kom?"), "Spara", edit)


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "attendance:reportAttendance:change")
def test_corrected_attendance(trial, page, held_url):
    def fill():
        press(page, "Rätta närvaron")
        page.get_by_role("checkbox", name="Li Sund").uncheck()

    trial(held_url, fill, "Spara", lambda: field(page, "Gäster").fill("5"))


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "outcomes:removeReport:button")
def test_removed_report(trial, page, held_url):
    trial(held_url, lambda: choose_more(page, "Ta bort rapporten"), "Ta bort rapporten")


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "outcomes:evaluateActivity:change")
def test_evaluation(trial, page, held_url):
    def fill():
        press(page, "Utvärdera")
        field(page, "4 – Bra").check()

    trial(held_url, fill, "Spara", lambda: page.get_by_label("Det här fungerade").fill("Fikat."))


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "activity_cards:renderProposalsCard:save")
def test_proposal_from_a_meeting(trial, page, ended_url):
    def fill():
        press(page, "Lägg till ett förslag")
        field(page, "Förslag").fill("Fler lärare.")
        field(page, "Ämne").select_option("skola")

    trial(ended_url, fill, "Skicka förslaget", lambda: field(page, "Förslag").fill("Fler böcker."))


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "calendar:openSubscription:button")
def test_new_calendar_address(trial, page):
    trial(
        "/activities?list=upcoming",
        lambda: choose_more(page, "Visa i ditt kalenderprogram"),
        "Skapa en adress",
        or_says="den kan inte visas igen",
    )


@pytest.mark.extended
@pytest.mark.action(CALENDAR + "calendar:revoke:button")
def test_revoked_calendar_address(trial, page, embedded):
    call(embedded, f"/units/{BRANCH}/calendar", {})

    def fill():
        choose_more(page, "Visa i ditt kalenderprogram")
        click(page, "Stäng av adressen")

    trial("/activities?list=upcoming", fill, "Stäng av adressen")
