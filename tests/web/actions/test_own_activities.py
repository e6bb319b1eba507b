"""A member signs up for an activity, leads one or hosts one, and an officer answers the host."""

from datetime import timedelta

import pytest

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import ok
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press, press_action
from tests.web.menus import choose_more
from tests.web.steps.activities import call, just_ended, plan_activity

pytestmark = pytest.mark.extended

ME = "screens/me/"
LED = ME + "led_activity_page:"
BRANCH = "1280"
CALENDAR = "/me/calendar"
PUBLIC_NAME = "Visa mitt namn på den öppna sidan"


@pytest.fixture(autouse=True)
def member(page, embedded):
    member = sign_in(page, embedded, "member")
    embedded.settle()
    return member


@pytest.fixture
def activity_id(embedded):
    return plan_activity(embedded, BRANCH, "Skolkväll")


@pytest.fixture
def series_id(embedded):
    return plan_activity(embedded, BRANCH, "Skolkväll", every="week", count=2)


@pytest.fixture
def asked_url(embedded, member, activity_id):
    call(embedded, f"/activities/{activity_id}", {"leader_id": member.member_id}, "PATCH")
    return f"/me/activities/{activity_id}"


@pytest.fixture
def led_url(member, activity_id, asked_url):
    answer = f"/me/led-activities/{activity_id}/answer"
    ok(member.call("POST", "campaign", answer, {"accepts": True}))
    return asked_url


@pytest.fixture
def ended_url(embedded, activity_id, led_url):
    call(embedded, f"/activities/{activity_id}", just_ended(), "PATCH")
    return led_url


@pytest.fixture
def representative(embedded, member):
    office = {"role": "elected_office", "sphere": "public", "title": "Riksdagsledamot"}
    office |= {"member_id": member.member_id, "unit": BRANCH, "started_on": str(today())}
    ok(embedded.call("POST", "membership", "/roles", office))
    embedded.settle()
    return member


@pytest.fixture
def template_id(embedded):
    body = {"unit": "SE", "kind": "social", "title": "Fika", "material": "Ställ tre frågor."}
    return call(embedded, "/templates", {**body, "members_may_host": True})["id"]


@pytest.fixture
def host_offer(member, template_id):
    start = now() + timedelta(days=9)
    times = {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=1))}
    body = {"template_id": template_id, "link": "https://example.org/fika", **times}
    return ok(member.call("POST", "campaign", "/me/host-offers", body))


@pytest.fixture
def hosted_id(embedded, member, host_offer):
    call(embedded, f"/host-offers/{host_offer['id']}/answer", {"answer": "accepted"})
    return ok(member.call("GET", "campaign", "/me/led-activities"))["items"][0]["id"]


@pytest.mark.action(ME + "activity_signup:renderSignupButtons:button")
def test_signup(trial, activity_id):
    trial(CALENDAR, None, "Jag kommer")


@pytest.mark.action(ME + "activity_signup:renderSignupButtons:button2")
def test_signup_for_a_series(trial, series_id):
    trial(CALENDAR, None, "Alla 2 gånger")


@pytest.mark.action(ME + "activity_signup:cancelSignup:button")
def test_cancelled_signup(trial, page, member, activity_id):
    ok(member.call("POST", "campaign", "/me/signups", {"activity_id": activity_id}))
    trial(CALENDAR, lambda: press_action(page, "Avanmäl"), "Avanmäl")


@pytest.mark.action(ME + "activity_signup:cancelSignup:button2")
def test_cancelled_signup_for_a_series(trial, page, member, series_id):
    ok(member.call("POST", "campaign", "/me/signups", {"activity_id": series_id, "series": True}))
    first_date = page.get_by_role("button", name="Avanmäl").first
    trial(CALENDAR, first_date.click, "Det här och de följande")


@pytest.mark.action(ME + "leader_offer:changeOffer:change")
def test_offer_to_lead(trial, page, representative):
    def fill():
        press(page, "Erbjud dig att leda möten")
        field(page, "Skola").check()

    def edit():
        field(page, "Skola").uncheck()
        field(page, "Kollektivtrafik").check()

    trial("/me/help", fill, "Spara", edit)


@pytest.mark.action(ME + "leader_offer:createLeaderOfferView.withdraw:button")
def test_withdrawn_offer_to_lead(trial, representative):
    offer = {"is_offered": True, "topics": ["skola"]}
    ok(representative.call("PUT", "campaign", "/me/leader-offer", offer))
    trial("/me/help", None, "Ta tillbaka erbjudandet")


@pytest.mark.action(ME + "leading:openAnswerDialog:change")
def test_agreeing_to_lead(trial, page, asked_url):
    edit = page.get_by_role("dialog").get_by_label(PUBLIC_NAME).check
    trial(asked_url, lambda: press(page, "Svara"), "Ja, jag leder", edit)


@pytest.mark.action(ME + "leading:openAnswerDialog.decline:button")
def test_declining_to_lead(trial, page, asked_url):
    trial(asked_url, lambda: press(page, "Svara"), "Nej, jag kan inte")


@pytest.mark.action(LED + "renderPublicNameSwitch.onChange:button")
def test_public_name(trial, page, led_url):
    trial(led_url, None, page.get_by_label(PUBLIC_NAME))


@pytest.mark.action(LED + "stepDown:button")
def test_stepping_down(trial, page, led_url):
    trial(led_url, lambda: choose_more(page, "Lämna återbud"), "Nej, jag kan inte")


@pytest.mark.action(LED + "ledActivityPage:change")
def test_sheet(trial, page, ended_url):
    guests = page.get_by_label("Andra som kom")
    trial(ended_url, lambda: guests.fill("3"), "Spara närvaron", lambda: guests.fill("4"))


@pytest.mark.action(LED + "ledActivityPage.renderCards:save")
def test_proposal_from_a_led_meeting(trial, page, ended_url):
    def fill():
        press(page, "Lägg till ett förslag")
        field(page, "Förslag").fill("Fler lärare.")
        field(page, "Ämne").select_option("skola")

    trial(ended_url, fill, "Skicka förslaget", lambda: field(page, "Förslag").fill("Fler böcker."))


@pytest.mark.action(ME + "host_page:hostPage:save")
def test_offer_to_host(trial, page, template_id):
    place = page.get_by_label("Plats", exact=True)

    def fill():
        page.get_by_label("Dag", exact=True).fill(str(today() + timedelta(days=9)))
        place.fill("Biblioteket")

    send = page.get_by_role("button", name="Fråga")
    trial("/me/host", fill, send, lambda: place.fill("Torget"))


@pytest.mark.action(ME + "hosting:waitingRow:button")
def test_withdrawn_offer_to_host(trial, host_offer):
    trial("/me/help", None, "Ta tillbaka")


@pytest.mark.action("screens/calendar/hosting:sendAnswer:button")
def test_accepted_offer_to_host(trial, page, embedded, host_offer):
    page.context.clear_cookies()
    sign_in(page, embedded)
    trial("/activities", lambda: click(page, "Svara: Fika"), "Godkänn och publicera")


@pytest.mark.action(LED + "cancelAsHost:button")
def test_cancellation_by_the_host(trial, page, hosted_id):
    trial(f"/me/activities/{hosted_id}", lambda: press(page, "Ställ in mötet"), "Ställ in mötet")


@pytest.mark.action("screens/calendar/outcomes:restoreActivity:save")
def test_restoration_with_a_new_link(trial, page, embedded, hosted_id):
    call(embedded, f"/activities/{hosted_id}/cancel", {"reason": "weather"})
    page.context.clear_cookies()
    sign_in(page, embedded)
    link = field(page, "Länk till mötet")

    def fill():
        press(page, "Återställ mötet")
        link.fill("https://example.org/ny")

    def edit():
        link.fill("https://example.org/nyare")

    mails = ("mail.message", "mail.delivery", "mail.mailbox")
    history = dict.fromkeys(mails, "The first link has been mailed by the time of the edit.")
    trial(f"/activities/{hosted_id}", fill, "Återställ mötet", edit, history=history)
