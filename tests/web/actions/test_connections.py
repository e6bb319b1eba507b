"""Other systems' connections and webhooks. A secret that the page shows must work."""

import pytest
from authlib.integrations.requests_client import OAuth2Session

from tests.access.client import ok
from tests.access.webhooks.sample_site import site
from tests.samtal.integrations.conversations import report
from tests.support.process import eventually
from tests.web.actions.harness.user import User
from tests.web.conftest import sign_in
from tests.web.controls import click, field

pytestmark = pytest.mark.extended

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

URL = "/settings?tab=connections"
WEBHOOK = "/connections/atlas/webhook"


@pytest.fixture(autouse=True)
def chair(page, embedded):
    chair = sign_in(page, embedded, unit="SE")
    body = {"name": "atlas", "unit": "SE", "scopes": ["membership:read"]}
    ok(chair.call("POST", "access", "/connections", body))
    return chair


@pytest.fixture
def webhook(chair, site):
    body = {"url": site.url, "events": ["training"]}
    site.secret = ok(chair.call("POST", "access", WEBHOOK, body))["secret"]


@pytest.fixture
def use_credentials(page):
    def get_token():
        labels = ("token URL", "client ID", "client secret")
        url, name, secret = (page.get_by_label(label).input_value() for label in labels)
        with OAuth2Session(name, secret, token_endpoint=url) as client:
            assert client.fetch_token()

    return get_token


@pytest.fixture
def use_signing_secret(page, embedded, site):
    def send_test_event():
        site.secret = field(page, "Signeringsnyckel").input_value()
        assert ok(embedded.call("POST", "access", f"{WEBHOOK}/test", {}))["status"] == 204

    return send_test_event


@pytest.mark.action("screens/settings/connection_forms:connect:save")
def test_new_connection(trial, page, use_credentials):
    def fill():
        click(page, "Anslut ett system")
        field(page, "Namn").fill("Avgifter")

    def again():
        click(page, "Anslut ett system")
        # Opening the form settles an unanswered attempt, whose secret is then shown.
        if len(User(page).rest().dialogs) > 1:
            click(page, "Jag har sparat dem")
        field(page, "Namn").fill("Webben")

    edit = page.get_by_label("Exportera nya medlemmar").uncheck
    trial(URL, fill, "Anslut", edit, again=again, check=use_credentials)


@pytest.mark.action("screens/settings/connection_forms:editConnection:change")
def test_changing_a_connection(trial, page):
    scopes = page.get_by_role("dialog").get_by_role("checkbox")

    def fill():
        click(page, "Ändra: atlas")
        scopes.nth(1).check()

    def edit():
        scopes.nth(1).uncheck()
        scopes.nth(2).check()

    trial(URL, fill, "Spara", edit)


@pytest.mark.action("screens/settings/connection_forms:replaceSecret:button")
def test_new_client_secret(trial, page, use_credentials):
    trial(URL, lambda: click(page, "Ny hemlighet"), "Ny hemlighet", check=use_credentials)


@pytest.mark.action("screens/settings/connection_forms:revoke:button")
def test_revoking_a_connection(trial, page):
    trial(URL, lambda: click(page, "Återkalla"), "Återkalla")


@pytest.mark.action("screens/settings/webhooks:addWebhook:save")
def test_new_webhook(trial, page, site, use_signing_secret):
    def fill():
        click(page, "Skicka händelser till systemet")
        field(page, "Skickas till").fill(site.url)
        field(page, "Utbildning").check()

    def edit():
        field(page, "Skickas till").fill(f"{site.url}&again")

    trial(URL, fill, "Spara", edit, no_again="A system has one webhook.", check=use_signing_secret)


@pytest.mark.action("screens/settings/webhooks:changeWebhook:change")
def test_changing_a_webhook(trial, page, site, webhook):
    def fill():
        click(page, "Ändra webhook")
        field(page, "Skickas till").fill(f"{site.url}&new")

    trial(URL, fill, "Spara", lambda: field(page, "Skickas till").fill(f"{site.url}&newer"))


@pytest.mark.action("screens/settings/webhooks:rotateSecret:button")
def test_new_signing_secret(trial, page, webhook, use_signing_secret):
    name = "Ny signeringsnyckel"
    trial(URL, lambda: click(page, name), name, check=use_signing_secret)


@pytest.mark.action("screens/settings/webhooks:removeWebhook:button")
def test_removing_a_webhook(trial, page, webhook):
    trial(URL, lambda: click(page, "Ta bort webhook"), "Ta bort webhook")


@pytest.mark.action("screens/settings/webhooks:retry:button")
def test_resuming_a_webhook(trial, embedded, chair, site):
    def feed():
        return ok(embedded.call("GET", "access", "/webhooks"))["items"][0]["feeds"][0]

    site.status = 410
    body = {"url": site.url, "events": ["campaign"]}
    site.secret = ok(chair.call("POST", "access", WEBHOOK, body))["secret"]
    report(embedded)
    eventually(lambda: feed()["is_stopped"], "the delivery stops")
    site.status = 204
    trial(URL, None, "Försök igen nu")
