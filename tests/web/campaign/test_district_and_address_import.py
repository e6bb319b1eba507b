"""Files of election districts and lists of addresses, also bad ones."""

import math
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.domain.file_parts import MAX_FILE_BYTES
from services.campaign.areas.election_districts import MAX_BORDER_VALUES
from tests.campaign.areas.shapes import EAST, NORTH, square
from tests.campaign.uploads.workbooks import workbook_with_old_list
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import click, row_of
from tests.web.menus import choose_more
from tests.web.phone import ALL_SENT
from tests.web.steps.doors import (
    COLUMNS,
    borders,
    choose_file,
    district,
    send_file,
    start_canvass,
    workbook,
)

pytestmark = pytest.mark.extended


def list_areas(system: System, unit: str) -> dict[str, Any]:
    areas = system.call("GET", "campaign", f"/areas?unit={unit}").json()["items"]
    return {area["name"]: area["entrances"] for area in areas}


def test_bad_files_of_borders_and_results_are_explained(page: Page, embedded: System) -> None:
    problem = page.locator(".ds-error-summary")
    elsewhere = district("10820517", "Svängsta", square())
    misplaced = district("08340102", "RT 90", square(1_450_000))
    sign_in(page, embedded, "programme_officer", "0834")
    page.goto("/doors/districts")
    click(page, "Läs in gränser")
    for content, reason in (
        (b"PK\x03\x04", "Packa upp zip-filen"),
        (borders(elsewhere), "inga valdistrikt i Torsås"),
        (borders(misplaced), "med gränser i EPSG:3006"),
        (borders(district("08340103", "Skäret", square(side=5))), "no part of 100 square metres"),
    ):
        send_file(page, content)
        expect(problem).to_contain_text(reason)
    send_file(page, borders(elsewhere, district(8340101, "Öarna", square()), misplaced))
    expect(page.get_by_text("2 valdistrikt är inlästa. För 1 av dem")).to_be_visible()
    expect(row_of(page, "Valdistrikt", "RT 90")).to_contain_text("Gräns saknas")

    click(page, "Läs in valresultat")
    page.get_by_label("Vilket val?").fill("Valet")
    islands = [8340101, "Öarna", 1000, 800, 750, 300]
    other = ["08340102", "RT 90", 9, 8, 7, 6]
    for content, reason in (
        (b"%PDF\0", "slutar på .xlsx"),
        (workbook(COLUMNS[:-1], islands), "väntade sig en kolumn för: Röster på S"),
        (workbook(COLUMNS, islands, [*other[:-1], "många"]), "hittade ”många”"),
        (workbook(COLUMNS, islands, [*other[:-1], 8]), "går inte ihop"),
        (workbook(COLUMNS, islands), "ett annat val än gränserna. 1 distrikt"),
    ):
        send_file(page, content)
        expect(problem).to_contain_text(reason)
    send_file(page, workbook(["Riksdagsvalet"], COLUMNS, islands, other))
    cells = row_of(page, "Valdistrikt", "Öarna").get_by_role("cell")
    expect(cells).to_contain_text(["80 %", "40 %", "80"])
    check_accessibility(page)


def circle(east: float, north: float, point_count: int) -> list[list[float]]:
    angles = [math.tau * step / point_count for step in range(point_count)]
    ring = [[east + 190 * math.cos(angle), north + 190 * math.sin(angle)] for angle in angles]
    return [*ring, ring[0]]


def test_city_with_more_points_than_a_request_holds_is_mapped(page: Page, embedded: System) -> None:
    unit = unused_branch()
    district_count = 60
    values_per_point = 3
    point_count = MAX_BORDER_VALUES // values_per_point // district_count + 1
    districts = []
    for number in range(district_count):
        row, column = divmod(number, 10)
        ring = circle(EAST + 400 * column, NORTH + 400 * row, point_count)
        districts.append(district(f"{unit}{101 + number:04}", f"Kvarter {number}", ring))
    sign_in(page, embedded, "programme_officer", unit)
    page.goto("/doors/districts")
    click(page, "Läs in gränser")

    send_file(page, borders(*districts))

    expect(
        page.get_by_text(f"{district_count} valdistrikt är inlästa.", exact=True)
    ).to_be_visible()
    page.goto("/doors")
    expect(page.locator("path[data-level]")).to_have_count(district_count)


def test_results_need_no_mapping_or_one_that_is_remembered(page: Page, embedded: System) -> None:
    files = Path(__file__).parents[1] / "real_districts"
    own = workbook([*COLUMNS[:-1], "Vi"], ["13150101", "Provby", 1000, 810, 800, 400])
    cells = row_of(page, "Valdistrikt", "Provby").get_by_role("cell")
    sign_in(page, embedded, "programme_officer", "1315")
    page.goto("/doors/districts")
    click(page, "Läs in gränser")
    send_file(page, (files / "borders-2026.geojson").read_bytes())
    for open_form, content, share, needs_mapping in (
        (click, (files / "results-2022.xlsx").read_bytes(), "38 %", False),
        (choose_more, own, "50 %", True),
        (choose_more, (files / "results-2026.xlsx").read_bytes(), "38 %", False),
        (choose_more, own, "50 %", False),
    ):
        expect(page.get_by_role("dialog")).to_have_count(0)
        open_form(page, "Läs in valresultat")
        page.get_by_label("Vilket val?").fill("Valet")
        choose_file(page, "Fil från Valmyndigheten", content)
        if needs_mapping:
            page.get_by_label("Vi", exact=True).select_option("party")
            check_accessibility(page)
        page.get_by_role("dialog").get_by_role("button", name="Läs in", exact=True).click()
        expect(cells).to_contain_text(["81 %", share])


def test_address_file_shows_its_words_and_what_is_left_out(page: Page, embedded: System) -> None:
    dialog = page.get_by_role("dialog")
    addresses = dialog.get_by_label("Adresser, en per rad")
    label = "Hämta listan från en fil"
    sign_in(page, embedded, "programme_officer", "0860")
    page.goto("/doors")
    choose_more(page, "Läs in adresser")
    choose_file(page, label, b"x" * (MAX_FILE_BYTES + 1))
    expect(dialog.get_by_text("gränsen är 30 MB").first).to_be_visible()

    content = "Namn;Adress;Antal lägenheter\rSiv Ek;Ängsvägen 2;12\rBo Ek;Kärrvägen 4;3\rSumma;;15"
    page.route("**/campaign/uploads", lambda route: route.abort(), times=1)
    choose_file(page, label, content.encode("mac_roman"))
    click(dialog, "Skicka filen igen")
    expect(dialog.get_by_role("radio", name="Windows")).to_be_visible()
    expect(dialog.locator("[name=encoding]:checked")).to_have_count(0)
    expect(addresses).to_have_value("")
    dialog.get_by_role("radio", name="Äldre Mac").click()
    expect(addresses).to_have_value("Ängsvägen 2; 1; 12\nKärrvägen 4; 1; 3")
    expect(dialog.get_by_text("rubriker läses inte in (rad 4)")).to_be_visible()
    check_accessibility(page)

    # The page sends the file again by itself once the service has deleted it.
    gone = {"type": "not_found", "status": 404}
    page.route("**/table", lambda route: route.fulfill(status=404, json=gone), times=1)
    dialog.get_by_role("radio", name="€ngsvŠgen").click()
    expect(addresses).to_have_value("€ngsvŠgen 2\nKŠrrvŠgen 4")

    choose_file(page, label, workbook_with_old_list())
    expect(addresses).to_have_value("Ängsvägen 4\nKärrvägen 6")
    expect(dialog.get_by_text("Bladet ”Gammal” läses inte in.")).to_be_visible()
    expect(dialog.get_by_text("bortfiltrerade rader läses inte in (rad 4)")).to_be_visible()
    dialog.get_by_label("Blad", exact=True).select_option("Gammal")
    expect(addresses).to_have_value("Gränden 1")


def test_district_without_addresses_shows_outline_and_no_total(
    browser: Browser, page: Page, embedded: System
) -> None:
    unit = "0840"
    sign_in(page, embedded, "programme_officer", unit)
    page.goto("/doors/districts")
    click(page, "Läs in gränser")
    islands = [district("08400101", "Öarna", part) for part in (square(), square(510_000))]
    send_file(page, borders(*islands))
    click(page, "Öppna: Öarna")
    click(page, "Gör ett område utan adresser")
    expect(page.get_by_text("Distriktet blev 2 områden")).to_be_visible()
    assert list_areas(embedded, unit) == {"Öarna": [], "Öarna (2)": []}
    page.goto("/doors")
    expect(row_of(page, "Områden", "Öarna (2)")).to_contain_text("Okänt")
    link = start_canvass(page)
    with new_page(browser, embedded) as phone:
        phone.goto(link)
        click(phone, "Börja")
        expect(phone.get_by_role("img", name="Områdets gräns")).to_be_visible()
        phone.get_by_role("button", name="Ingen öppnade").click()
        expect(phone.get_by_text("1 dörr knackad")).to_be_visible()
        expect(phone.get_by_text(ALL_SENT, exact=True)).to_be_visible()
        check_accessibility(phone)
    assert embedded.call("GET", "campaign", f"/areas/progress?unit={unit}").json()["rounds"] == [
        {"round": 1, "doors": 1, "reached": 0, "conversations": 0, "share": None}
    ]


def test_doors_open_on_map_of_districts_with_progress(page: Page, embedded: System) -> None:
    unit = "0881"
    sign_in(page, embedded, "programme_officer", unit)
    page.goto("/doors/districts")
    click(page, "Läs in gränser")
    byn = district("08810101", "Byn", square())
    skogen = district("08810102", "Skogen", square(501_000))
    send_file(page, borders(byn, skogen))
    expect(row_of(page, "Valdistrikt", "Skogen")).to_be_visible()
    area = {"unit": unit, "name": "Torget", "door_count": 40, "district": "08810101"}
    assert embedded.call("POST", "campaign", "/areas", area).ok

    page.goto("/doors")

    expect(page.locator(".levels li")).to_have_text(["Inte påbörjat", "Inga områden än"])
    expect(page.locator("path[data-level]")).to_have_count(2)
    check_accessibility(page)
    page.locator(".border-map [data-level=waiting]").click()
    expect(page.get_by_role("dialog").get_by_role("link", name="Torget")).to_be_visible()
    page.keyboard.press("Escape")
    click(page, "Tabell")
    expect(row_of(page, "Så långt har ni kommit", "Byn")).to_contain_text("Inte påbörjat")


def test_district_read_twice_gets_each_address_once(page: Page, embedded: System) -> None:
    unit = "0861"
    dialog = page.get_by_role("dialog")
    sign_in(page, embedded, "programme_officer", unit)
    page.goto("/doors/districts")
    click(page, "Läs in gränser")
    send_file(page, borders(district("08610101", "Byn", square())))
    for addresses, outcome in (
        ("Ågatan 1A", "Adresserna blev 1 område."),
        ("ågatan 1 A\nÅgatan 2", "1 adress fanns redan"),
        ("Ågatan 2", "Alla adresser finns redan"),
    ):
        click(page, "Öppna: Byn")
        click(page, "Läs in adresser")
        dialog.get_by_label("Adresser, en per rad").fill(addresses)
        click(dialog, "Skapa områden")
        expect(page.get_by_text(outcome).first).to_be_visible()
    labels = {
        name: [e["label"] for e in entrances]
        for name, entrances in list_areas(embedded, unit).items()
    }
    assert labels == {"Byn": ["Ågatan 1A"], "Byn 2": ["Ågatan 2"]}


def test_addresses_divide_an_area_wholly_or_not_at_all(page: Page, embedded: System) -> None:
    unit = "0821"
    dialog = page.get_by_role("dialog")
    area = {"unit": unit, "name": "Byn", "door_count": 800}
    area_id = embedded.call("POST", "campaign", "/areas", area).json()["id"]
    sign_in(page, embedded, "programme_officer", unit)
    page.goto(f"/doors/areas/{area_id}")
    click(page, "Läs in adresser")
    dialog.get_by_label("Högsta antal dörrar").fill("5")
    for text, problem in (
        ("Ågatan 1\nÅgatan 2; 3; 1 2", "Rad 2 går inte att läsa"),
        ("Ågatan 1\n\någatan 1", "rad 3 står redan"),
        ("Ring 070-174 06 05; 1; 1\nÅgatan 2; 3; 2", "Rad 1: ”070-174 06 05” ser ut som ett"),
        ("Storgatan 6-8\nVillavägen 4-10", "2 rader ser ut som flera dörrar"),
    ):
        dialog.get_by_label("Adresser, en per rad").fill(text)
        click(dialog, "Skapa områden")
        expect(dialog.get_by_role("alert")).to_contain_text(problem)
    assert list_areas(embedded, unit) == {"Byn": []}
    dialog.get_by_label("Jag vet inte").check()
    expect(dialog.get_by_text("Adresser: 2. Dörrar: okänt antal.")).to_be_visible()
    check_accessibility(page)

    lines = ["Adress;Våningar;Dörrar", "Ågatan 1;;", "Ågatan 2;2;1 3"]
    lines += [f"Ågatan 3 lgh {flat};;" for flat in (1101, 1102, 1201)]
    choose_file(page, "Hämta listan från en fil", "\r\n".join(lines).encode("cp1252"))
    expect(dialog.get_by_text("Portar: 3. Dörrar: 8. Områden: 2.")).to_be_visible()
    click(dialog, "Skapa områden")
    expect(page.get_by_text("2 våningar, 1 + 3 dörrar")).to_be_visible()
    assert list_areas(embedded, unit) == {
        "Byn 1": [
            {"label": "Ågatan 1", "floors": 1, "doors": 1},
            {"label": "Ågatan 2", "floors": 2, "doors_by_floor": [1, 3]},
        ],
        "Byn 2": [{"label": "Ågatan 3", "floors": 3, "doors_by_floor": [0, 2, 1]}],
    }
    click(page, "Ångra")
    expect(page.get_by_text("800 av 800")).to_be_visible()
    assert list_areas(embedded, unit) == {"Byn": []}
