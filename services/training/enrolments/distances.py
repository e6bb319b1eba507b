"""Measures the distances between branches, to find the course sessions near a member."""

from functools import cache
from math import asin, cos, radians, sin, sqrt

from infra.programme.current import PROGRAMME

NEARBY_KM = 50
EARTH_RADIUS_KM = 6371.0

Point = tuple[float, float]
"""Latitude and longitude, in radians."""


def municipalities_near(code: str) -> dict[str, int]:
    """Map each municipality within NEARBY_KM to its distance in kilometres.

    The municipality `code` itself is always included, at 0 km.
    """
    start = _centres().get(code)
    if start is None:
        return {code: 0}
    distances = {other: round(_distance_km(start, end)) for other, end in _centres().items()}
    return {other: km for other, km in distances.items() if km <= NEARBY_KM}


@cache
def _centres() -> dict[str, Point]:
    return {
        unit.code: (radians(unit.latitude), radians(unit.longitude))
        for unit in PROGRAMME.units
        if unit.kind == "branch" and unit.latitude is not None and unit.longitude is not None
    }


def _distance_km(start: Point, end: Point) -> float:
    """The great-circle distance, by the haversine formula."""
    (latitude, longitude) = start
    (end_latitude, end_longitude) = end
    haversine = sin((end_latitude - latitude) / 2) ** 2
    haversine += cos(latitude) * cos(end_latitude) * sin((end_longitude - longitude) / 2) ** 2
    return 2 * EARTH_RADIUS_KM * asin(sqrt(haversine))
