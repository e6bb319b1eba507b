"""Outlines of election districts, in the national grid's coordinates."""

EAST = 500_000
"""The easting of the central meridian of SWEREF 99 TM, which is 15 degrees east."""
NORTH = 6_200_000
"""The northing of a point on that meridian."""


def square(east: float = EAST, north: float = NORTH, side: float = 1000) -> list[list[float]]:
    steps = ((0, 0), (1, 0), (1, 1), (0, 1), (0, 0))
    return [[east + x * side, north + y * side] for x, y in steps]
