"""Distances between municipalities, measured between their main towns."""

import csv
from functools import cache
from math import asin, cos, radians, sin, sqrt
from pathlib import Path

CENTRES = Path(__file__).parent / "data" / "centres.csv"
EARTH_RADIUS_KM = 6371.0

Point = tuple[float, float]
"""Latitude and longitude, in radians."""


def municipalities_within(code: str, max_km: float) -> list[tuple[int, str]]:
    """Return (km, code) for each municipality within `max_km`, nearest first.

    The list includes the given municipality, at 0 km. An unknown code returns `[(0, code)]`.
    """
    start = _centres().get(code)
    if start is None:
        return [(0, code)]
    distances = [(round(_distance_km(start, end)), other) for other, end in _centres().items()]
    return sorted((km, other) for km, other in distances if km <= max_km)


@cache
def _centres() -> dict[str, Point]:
    with CENTRES.open(encoding="utf-8", newline="") as file:
        return {
            row["municipality_code"]: (
                radians(float(row["latitude"])),
                radians(float(row["longitude"])),
            )
            for row in csv.DictReader(file)
        }


def _distance_km(start: Point, end: Point) -> float:
    """The great-circle distance, by the haversine formula."""
    (latitude, longitude), (end_latitude, end_longitude) = start, end
    haversine = sin((end_latitude - latitude) / 2) ** 2
    haversine += cos(latitude) * cos(end_latitude) * sin((end_longitude - longitude) / 2) ** 2
    return 2 * EARTH_RADIUS_KM * asin(sqrt(haversine))
