"""An officer prepares areas, holds a canvass, and follows it up."""

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.conftest import System
from tests.support.door_reports import tallied_doors
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import click, row_of
from tests.web.menus import choose_list, choose_more
from tests.web.steps.doors import start_canvass, take_area

pytestmark = pytest.mark.extended


def test_area_is_created_changed_and_deleted_with_undo(page: Page, embedded: System) -> None:
    name = "<b>Norra</b> torget"
    dialog = page.get_by_role("dialog")
    sign_in(page, embedded, unit="0760")
    page.goto("/doors")
    expect(page.get_by_text("Här finns inga områden än")).to_be_visible()

    def fill(address: str) -> None:
        click(page, "Nytt område")
        for label, value in (
            ("Namn", name),
            ("Adress", address),
            ("Våningar", "3"),
            ("per vå", "4"),
        ):
            dialog.get_by_label(label).fill(value)
        click(dialog, "Spara området")

    fill("Ring 070-174 06 05")
    expect(dialog.get_by_label("Adress")).to_have_attribute("aria-invalid", "true")
    expect(dialog.get_by_role("button", name="Rita på karta")).to_have_count(0)
    check_accessibility(page)
    dialog.get_by_label("Adress").fill("Storgatan 1")
    click(dialog, "Spara området")
    expect(row_of(page, "Områden", name)).to_contain_text("12 av 12")
    click(page, "Ångra")
    expect(page.get_by_text("Här finns inga områden än")).to_be_visible()

    fill("Storgatan 1")
    page.get_by_role("link", name=name).click()
    click(page, "Ändra")
    dialog.get_by_label("Våningar").fill("2")
    dialog.get_by_label("per vå").fill("3, 5, 1")
    click(dialog, "Spara området")
    expect(dialog.get_by_label("per vå")).to_have_attribute("aria-invalid", "true")
    dialog.get_by_label("per vå").fill("3, 5")
    click(dialog, "Spara området")
    expect(page.get_by_text("8 av 8")).to_be_visible()
    click(page, "Ångra")
    expect(page.get_by_text("12 av 12")).to_be_visible()
    choose_more(page, "Ta bort")
    click(dialog, "Ta bort")
    expect(page.get_by_text("Här finns inga områden än")).to_be_visible()
    page.go_back()
    expect(page.locator("h1")).to_have_text("Området finns inte")


def test_canvass_hands_out_areas_that_the_officer_follows(
    browser: Browser, page: Page, embedded: System
) -> None:
    unit = "0761"
    dialog = page.get_by_role("dialog")
    area = {"unit": unit, "name": "Byn", "door_count": 40}
    area_id = embedded.call("POST", "campaign", "/areas", area).json()["id"]
    path = f"/areas/{area_id}"
    sign_in(page, embedded, unit=unit)
    page.goto("/doors")
    address = start_canvass(page)

    with new_page(browser, embedded) as phone:
        phone.goto(address)
        click(phone, "Börja")
        expect(phone.get_by_text("0 av 40 dörrar")).to_be_visible()
    page.reload()
    name = row_of(page, "Dörrknackningens telefoner", "Byn").get_by_role("rowheader").inner_text()
    page.goto("/doors/phones")
    expect(row_of(page, "Volontärernas telefoner", name)).to_contain_text("Byn")
    page.go_back()
    click(row_of(page, "Dörrknackningens telefoner", name), "Ta tillbaka området")
    click(dialog, "Ta tillbaka")
    expect(row_of(page, "Dörrknackningens telefoner", name)).to_contain_text("Har inget område")

    link_token = address.partition("#k=")[2]
    token = take_area(embedded, link_token)["token"]
    doors = tallied_doors(unit, area_id, no_answer=8)
    assert embedded.call("POST", "campaign", "/phone-reports", doors, token).json()["created"] == 8
    assert embedded.call("POST", "campaign", f"{path}/release", {"reason": "done"}, token).ok
    choose_list(page, "Klara")
    expect(page.get_by_text("Inget område är ledigt")).to_be_visible()
    expect(row_of(page, "Områden", "Klart")).to_contain_text("32 av 40")
    click(page, "Dela ut igen")
    click(dialog, "Dela ut igen")
    expect(page.get_by_text("Byn är ledigt.")).to_be_visible()
    take_area(embedded, link_token)

    click(page, "Avsluta dörrknackningen")
    click(dialog, "Avsluta dörrknackningen")
    expect(page.get_by_role("button", name="Starta dörrknackningen")).to_be_visible()
    page.goto(f"/doors{path}")
    expect(row_of(page, "Historik", name)).to_contain_text("Togs tillbaka")
    click(page, "Börja nästa omgång")
    click(dialog, "Börja nästa omgång")
    expect(page.get_by_text("40 av 40")).to_be_visible()


def test_district_reaches_all_areas_with_their_branches(page: Page, embedded: System) -> None:
    for number in range(3):
        area = {"unit": "2303", "name": f"Område {number}", "door_count": 10}
        assert embedded.call("POST", "campaign", "/areas", area).ok
    sign_in(page, embedded, unit="jamtland")
    page.route(
        "**/campaign/areas?*",
        lambda route: route.continue_(url=route.request.url.replace("limit=500", "") + "&limit=2"),
    )
    page.goto("/doors")

    expect(page.get_by_text("Visar 2 av 3")).to_be_visible()
    click(page, "Visa fler")
    expect(row_of(page, "Områden", "Ragunda")).to_have_count(3)


def test_old_form_shows_the_addresses_that_were_saved_since(page: Page, embedded: System) -> None:
    first, second = ({"label": f"Ågatan {number}", "floors": 2, "doors": 2} for number in (1, 2))
    area = {"unit": "0862", "name": "Byn", "entrances": [first]}
    path = f"/areas/{embedded.call('POST', 'campaign', '/areas', area).json()['id']}"
    sign_in(page, embedded, "programme_officer", "0862")
    page.goto(f"/doors{path}")
    dialog = page.get_by_role("dialog")
    click(page, "Ändra")
    dialog.get_by_label("Våningar").fill("3")
    assert embedded.call("PATCH", "campaign", path, {"entrances": [first, second]}).ok

    click(dialog, "Spara området")
    expect(dialog.get_by_role("alert")).to_contain_text("Ågatan 1; Ågatan 2")
    click(dialog, "Spara området")

    expect(dialog).to_have_count(0)
    stored = embedded.call("GET", "campaign", path).json()["entrances"]
    assert stored == [first | {"floors": 3}, second]
