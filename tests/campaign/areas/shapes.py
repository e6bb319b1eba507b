"""Outlines of election districts, in the national grid's coordinates."""

EAST = 500_000
NORTH = 6_200_000
"""A point on the central meridian of SWEREF 99 TM, which is 15 degrees east."""


def square(east: float = EAST, north: float = NORTH, side: float = 1000) -> list[list[float]]:
    steps = ((0, 0), (1, 0), (1, 1), (0, 1), (0, 0))
    return [[east + x * side, north + y * side] for x, y in steps]
