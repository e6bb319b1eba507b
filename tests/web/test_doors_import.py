"""Files of election districts and lists of addresses, also bad ones."""

import json
from typing import Any

from playwright.sync_api import Page, expect

from tests.campaign.areas.test_election_districts import square
from tests.conftest import System
from tests.web.conftest import check, sign_in
from tests.web.test_doors import click, row_of


def district(code: str | int, name: str, *parts: list[list[float]]) -> dict[str, Any]:
    """A feature as in Valmyndigheten's files of 2022."""
    geometry: dict[str, Any] = {"type": "Polygon", "coordinates": parts}
    if len(parts) > 1:
        geometry = {"type": "MultiPolygon", "coordinates": [[part] for part in parts]}
    return {"type": "Feature", "geometry": geometry, "properties": {"Lkfv": code, "Vdnamn": name}}


def choose_file(page: Page, label: str, content: bytes) -> None:
    page.get_by_label(label).set_input_files({"name": "fil", "mimeType": "", "buffer": content})


def show_districts(page: Page, *features: dict[str, Any]) -> None:
    content = json.dumps({"features": features, "type": "FeatureCollection"})
    choose_file(page, "Fil från Valmyndigheten", content.encode())
    click(page, "Visa distrikten")


def list_areas(system: System, unit: str) -> dict[str, Any]:
    areas = system.call("GET", "campaign", f"/areas?unit={unit}").json()["items"]
    return {area["name"]: area["entrances"] for area in areas}


def test_bad_districts_are_named_and_the_others_imported(page: Page, embedded: System) -> None:
    unit, problem = "0834", page.locator(".ds-error-summary")
    elsewhere = district("10820517", "Svängsta", square())
    sign_in(page, embedded, "programme_officer", unit)
    page.goto("/doors/import")
    choose_file(page, "Fil från Valmyndigheten", b"PK\x03\x04")
    click(page, "Visa distrikten")
    expect(problem).to_contain_text("Packa upp zip-filen")
    show_districts(page, elsewhere)
    expect(problem).to_contain_text("inga valdistrikt i Torsås")

    islands = district(8340101, "Öarna", square(), square(510_000))
    show_districts(page, elsewhere, islands, district("08340102", "RT 90", square(1_450_000)))
    expect(page.get_by_text("2 av filens 3")).to_be_visible()
    click(page, "Välj alla")
    click(page, "Gör områden av de valda")
    expect(page.get_by_text("2 områden är skapade. 1 distrikt gick inte")).to_be_visible()
    expect(row_of(page, "Valdistrikt", "RT 90")).to_contain_text("EPSG:3006")
    assert list_areas(embedded, unit) == {"Öarna": [], "Öarna (2)": []}
    check(page)
    page.get_by_label("Välj Öarna").check()
    click(page, "Gör områden av de valda")
    expect(problem).to_contain_text("inte redan är ett område")
    click(page, "Ångra")
    expect(page.get_by_role("link", name="Öarna")).to_have_count(0)
    assert list_areas(embedded, unit) == {}


def test_addresses_divide_an_area_wholly_or_not_at_all(page: Page, embedded: System) -> None:
    unit, dialog = "0821", page.get_by_role("dialog")
    area = {"unit": unit, "name": "Byn", "households": 800}
    area_id = embedded.call("POST", "campaign", "/areas", area).json()["id"]
    sign_in(page, embedded, "programme_officer", unit)
    page.goto(f"/doors/areas/{area_id}")
    click(page, "Läs in adresser")
    dialog.get_by_label("Högsta antal dörrar").fill("5")
    for text, problem in (
        ("Ågatan 1\nÅgatan 2; 3; 1 2", "Rad 2 går inte att läsa"),
        ("Ågatan 1\n\någatan 1", "rad 3 står redan"),
        ("Ring 070-174 06 05\nÅgatan 2; 3; 2", "Rad 1: Skriv det utan telefonnummer"),
    ):
        dialog.get_by_label("Adresser, en per rad").fill(text)
        click(dialog, "Skapa områden")
        expect(dialog.get_by_role("alert")).to_contain_text(problem)
    assert list_areas(embedded, unit) == {"Byn": []}
    check(page)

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
