"""Publishes and signs a petition."""

from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.support.secret_mail import signature_code_sent_to
from tests.web.menus import open_place, open_tab

DEMAND = "Behåll kvällsbussen till Åby"


def start_petition(page: Page, demand: str = DEMAND) -> str:
    """Publish a petition as the signed-in officer, and return the path of its public page."""
    open_place(page, "Kampanj")
    open_tab(page, "Upprop")
    page.get_by_role("button", name="Nytt upprop").click()
    page.get_by_label("Krav").fill(demand)
    page.get_by_label("Varför?").fill("Linje 113 ska sluta gå efter klockan 19.")
    page.get_by_label("Listan lämnas till").fill("regionen")
    page.get_by_role("button", name="Publicera").click()
    expect(page.locator("h1")).to_have_text(demand)
    return "/" + page.locator(".copy input").input_value().split("/", 3)[3]


def sign_petition(
    page: Page, system: System, name: str, email: str, *, may_contact: bool = False
) -> None:
    """Sign on the public page that is open."""
    page.get_by_label("Namn").fill(name)
    page.get_by_label("E-post").fill(email)
    expect(page.get_by_label("får kontakta mig")).not_to_be_checked()
    page.get_by_label("får kontakta mig").set_checked(may_contact)
    page.get_by_role("button", name="Skriv under").click()
    page.get_by_label("Kod med tolv siffror").fill(signature_code_sent_to(system, email))
    page.get_by_role("button", name="Bekräfta underskriften").click()
    expect(page.locator("h1")).to_have_text(f"Tack, {name.split(maxsplit=1)[0]}!")
