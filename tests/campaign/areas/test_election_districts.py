"""Election districts become areas, whatever their projection, size and parts."""

import math
from typing import Any
from uuid import uuid4

import pytest
from shapely import Polygon

from infra.database import Database
from infra.errors import Invalid
from infra.organisation import units
from services.campaign.areas.election_districts import (
    DistrictGeometry,
    DistrictRequest,
    import_district,
    read_borders,
)
from services.campaign.areas.polygons import read_polygon, square_metres
from tests.campaign.factories.areas import MINUTE, NOW, freeze_clock, hand_out, submit_area

EAST, NORTH = 500_000, 6_200_000
"""A point on the central meridian of SWEREF 99 TM, which is 15 degrees east."""


def square(east: float = EAST, north: float = NORTH, side: float = 1000) -> list[list[float]]:
    steps = ((0, 0), (1, 0), (1, 1), (0, 1), (0, 0))
    return [[east + x * side, north + y * side] for x, y in steps]


def circle(points: int, step: int = 1) -> list[list[float]]:
    """Return a wavy ring with a radius of 2 km. With a `step`, it is a star that crosses itself."""
    angles = [2 * math.pi * (number * step % points) / points for number in range(points + 1)]
    radii = [2000 + 10 * math.sin(300 * angle) for angle in angles]
    pairs = zip(radii, angles, strict=True)
    return [[EAST + r * math.cos(angle), NORTH + r * math.sin(angle)] for r, angle in pairs]


def shapes(coordinates: Any, kind: str = "Polygon") -> list[Polygon]:
    borders = read_borders(DistrictGeometry(type=kind, coordinates=coordinates))
    return [read_polygon(border.coordinates) for border in borders]


def test_sweref_is_converted_to_degrees() -> None:
    [shape] = shapes([[[*point, 12.5] for point in square()]])
    assert shape.bounds[:2] == pytest.approx((15, 55.9454), abs=0.0001)
    assert square_metres(shape) == pytest.approx(1e6, rel=0.01)


def test_degrees_are_kept() -> None:
    [shape] = shapes([square(13, 55.5, 0.25)])
    assert shape.bounds == (13, 55.5, 13.25, 55.75)


def test_detailed_border_is_simplified_and_keeps_its_hole() -> None:
    [shape] = shapes([circle(5000), square()])
    assert len(shape.interiors) == 1
    assert square_metres(shape) == pytest.approx(math.pi * 2000**2 - 1e6, rel=0.02)


def test_border_that_crosses_itself_once_is_repaired() -> None:
    a, b, c, d, _ = square()
    assert len(shapes([[a, c, b, d, a]])) == 2


@pytest.mark.parametrize(
    ("coordinates", "message"),
    [
        ([square(1_450_000, 6_200_000)], "EPSG:3006"),
        ([square(150_000, 6_580_000)], "EPSG:3006"),
        ([square(NORTH, EAST)], "EPSG:3006"),
        ([square(2, 48, 0.1)], "outside the country"),
        ([square(side=5)], "no part"),
        ([[[EAST, NORTH]] * 600], "no part"),
        ([circle(401, step=200)], "Crosses itself"),
        ([[[EAST, NORTH], [EAST + 1000, NORTH]] * 100], "Crosses itself"),
        ([[[11 + step / 10_000, 56 + step % 2] for step in range(49_000)]], "too many points"),
        ([[[EAST, NORTH]] * 50_001], "too many points"),
        ([square()[:3]], "GeoJSON"),
        ([[*square(), [math.nan, NORTH]]], "GeoJSON"),
        ([[*square(), ["1", NORTH]]], "GeoJSON"),
        ([[square()] * 4], "GeoJSON"),
        ([], "GeoJSON"),
        ("ring", "GeoJSON"),
    ],
)
def test_bad_geometry_is_refused_with_its_reason(coordinates: Any, message: str) -> None:
    with pytest.raises(Invalid) as refused:
        shapes(coordinates)
    assert message in refused.value.errors["geometry.coordinates"][0]


def test_each_part_becomes_an_area_once(database: Database) -> None:
    parts = [[square(side=500)], [square(EAST + 2000)], [square(EAST - 2000, side=1)]]
    geometry = DistrictGeometry(type="MultiPolygon", coordinates=parts)
    request = DistrictRequest(id=uuid4(), unit="1280", name="Ön", households=801, geometry=geometry)
    submit_area(database, polygon={"type": "Polygon", "coordinates": [square(14.9, 55.9, 0.2)]})

    for is_first in (True, False):
        with database.transaction() as session:
            tree = units.load_tree(session)
            areas, is_new = import_district(session, tree, request, read_borders(geometry))
            assert [(area.name, area.households) for area in areas] == [
                ("Ön", 401),
                ("Ön (2)", 400),
            ]
            assert (is_new, areas[0].id) == (is_first, request.id)
            assert areas[0].west > areas[1].east


def test_whole_district_is_handed_out_after_other_areas(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW - MINUTE)
    district, _ = submit_area(database, exclusive=False)
    freeze_clock(monkeypatch, NOW)
    drawn, _ = submit_area(database)

    assert [hand_out(database)[0].area_id for _ in range(2)] == [drawn.id, district.id]
