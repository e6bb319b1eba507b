"""Areas drawn on a map: the border snaps to the neighbours, and crosses none of them."""

from collections.abc import Iterator
from typing import Any
from uuid import uuid4

import pytest
import requests
from playwright.sync_api import Locator, Page, expect

from tests.campaign.factories.areas import square
from tests.conftest import System
from tests.support import fork_server
from tests.support.process import SHARED
from tests.web.campaign.tiles import tile_server
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import row_of

pytestmark = pytest.mark.extended

CORNERS = ".map .marker-icon:not(.marker-icon-middle, .cursor-marker)"
CROSSING = '.map path[stroke="#b3261e"]'


@pytest.fixture(scope="module")
def embedded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """Samtal with a map."""
    services = ("membership", "campaign", "access")
    with tile_server() as tiles:
        env = {"SAMTAL_MAP_TILES": tiles, "SAMTAL_MAP_ATTRIBUTION": "© Partiet"}
        running = fork_server.start(services, tmp_path_factory.mktemp("map"), env | SHARED)
        yield System(dict.fromkeys(services, running), "embedded")
        running.close()


def test_only_pages_with_the_map_may_load_tiles(embedded: System) -> None:
    def images(path: str) -> str:
        page = requests.get(embedded.url("access") + path, timeout=90)
        return next(
            rule
            for rule in page.headers["Content-Security-Policy"].split("; ")
            if rule.startswith("img-src")
        )

    tiles = embedded.running["access"].env["SAMTAL_MAP_TILES"].partition("/{z}")[0]
    for path in ("/doors", f"/doors/areas/{uuid4()}"):
        assert images(path) == f"img-src 'self' {tiles} data:"
    for path in ("/plan", "/ute", "/web/screens/campaign/page.js"):
        assert images(path) == "img-src 'self' data:"


def create_area(system: System, unit: str, **changes: Any) -> dict[str, Any]:
    body = {"id": str(uuid4()), "unit": unit, "name": "Möllevången 2", "door_count": 200}
    response = system.call("POST", "campaign", "/areas", {**body, **changes})
    assert response.status_code == 201, response.text
    area: dict[str, Any] = response.json()
    return area


def stored_areas(system: System, unit: str) -> dict[str, dict[str, Any]]:
    areas = system.call("GET", "campaign", f"/areas?unit={unit}").json()["items"]
    return {area["name"]: area for area in areas}


def open_map(page: Page, system: System, unit: str) -> None:
    sign_in(page, system, unit=unit)
    page.goto("/doors")
    page.get_by_role("button", name="Nytt område").click()
    draw = page.get_by_role("button", name="Rita på karta")
    expect(draw).to_be_visible()
    files = "performance.getEntriesByType('resource').map((file) => file.name).join()"
    assert "leaflet" not in page.evaluate(files)
    draw.click()
    expect(page.locator(".map .leaflet-tile-loaded").first).to_be_visible()


def expect_doors(page: Page, area: str, doors: str) -> None:
    expect(row_of(page, "Områden", area)).to_contain_text(doors)


def box_of(locator: Locator) -> tuple[float, float, float, float]:
    """West, north, east and south, in pixels of the screen."""
    scroll = "(map) => map.scrollIntoView({block: 'center'})"
    locator.page.locator(".map").evaluate(scroll)
    box = locator.bounding_box()
    assert box is not None
    return box["x"], box["y"], box["x"] + box["width"], box["y"] + box["height"]


def drag(page: Page, corner: int, x: float, y: float) -> None:
    west, north, east, south = box_of(page.locator(CORNERS).nth(corner))
    page.mouse.move((west + east) / 2, (north + south) / 2)
    page.mouse.down()
    page.mouse.move(x, y, steps=5)
    page.mouse.up()


def test_crossing_border_is_corrected_and_snaps_to_its_neighbour(
    page: Page, embedded: System
) -> None:
    unit = "1280"
    neighbour = create_area(embedded, unit, polygon=square())
    page.set_viewport_size({"width": 1000, "height": 900})
    open_map(page, embedded, unit)
    expect(page.locator(".map").get_by_text("Möllevången 2 (Ledigt)")).to_be_visible()
    page.get_by_label("Namn").fill("Möllevången 3")
    page.get_by_role("button", name="Skriv bara antalet dörrar").click()
    page.get_by_label("Antal dörrar").fill("40")
    west, north, east, south = box_of(page.locator(".map path").first)
    middle = (west + east) / 2
    far = east + 60
    for x, y in ((middle, north + 40), (far, north + 40), (far, south - 40), (middle, south - 40)):
        page.mouse.click(x, y)
    page.get_by_role("button", name="Klar med gränsen").click()
    page.get_by_role("button", name="Spara området").click()

    expect(page.get_by_role("alert")).to_contain_text("Området korsar Möllevången 2.")
    expect(page.locator(CROSSING)).to_have_count(2)
    check_accessibility(page)
    assert set(stored_areas(embedded, unit)) == {"Möllevången 2"}

    west, north, east, south = box_of(page.locator(CROSSING).last)
    drag(page, 0, east + 5, north + 5)
    drag(page, 3, east + 5, south - 5)
    page.get_by_role("button", name="Spara området").click()
    expect_doors(page, "Möllevången 3", "40 av 40")
    (ring,) = stored_areas(embedded, unit)["Möllevången 3"]["polygon"]["coordinates"]
    (ring_beside,) = neighbour["polygon"]["coordinates"]
    assert [point for point in ring_beside[1:3] if point in ring] == ring_beside[1:3]


def test_keyboard_draws_a_border_that_is_corrected_later(page: Page, embedded: System) -> None:
    unit = "1281"
    create_area(embedded, unit, polygon=square(5))
    open_map(page, embedded, unit)
    page.emulate_media(color_scheme="dark")
    check_accessibility(page)
    page.get_by_label("Namn").fill("Norra Fäladen")
    for label, value in (("Adress", "Storgatan 1"), ("Våningar", "3"), ("Dörrar per", "4")):
        page.get_by_label(label).fill(value)
    # The map begins above the neighbour, which is left first.
    for corner, keys in enumerate((["Down"] * 3, ["Down"], ["Right"], ["Up"])):
        for key in keys:
            page.locator(".map").press(f"Arrow{key}")
            expect(page.locator(".leaflet-pan-anim")).to_have_count(0)
        page.get_by_role("button", name="Sätt hörn i mitten").press("Enter")
        expect(page.locator(CORNERS)).to_have_count(corner + 1)
    page.get_by_role("button", name="Klar med gränsen").press("Enter")
    expect(page.get_by_text("Dra i hörnen")).to_be_visible()
    page.get_by_role("button", name="Spara området").press("Enter")
    expect_doors(page, "Norra Fäladen", "12 av 12")

    page.get_by_role("link", name="Norra Fäladen").click()
    page.get_by_role("button", name="Ändra").click()
    expect(page.get_by_label("Adress")).to_have_value("Storgatan 1")
    page.get_by_label("Våningar").fill("5")
    page.get_by_label("Rapportera dörr för dörr").check()
    page.get_by_role("button", name="Rita på karta").click()
    before = stored_areas(embedded, unit)["Norra Fäladen"]["polygon"]
    west, _, _, south = box_of(page.locator(CORNERS).first)
    drag(page, 0, west - 20, south)
    page.get_by_role("button", name="Spara området").click()
    expect(page.get_by_text("20 av 20")).to_be_visible()
    after = stored_areas(embedded, unit)["Norra Fäladen"]
    assert after["mode"] == "visits"
    assert after["polygon"]["coordinates"][0][1:-1] == before["coordinates"][0][1:-1]
    assert after["polygon"] != before
