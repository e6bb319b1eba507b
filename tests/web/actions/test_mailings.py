"""Mailings and reminders, and the links in mail to people who have not signed in."""

from datetime import timedelta
from uuid import uuid4

import pytest
import requests

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import ok
from tests.support.secret_mail import (
    confirmation_token_sent_to,
    signature_code_sent_to,
    signature_link_sent_to,
    subscription_token_sent_to,
)
from tests.web.actions.harness.reloading import THANKS
from tests.web.conftest import sign_in
from tests.web.controls import click, press
from tests.web.menus import choose_more
from tests.web.steps.activities import plan_activity
from tests.web.steps.mailbox import mailed_path
from tests.web.steps.members import add_member, create

EMAIL = "kim@example.se"
LINKS = "screens/public/links"
UNSUBSCRIBE = "screens/public/unsubscribe/page"


def send_mailing(system, **details):
    body = {"unit": "1280", "subject": "Torgdag", "text": "Kom.", **details}
    return f"/mailings/{create(system, 'mail', '/mailings', body)}"


@pytest.fixture
def scheduled(page, embedded):
    sign_in(page, embedded)
    return send_mailing(embedded, send_at=rfc3339(now() + timedelta(days=2)))


@pytest.fixture
def unsubscribe_link(embedded):
    add_member(embedded, "1280", "Kim Öst", email=EMAIL)
    embedded.settle()
    send_mailing(embedded)
    embedded.settle()
    return mailed_path(embedded, EMAIL, "/avregistrera#k=")


def show_interest(system, **details):
    """Send a visitor's form, and return its token."""
    form = {"token": str(uuid4()), "unit": "1280", "wish": "know_more", "consent": True}
    create(system, "membership", "/interest", form | {"name": "Kim Öst", "email": EMAIL} | details)
    system.settle()
    return form["token"]


@pytest.mark.action("screens/mailings/compose:Composer:save")
def test_mailing(trial, page, embedded):
    sign_in(page, embedded)

    def fill():
        page.get_by_label("Ämne").fill("Torgdag")
        page.get_by_label("Text", exact=True).fill("Kom på lördag.")

    def send():
        is_repetition = page.locator(".ds-error-summary").is_visible()
        press(page, "Skicka …")
        if not is_repetition:
            press(page, "Skicka till 1")

    def edit():
        page.get_by_label("Text", exact=True).fill("Kom på söndag.")

    trial("/mailings/new", fill, send, edit)


@pytest.mark.extended
@pytest.mark.action("screens/mailings/mailing:cancelScheduled:button")
def test_cancelled_mailing(trial, page, scheduled):
    trial(scheduled, lambda: press(page, "Avbryt utskicket"), "Avbryt utskicket")


@pytest.mark.extended
@pytest.mark.action("screens/mailings/mailing:stopSending:button")
def test_stopped_mailing(trial, page, scheduled, request):
    # A mailing that had started would be finished before the page has loaded.
    def as_started(route):
        route.fulfill(json=route.fetch().json() | {"send_at": None})

    page.context.route(f"**/mail/messages/{scheduled.rpartition('/')[2]}", as_started)
    request.addfinalizer(page.context.unroute_all)
    trial(scheduled, lambda: press(page, "Stoppa utskicket"), "Stoppa utskicket")


@pytest.mark.extended
@pytest.mark.action("screens/mailings/mailing:renderTakedown:save")
def test_takedown(trial, page, scheduled):
    trial(scheduled, lambda: choose_more(page, "Ta ner"), "Ta ner", no_edit="It has no fields.")


@pytest.mark.extended
@pytest.mark.action("screens/mailings/missed:resend:button")
def test_resending(trial, page, embedded):
    chair = sign_in(page, embedded)
    member_id = add_member(embedded, "1280", "Kim Öst")
    url = send_mailing(embedded)
    embedded.settle()
    headers = {"Authorization": f"Bearer {chair.session()['token']}", "X-Purpose": "Rättelse"}
    member_url = f"{embedded.url('membership')}/members/{member_id}"
    ok(requests.patch(member_url, json={"email": EMAIL}, headers=headers, timeout=90))
    trial(url, lambda: press(page, "Skicka igen"), "Skicka igen", or_says="Ingen mer går att nå")


@pytest.mark.extended
@pytest.mark.action("features/mail/fee_reminder:openReminder:save")
def test_fee_reminder(trial, page, embedded):
    year = today().year
    sign_in(page, embedded, "treasurer", paid_until=f"{year + 1}-12-31")
    unpaid = {"joined_on": f"{year - 2}-01-01", "paid_until": str(today() - timedelta(days=90))}
    add_member(embedded, "1280", "Kim Öst", email=EMAIL, **unpaid)
    trial(
        "/fees",
        lambda: click(page, "Påminn om avgiften"),
        "Skicka påminnelsen",
        no_edit="It has no fields.",
        no_again="Everybody has been reminded.",
    )


@pytest.mark.extended
@pytest.mark.action(f"{UNSUBSCRIBE}:renderContent:button")
def test_unsubscribing(trial, unsubscribe_link):
    trial(unsubscribe_link, None, "Stäng av utskick")


@pytest.mark.extended
@pytest.mark.action(f"{UNSUBSCRIBE}:renderContent:button2")
def test_preference_by_link(trial, page, unsubscribe_link):
    trial(unsubscribe_link, None, page.get_by_label("Ring mig inte"))


@pytest.mark.extended
@pytest.mark.action(f"{LINKS}/subscription:createSubscriptionView.confirm:button")
def test_subscription(trial, embedded):
    show_interest(embedded, wants_mail=True)
    trial(
        f"/mot-oss/1280#m={subscription_token_sent_to(embedded, EMAIL)}",
        None,
        "Ja, mejla mig",
        until_reload=THANKS,
    )


@pytest.mark.extended
@pytest.mark.action(f"{LINKS}/confirmation:createConfirmationView.confirm:button")
def test_confirmed_signup(trial, embedded):
    show_interest(embedded, activity_id=plan_activity(embedded, "1280", "Quiz"))
    trial(f"/mot-oss/1280#g={confirmation_token_sent_to(embedded, EMAIL)}", None, "Ja, det var jag")


@pytest.mark.extended
@pytest.mark.action(f"{UNSUBSCRIBE}:renderWithdrawal.withdraw:button")
def test_withdrawn_consent(trial, embedded):
    show_interest(embedded, wants_mail=True)
    token = subscription_token_sent_to(embedded, EMAIL)
    create(embedded, "membership", "/interest/confirm", {"subscription_token": token})
    send_mailing(embedded, member_list="prospects")
    embedded.settle()
    trial(
        mailed_path(embedded, EMAIL, "/avregistrera#k="),
        None,
        "Radera mina uppgifter",
        until_reload=THANKS,
    )


@pytest.mark.extended
@pytest.mark.action(f"{LINKS}/removal:createRemovalView.remove:button")
def test_removed_interest(trial, embedded):
    trial(
        f"/mot-oss/1280#w={show_interest(embedded)}",
        None,
        "Ta bort mina uppgifter",
        until_reload=THANKS,
    )


@pytest.mark.extended
@pytest.mark.action(f"{LINKS}/withdrawal:createWithdrawalView.withdraw:button")
def test_withdrawn_guest(trial, embedded):
    activity_id = plan_activity(embedded, "1280", "Bussarna")
    embedded.settle()
    show_interest(embedded, wish="come", activity_id=activity_id)
    trial(mailed_path(embedded, EMAIL, "/mot-oss/1280#s="), None, "Avanmäl mig")


@pytest.mark.extended
@pytest.mark.action(f"{LINKS}/signature:ownSignature.withdraw:button")
def test_withdrawn_signature(trial, page, embedded):
    petition = {"unit": "1280", "title": "Bussen", "text": "Den behövs.", "recipient": "regionen"}
    petition["last_day"] = str(today() + timedelta(days=7))
    form = {"token": uuid4().hex, "name": "Kim Öst", "email": EMAIL, "may_contact": False}
    form |= {"petition_id": create(embedded, "membership", "/petitions", petition), "revision": 1}
    create(embedded, "membership", "/signatures", form)
    code = {"token": form["token"], "code": signature_code_sent_to(embedded, EMAIL)}
    create(embedded, "membership", "/signatures/confirm", code)
    embedded.settle()
    label = "Ta bort min underskrift"
    trial(signature_link_sent_to(embedded, EMAIL), lambda: press(page, label), label)
