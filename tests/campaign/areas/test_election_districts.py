"""Election districts are read whatever their projection, and get the results of their election."""

import math
from typing import Any

import pytest
from shapely import Polygon

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation import units
from services.campaign.areas import election_districts as districts
from services.campaign.areas.borders import DistrictGeometry, read_borders
from services.campaign.areas.polygons import read_polygon, square_metres
from tests.campaign.areas.shapes import EAST, NORTH, square
from tests.campaign.factories.areas import MINUTE, NOW, freeze_clock, hand_out, submit_area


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


@pytest.mark.slow
@pytest.mark.parametrize(
    ("coordinates", "message"),
    [
        ([square(1_450_000, 6_200_000)], "EPSG:3006"),
        ([square(150_000, 6_580_000)], "EPSG:3006"),
        ([square(NORTH, EAST)], "EPSG:3006"),
        ([square(2, 48, 0.1)], "outside the country"),
        ([square(side=5)], "no part"),
        ([[[EAST, NORTH]] * 600], "no part"),
        ([circle(401, step=200)], "crosses itself"),
        ([[[EAST, NORTH], [EAST + 1000, NORTH]] * 100], "crosses itself"),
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
    assert message in refused.value.errors["districts"][0]


def test_parts_are_kept_largest_first_without_slivers() -> None:
    parts = [[square(side=500)], [square(EAST + 2000)], [square(EAST - 2000, side=1)]]
    sizes = [square_metres(shape) for shape in shapes(parts, "MultiPolygon")]
    assert sizes == pytest.approx([1e6, 250_000], rel=0.01)


NAMES = {"01": "Hamnen", "02": "Kyrkbyn med omnejd"}


def put_borders(database: Database, names: dict[str, str], easts: tuple[int, ...] = ()) -> None:
    features = [
        districts.DistrictFeature(
            code=code,
            name=name,
            geometry=DistrictGeometry(type="Polygon", coordinates=[square(east)]),
        )
        for (code, name), east in zip(names.items(), easts or [EAST] * len(names), strict=True)
    ]
    rows = districts.read_districts(districts.DistrictsRequest(unit="1280", districts=features))
    with database.transaction() as session:
        districts.replace_districts(session, units.load_tree(session), "1280", rows)


def put_results(database: Database, *names: tuple[str, str]) -> None:
    """Each district has a lower turnout than the one before it."""
    results = [
        districts.DistrictResult(
            code=code,
            name=name,
            votes=districts.Votes(eligible=1000 + 600 * index, voted=800, valid=750, party=300),
        )
        for index, (code, name) in enumerate(names)
    ]
    request = districts.ElectionResultsRequest(unit="1280", election="Valet", results=results)
    with database.transaction() as session:
        districts.replace_results(session, request)


def describe(database: Database) -> districts.DistrictsResponse:
    with database.read_only() as session:
        return districts.describe_districts(session, "1280")


def test_districts_are_ranked_by_non_voters_times_share(database: Database) -> None:
    put_borders(database, NAMES)
    put_results(database, ("01", "Hamnen"), ("02", "Kyrkbyn med om"))
    submit_area(database, district="01")

    rows = describe(database).districts
    assert [(row.code, row.turnout, row.share, row.potential, row.areas) for row in rows] == [
        ("02", 0.5, 0.4, 320, 0),
        ("01", 0.8, 0.4, 80, 1),
    ]


@pytest.mark.parametrize(
    ("names", "differing"),
    [
        ([("01", "Hamnen")], "Kyrkbyn med omnejd"),
        ([*NAMES.items(), ("03", "Nybygget")], "Nybygget"),
        ([*NAMES.items(), ("01", "Hamnen")], "Hamnen"),
        ([("01", "Hamnen"), ("02", "Torget")], "Kyrkbyn med omnejd"),
    ],
)
def test_results_of_another_election_are_refused(
    database: Database, names: list[tuple[str, str]], differing: str
) -> None:
    put_borders(database, NAMES)
    with pytest.raises(Invalid) as refused:
        put_results(database, *names)
    assert refused.value.more["districts"] == [differing]
    assert describe(database).election is None


def test_borders_of_another_election_remove_the_results(database: Database) -> None:
    put_borders(database, NAMES)
    put_results(database, *NAMES.items())
    put_borders(database, NAMES)
    assert describe(database).election == "Valet"

    put_borders(database, {"01": "Hamnen"})
    assert [(row.code, row.turnout) for row in describe(database).districts] == [("01", None)]


def test_unusable_borders_are_refused_only_if_all_are(database: Database) -> None:
    put_borders(database, NAMES, (EAST, 1_450_000))
    with pytest.raises(Invalid):
        put_borders(database, NAMES, (1_450_000, 1_450_000))
    assert [len(row.borders) for row in describe(database).districts] == [1, 0]


def test_whole_district_is_handed_out_after_other_areas(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW - MINUTE)
    district = submit_area(database, exclusive=False).value
    freeze_clock(monkeypatch, NOW)
    drawn = submit_area(database).value

    assert [hand_out(database).value.area_id for _ in range(2)] == [drawn.id, district.id]
