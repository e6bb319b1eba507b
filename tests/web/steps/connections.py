"""Reads the credentials of a new connection."""

from authlib.integrations.requests_client import OAuth2Session
from playwright.sync_api import Page, expect

from tests.web.conftest import check_accessibility
from tests.web.controls import click


def read_credentials(page: Page) -> OAuth2Session:
    dialog = page.get_by_role("dialog", name="Inloggningsuppgifter")
    url, client_id, secret = (
        dialog.get_by_label(label).input_value() for label in ("token URL", "client ID", "secret")
    )
    check_accessibility(page)
    click(dialog, "Jag har sparat dem")
    expect(dialog).to_have_count(0)
    return OAuth2Session(client_id, secret, token_endpoint=url)
