"""A chair checks addresses, appoints, invites again, and clears up after an officer."""

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.secret_mail import invitation_sent_to
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click, row_of
from tests.web.menus import choose_more
from tests.web.steps.members import choose_more_option
from tests.web.steps.roles import OWN, choose_member

pytestmark = pytest.mark.extended


def change_address(chair: Member, member: Member, address: str) -> None:
    url = f"{chair.system.url('membership')}/members/{member.member_id}"
    headers = {"Authorization": f"Bearer {chair.session()['token']}", "X-Purpose": "Rättelse"}
    ok(requests.patch(url, json={"email": address}, headers=headers, timeout=90))


def test_chair_sees_changed_and_shared_addresses_before_appointing(
    page: Page, embedded: System
) -> None:
    unit = "0765"
    address = "paret@example.org"
    chair = sign_in(page, embedded, "chair", unit)
    member = Member(embedded, unit, name="Siv Parsson")
    Member(embedded, unit, name="Ulf Parsson", email=address)
    change_address(chair, member, address)
    page.goto("/roles")
    click(page, "Utse någon")
    page.get_by_role("searchbox").fill("Ingen Alls")
    expect(page.get_by_text("Bara medlemmar i Älmhult kan ha ett uppdrag där")).to_be_visible()

    dialog = choose_member(page, member.name)
    dialog.get_by_label("Uppdrag").select_option("Registeransvarig")
    expect(dialog).to_contain_text("radera alla personuppgifter om medlemmarna i Älmhult")
    expect(dialog.locator(".ds-alert").first).to_contain_text(f"av {chair.name}. Fråga medlemmen")
    check_accessibility(page)
    click(dialog, "Utse")
    expect(row_of(page, OWN, member.name)).to_contain_text(
        "För att logga in behövs en egen e-postadress"
    )

    own = "siv.parsson@example.org"
    click(row_of(page, OWN, member.name), "Bjud in")
    dialog.get_by_label("Egen e-postadress").fill(address)
    click(dialog, "Skicka inbjudan")
    expect(page.locator(".toast")).to_contain_text("En annan medlem har den adressen")
    click(row_of(page, OWN, member.name), "Bjud in")
    dialog.get_by_label("Egen e-postadress").fill(own)
    click(dialog, "Skicka inbjudan")
    expect(row_of(page, OWN, member.name)).to_contain_text("Inbjuden")
    first = invitation_sent_to(embedded, own)
    choose_more(row_of(page, OWN, member.name), "Ny inbjudan")
    expect(dialog).to_contain_text(f"Inbjudan går till {own}")
    click(dialog, "Skicka inbjudan")
    assert invitation_sent_to(embedded, own) != first


def test_chair_chooses_between_replacing_and_adding_a_holder(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    first, second = (Member(embedded, unit, name=name) for name in ("Ada Först", "Bo Sedan"))
    for role in ("treasurer", "welcome_officer"):
        first.appoint(role, unit)
    sign_in(page, embedded, "chair", unit)
    page.goto("/roles")

    def appoint(title: str) -> None:
        click(page, "Utse någon")
        choose_member(page, second.name).get_by_label("Uppdrag", exact=True).select_option(title)
        expect(dialog).to_contain_text(f"Nuvarande {title.lower()}: {first.name}")

    appoint("Kassör")
    click(dialog, "Utse")
    expect(dialog.get_by_role("alert")).to_contain_text("Nuvarande kassör")
    dialog.get_by_label("Lägg till en till").check()
    click(dialog, "Utse")
    expect(row_of(page, OWN, "Kassör")).to_have_count(2)

    appoint("Medlemsansvarig")
    expect(dialog.get_by_role("radio")).to_have_count(1)
    dialog.get_by_label(f"Ersätt {first.name}").check()
    click(dialog, "Utse")
    expect(page.get_by_text(f"efter {first.name}")).to_be_visible()
    expect(row_of(page, OWN, "Medlemsansvarig")).to_contain_text(second.name)


def test_member_outside_the_chosen_unit_is_offered_their_own_units(
    page: Page, embedded: System
) -> None:
    member = Member(embedded, "1281")
    sign_in(page, embedded, "chair", "skane")
    page.goto(f"/members/{member.member_id}?unit=1280")
    click(page, "Utse")
    units = page.get_by_role("dialog").get_by_label("Enhet", exact=True).locator("option")
    expect(units).to_have_text(["Skåne", "Lund"])


def test_last_chair_is_warned_before_ending_her_role_or_membership(
    page: Page, embedded: System
) -> None:
    dialog = page.get_by_role("dialog")
    chair = sign_in(page, embedded, "chair", unused_branch(), name="Siv Sist")
    page.goto("/roles")
    choose_more(page.get_by_role("row").filter(has_text="Siv Sist"), "Avsluta")
    expect(dialog).to_contain_text("utan ordförande")

    page.goto(f"/members/{chair.member_id}")
    choose_more_option(page, "Avsluta medlemskapet")
    expect(dialog).to_contain_text("Enheten blir utan ordförande")
    expect(dialog).to_contain_text("din egen post")


def test_ending_a_role_warns_that_its_links_end(page: Page, embedded: System) -> None:
    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    officer = signed_in(embedded, "programme_officer", unit, name="Bo Avgångsson")
    sign_in(page, embedded, "chair", unit)
    page.goto("/roles")

    choose_more(page.get_by_role("row").filter(has_text=officer.name), "Avsluta")
    expect(dialog).to_contain_text("kalenderadresser som skapats i uppdraget slutar")
    click(dialog, "Avsluta uppdraget")
    expect(page.get_by_text(f"{officer.name} är inte längre")).to_be_visible()
