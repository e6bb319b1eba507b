"""A chair checks addresses, appoints, invites again, and clears up after an officer."""

from datetime import timedelta

import requests
from playwright.sync_api import Locator, Page, expect

from infra.clock import now, rfc3339
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.secret_mail import invitation_sent_to
from tests.web.conftest import check, sign_in
from tests.web.test_doors import click, row_of

OWN, BELOW = "Ordförande och ansvariga", "Ordförande i enheterna under"


def choose_member(page: Page, name: str) -> Locator:
    dialog = page.get_by_role("dialog")
    dialog.get_by_role("searchbox").fill(name)
    click(dialog, name)
    expect(dialog.get_by_role("heading")).to_have_text(f"Utse {name}")
    return dialog


def change_address(chair: Member, member: Member, address: str) -> None:
    url = f"{chair.system.url('membership')}/members/{member.member_id}"
    headers = {"Authorization": f"Bearer {chair.session()['token']}", "X-Purpose": "Rättelse"}
    ok(requests.patch(url, json={"email": address}, headers=headers, timeout=90))


def test_chair_sees_changed_and_shared_addresses_before_appointing(
    page: Page, embedded: System
) -> None:
    unit, address = "0765", "paret@example.org"
    chair = sign_in(page, embedded, "chair", unit)
    member = Member(embedded, unit, name="Siv Parsson")
    partner = Member(embedded, unit, name="Ulf Parsson", email=address)
    change_address(chair, member, address)
    page.goto("/posts")
    click(page, "Utse någon")
    page.get_by_role("searchbox").fill("Ingen Alls")
    expect(page.get_by_text("Bara medlemmar i Älmhult kan ha ett uppdrag där")).to_be_visible()

    dialog = choose_member(page, member.name)
    dialog.get_by_label("Uppdrag").select_option("Registeransvarig")
    expect(dialog).to_contain_text("radera alla personuppgifter om medlemmarna i Älmhult")
    expect(dialog.locator(".ds-alert").first).to_contain_text(f"av {chair.name}. Fråga medlemmen")
    check(page)
    click(dialog, "Utse")
    expect(dialog.get_by_role("alert")).to_contain_text("Ett uppdrag kräver en egen adress")

    change_address(chair, partner, "ulf.parsson@example.org")
    click(dialog, "Utse")
    expect(row_of(page, OWN, member.name)).to_contain_text("Inbjuden")
    first = invitation_sent_to(embedded, address)
    click(page, f"Ny inbjudan: {member.name}")
    click(dialog, "Skicka ny inbjudan")
    assert invitation_sent_to(embedded, address) != first


def test_leftovers_of_former_officer_stay_until_ended(page: Page, embedded: System) -> None:
    unit, dialog = "0764", page.get_by_role("dialog")
    officer = signed_in(embedded, "programme_officer", unit, name="Bo Avgångsson")
    link = {"unit": unit, "until": rfc3339(now() + timedelta(hours=2))}
    ok(officer.call("POST", "access", "/links", link))
    ok(officer.call("POST", "campaign", f"/units/{unit}/calendar", {}))
    chair = sign_in(page, embedded, "chair", unit)
    ok(chair.call("POST", "campaign", f"/units/{unit}/calendar", {}))
    page.route("**/mail/**", lambda route: route.abort())
    page.goto("/posts")

    click(page, f"Avsluta: {officer.name}")
    expect(dialog).to_contain_text("Pågående utskick går inte att hämta")
    expect(dialog.get_by_role("checkbox")).to_have_count(2)
    dialog.get_by_label("Kvällens länk").check()
    click(dialog, "Avsluta uppdraget")
    left = page.get_by_role("listitem").filter(has_text=f"Efter {officer.name}")
    expect(left).to_contain_text("Kalenderadress för Alvesta")
    click(left, "Avsluta")
    click(dialog, "Avsluta")

    expect(left).to_have_count(0)
    assert ok(chair.call("GET", "access", f"/links?unit={unit}&open=true"))["items"] == []
    keys = ok(chair.call("GET", "campaign", f"/calendars?unit={unit}"))["items"]
    assert [key["creator"] for key in keys if not key["revoked_at"]] == [chair.member_id]
