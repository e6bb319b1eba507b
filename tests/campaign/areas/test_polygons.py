"""Tests for polygon validation and overlap detection."""

import math
from typing import Any

import pytest
from shapely import Polygon

from infra.core.errors import Invalid
from services.campaign.areas.polygons import find_overlap, read_polygon, square_metres
from tests.campaign.factories.areas import square

OUTER = [[13.0, 55.5], [13.1, 55.5], [13.1, 55.6], [13.0, 55.6], [13.0, 55.5]]
BOW = [[13.0, 55.5], [13.1, 55.6], [13.1, 55.5], [13.0, 55.6], [13.0, 55.5]]


def hole(west: float, south: float) -> list[list[float]]:
    """Return a small square ring with its south-west corner at the given point."""
    steps = ((0, 0), (0.01, 0), (0.01, 0.01), (0, 0.01), (0, 0))
    return [[west + x, south + y] for x, y in steps]


def circle(points: int) -> list[list[float]]:
    """Return a closed circular ring with the given number of points."""
    angles = [2 * math.pi * number / (points - 1) for number in range(points - 1)]
    ring = [[15 + 0.1 * math.cos(angle), 60 + 0.1 * math.sin(angle)] for angle in angles]
    return [*ring, ring[0]]


def ring_with_point(at: int, point: object) -> list[list[object]]:
    """Return the sample outer ring, with the point at the given index replaced."""
    return [[*OUTER[:at], point, *OUTER[at + 1 :]]]


def polygon_error(rings: list[list[object]]) -> str:
    """Expect `read_polygon` to reject the rings, and return the error message."""
    with pytest.raises(Invalid) as raised:
        read_polygon(rings)
    ((field, (message,)),) = raised.value.errors.items()
    assert field == "polygon"
    return message


@pytest.mark.parametrize(
    ("rings", "message"),
    [
        ([], "Has 0 points. Send 1 to 500."),
        ([[]], "Has 0 points. Send 1 to 500."),
        ([circle(501)], "Has 501 points. Send 1 to 500."),
        ([OUTER[:2]], "Ring 0 has 2 points. Send at least 4."),
        ([OUTER, []], "Ring 1 has 0 points. Send at least 4."),
        ([OUTER[:4]], "Ring 0 is not closed: end with its first point."),
        (
            [OUTER, hole(13.01, 55.51)[:4]],
            "Ring 1 is not closed: end with its first point.",
        ),
        ([BOW], "Self-intersection at 13.05000, 55.55000."),
        ([OUTER, hole(13.2, 55.5)], "Hole lies outside shell at 13.20000, 55.50000."),
        ([OUTER, hole(13.095, 55.51)], "Self-intersection at 13.10000, 55.52000."),
        ([hole(13.05, 55.55), OUTER], "Hole lies outside shell at"),
        ([[OUTER[0], OUTER[1], OUTER[1], OUTER[0]]], "Too few points in geometry component"),
        (
            ring_with_point(1, [200, 55.5]),
            "Point 1 of ring 0 is outside the country: the longitude is not",
        ),
        (
            ring_with_point(2, [55.6, 13.1]),
            "Point 2 of ring 0 is outside the country: the longitude is not",
        ),
        (
            ring_with_point(2, [13.1, 48.0]),
            "Point 2 of ring 0 is outside the country: the latitude is not",
        ),
        (
            ring_with_point(1, [math.inf, 55.5]),
            "Point 1 of ring 0 is outside the country: the longitude is not",
        ),
        (
            ring_with_point(1, [math.nan, 55.5]),
            "Point 1 of ring 0 is outside the country: the longitude is not",
        ),
        (
            ring_with_point(1, [10**30, 55.5]),
            "Point 1 of ring 0 is outside the country: the longitude is not",
        ),
        (ring_with_point(3, [13.0]), "Point 3 of ring 0 is not a pair of longitude and latitude."),
        (
            ring_with_point(3, [13.0, 55.6, 2.0]),
            "Point 3 of ring 0 is not a pair of longitude and latitude.",
        ),
        (
            ring_with_point(3, {"lon": 13.0}),
            "Point 3 of ring 0 is not a pair of longitude and latitude.",
        ),
        (ring_with_point(3, 13.0), "Point 3 of ring 0 is not a pair of longitude and latitude."),
        (ring_with_point(3, ["13.0", 55.6]), "Point 3 of ring 0 is not a pair of numbers."),
        (ring_with_point(3, [True, 55.6]), "Point 3 of ring 0 is not a pair of numbers."),
        (square(side=0.00001)["coordinates"], "Is smaller than a square metre."),
    ],
)
def test_invalid_polygon_is_refused_with_specific_message(rings: Any, message: str) -> None:
    assert message in polygon_error(rings)


def test_point_limit_is_checked_before_points_are_validated() -> None:
    assert polygon_error([["no point"] * 100_000]) == "Has 100000 points. Send 1 to 500."


@pytest.mark.parametrize(
    "rings",
    [
        [OUTER],
        [OUTER[::-1]],
        [OUTER, hole(13.02, 55.52), hole(13.05, 55.52)],
        [circle(500)],
        [[[13, 56], [14, 56], [14, 57], [13, 56]]],
        [[[20.2, 67.8], [20.3, 67.8], [20.3, 67.9], [20.2, 67.8]]],
    ],
)
def test_valid_polygon_in_sweden_is_accepted(rings: Any) -> None:
    assert read_polygon(rings).is_valid


def test_polygon_size_is_calculated_in_square_metres() -> None:
    # A hundredth of a degree at 55.5 degrees north is 1,113 m by 631 m.
    polygon = read_polygon(square()["coordinates"])
    assert square_metres(polygon) == pytest.approx(1113.2 * 630.4, rel=0.001)


def shape(column: float, row: float = 0.0) -> Polygon:
    """Return the square polygon at this grid position."""
    return read_polygon(square(column, row)["coordinates"])


@pytest.mark.parametrize(
    ("column", "row"),
    [(1, 0), (1, 1), (0, 1), (5, 5), (1 - 1e-7, 0), (1 - 1e-3, 0)],
)
def test_shared_borders_and_tiny_overlaps_are_ignored(column: float, row: float) -> None:
    assert find_overlap(shape(0), shape(column, row)) is None


def test_overlap_is_reported_as_a_point_within_both_polygons() -> None:
    assert find_overlap(shape(0), shape(0.5)) == "13.00750, 55.50500"
    assert find_overlap(shape(0), shape(0)) == "13.00500, 55.50500"
    assert find_overlap(shape(0), shape(1 - 2e-3)) is not None


def test_vertex_on_long_shared_border_does_not_cause_overlap() -> None:
    # At the midpoint of a 5 km border, a straight line on the map is 25 cm off the border.
    start = (13.0, 55.6)
    end = (13.05622, 55.63176)
    corner = (13.02811, 55.6158832)
    one = Polygon([start, end, (13.0, 55.65)])
    other = Polygon([start, corner, end, (13.05, 55.6)])
    assert square_metres(one.intersection(other)) > 100
    assert find_overlap(one, other) is None
