"""Reads and compares GeoJSON polygons: rings of [longitude, latitude] in degrees."""

import math
import re
from typing import Any

from shapely import Polygon
from shapely.affinity import scale
from shapely.validation import explain_validity

from infra.core.errors import invalid
from infra.programme.current import PROGRAMME

MAX_POINTS = 500
"""Maximum number of points in a polygon, across all its rings."""

WEST, SOUTH, EAST, NORTH = PROGRAMME.country.bounds or (-180, -90, 180, 90)
BOUNDS = {"longitude": (WEST, EAST), "latitude": (SOUTH, NORTH)}

MIN_SQUARE_METRES = 1.0

MAX_OVERLAP_METRES = 1.0
"""The width by which two areas may overlap without it counting as an overlap.

A corner drawn on a neighbouring area's border can be a few centimetres off, because map projections
bend long borders slightly.
"""

METRES_PER_DEGREE_OF_LATITUDE = 111_320.0

SHAPELY_REASON = re.compile(r"(?P<reason>[^\[]+)\[(?P<x>\S+) (?P<y>\S+)\]\Z")


def read_polygon(rings: list[list[Any]]) -> Polygon:
    """Build a polygon from an outer ring and its holes.

    Raises Invalid if the polygon is malformed or outside the country.
    """
    point_count = sum(map(len, rings))
    if not 0 < point_count <= MAX_POINTS:
        raise invalid("polygon", f"Has {point_count} points. Send 1 to {MAX_POINTS}.")
    for ring_number, ring in enumerate(rings):
        for number, point in enumerate(ring):
            _check_point(f"Point {number} of ring {ring_number}", point)
    for ring_number, ring in enumerate(rings):
        _check_ring(ring_number, ring)
    polygon = Polygon(rings[0], rings[1:])
    if not polygon.is_valid:
        raise invalid("polygon", _explain_validity(polygon))
    if square_metres(polygon) <= MIN_SQUARE_METRES:
        raise invalid("polygon", "Is smaller than a square metre.")
    return polygon


def _check_point(name: str, point: Any) -> None:
    if not isinstance(point, list) or len(point) != 2:
        raise invalid("polygon", f"{name} is not a pair of longitude and latitude.")
    if not all(type(degrees) in (int, float) for degrees in point):
        raise invalid("polygon", f"{name} is not a pair of numbers.")
    for degrees, (axis, (low, high)) in zip(point, BOUNDS.items(), strict=True):
        if not low <= degrees <= high:
            problem = f"{name} is outside the country: the {axis} is not {low:g} to {high:g}."
            raise invalid("polygon", f"{problem} Send degrees, with the longitude first.")


def _check_ring(number: int, ring: list[Any]) -> None:
    if len(ring) < 4:
        raise invalid("polygon", f"Ring {number} has {len(ring)} points. Send at least 4.")
    if ring[0] != ring[-1]:
        raise invalid("polygon", f"Ring {number} is not closed: end with its first point.")


def _explain_validity(polygon: Polygon) -> str:
    explanation = explain_validity(polygon)
    match = SHAPELY_REASON.match(explanation)
    if match is None:
        return f"{explanation}."
    return f"{match['reason']} at {_format_point(float(match['x']), float(match['y']))}."


def find_overlap(one: Polygon, other: Polygon) -> str | None:
    """Return a point where two polygons overlap, as the text "longitude, latitude".

    Returns None if the polygons do not overlap. Overlaps narrower than MAX_OVERLAP_METRES are
    ignored.
    """
    if not one.intersects(other):
        return None
    overlap = one.intersection(other)
    if _flat(overlap).buffer(-MAX_OVERLAP_METRES / 2).is_empty:
        return None
    point = overlap.representative_point()
    return _format_point(point.x, point.y)


def square_metres(shape: Any) -> float:
    return float(_flat(shape).area)


def _flat(shape: Any) -> Any:
    """Convert the shape from degrees to metres, using a local flat projection."""
    height = METRES_PER_DEGREE_OF_LATITUDE
    width = height * math.cos(math.radians(shape.centroid.y))
    return scale(shape, width, height, origin=(0, 0))


def _format_point(x: float, y: float) -> str:
    return f"{x:.5f}, {y:.5f}"
