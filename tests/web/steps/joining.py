"""Invites people, and fills in the public forms for meeting and joining the party."""

from typing import Any

from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.conftest import check_accessibility
from tests.web.controls import press, save


def send_details(page: Page, name: str, address: str) -> None:
    # If the script prefilled a field in the middle of `fill`, the text would be doubled.
    page.locator("[data-started]").get_by_label("För- och efternamn").fill(name)
    page.get_by_role("textbox", name="E-post").fill(address)
    page.get_by_label("Födelsedatum").fill("2004-03-17")
    page.get_by_label("Jag vill bli medlem").check()
    page.get_by_role("button", name="Bli medlem").click()
    expect(page.locator("h1")).to_have_text("Titta i din e-post")


def enter_code(page: Page, code: str) -> None:
    page.get_by_label("Kod med tolv siffror").fill(code)
    page.get_by_role("button", name="Bli medlem").click()


def share(page: Page, button: str) -> str:
    """Tap a button for sharing, and return the link that the phone's share sheet gets."""
    page.evaluate("() => { navigator.share = async ({ url }) => { window.shared = url; }; }")
    page.get_by_role("button", name=button).click()
    return str(page.evaluate("window.shared"))


def invite_prospects(officer: Page, activity_id: str, count: str) -> None:
    officer.goto(f"/activities/{activity_id}")
    press(officer, "Bjud in")
    dialog = officer.get_by_role("dialog")
    dialog.get_by_label("Mottagare i").select_option("prospects")
    expect(dialog).to_contain_text(count)
    check_accessibility(officer)
    save(officer, "på väg", "Skicka inbjudan")


def send(page: Page, button: str = "Jag kommer", phone: str = "070-174 06 13") -> None:
    """Fill in the form for an activity or a call, and send it."""
    page.get_by_label("Namn").fill("Bo Ström")
    page.get_by_label("Telefon").fill(phone)
    page.get_by_label("får spara mina uppgifter").check()
    page.get_by_role("button", name=button, exact=True).click()


def prospects(system: System, unit: str) -> list[dict[str, Any]]:
    return list(system.call("GET", "membership", f"/prospects?unit={unit}").json()["items"])
