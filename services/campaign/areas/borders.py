"""Converts an election district's official border to longitude and latitude, and simplifies it."""

from dataclasses import dataclass
from itertools import pairwise
from typing import Annotated, Any

import shapely
from marshmallow import ValidationError, fields
from pyproj import Transformer
from shapely import Polygon

from infra.core.errors import invalid
from infra.core.green_threads import cooperative_yield
from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField
from services.campaign.areas.polygons import BOUNDS, MAX_POINTS, square_metres
from services.campaign.areas.schemas import GeoPolygon

NESTED_LISTS = {"type": "array", "items": {}}
MAX_SOURCE_POINTS = 50_000
MAX_RINGS = 200
MAX_PARTS = 20
MAX_CROSSINGS = 50
"""The most self-intersections that a border may have. Repairing more would take too long."""
MIN_SQUARE_METRES = 100
"""The minimum size of a district's polygon. Smaller ones are slivers, and are left out."""
DECIMALS = 6
FIRST_TOLERANCE_DEGREES = 0.000_01
MAX_TOLERANCE_DEGREES = 0.01
STRETCH_POINTS = 200
"""How many points of a border are simplified at a time, since it can take quadratic time."""
PROJECTION = PROGRAMME.country.projection
# Created at import, because pyproj frees its context when the green thread that first used it
# exits.
TO_DEGREES = Transformer.from_crs(PROJECTION, "EPSG:4326", always_xy=True) if PROJECTION else None
FIELD = "districts"
MALFORMED = "A border is not a GeoJSON polygon. Send the feature's geometry as it is in the file."
OTHER_PROJECTION = (
    "A border is outside the country, or has another projection. "
    f"Use {f'{PROJECTION} or ' if PROJECTION else ''}degrees."
)
TOO_DETAILED = (
    "A border has too many points, parts or holes. Simplify it, or draw the area by hand."
)


def _check_list(coordinates: object) -> None:
    if not isinstance(coordinates, list):
        raise ValidationError(MALFORMED)


@dataclass(frozen=True, kw_only=True)
class DistrictGeometry:
    """A GeoJSON geometry. Points are (east, north), in degrees or the country's map projection."""

    type: Annotated[str, ChoiceField("Polygon", "MultiPolygon")]
    coordinates: Annotated[Any, fields.Raw(validate=_check_list, metadata=NESTED_LISTS)]


def read_borders(geometry: DistrictGeometry) -> list[GeoPolygon]:
    """Convert an election district's geometry to simplified polygons in degrees, largest first.

    Raises Invalid if the geometry is malformed, too detailed or in another projection.
    """
    shape = _to_degrees(shapely.MultiPolygon(_read_parts(geometry)))
    parts = [border for part in shape.geoms for border in _repair(_simplify(part))]
    if not parts:
        raise invalid(
            FIELD, f"A border has no part of {MIN_SQUARE_METRES} square metres. Check it."
        )
    if len(parts) > MAX_PARTS or max(shapely.get_num_coordinates(parts)) > MAX_POINTS:
        raise invalid(FIELD, TOO_DETAILED)
    parts.sort(key=square_metres, reverse=True)
    return [GeoPolygon(type="Polygon", coordinates=_rings_of(part)) for part in parts]


def _read_parts(geometry: DistrictGeometry) -> list[Polygon]:
    nested = [geometry.coordinates] if geometry.type == "Polygon" else geometry.coordinates
    parts = [_read_rings(part) for part in _list_of(nested, min_length=1)]
    rings = [ring for part in parts for ring in part]
    if len(rings) > MAX_RINGS or sum(map(len, rings)) > MAX_SOURCE_POINTS:
        raise invalid(FIELD, TOO_DETAILED)
    points = [[list(map(_read_point, ring)) for ring in part] for part in parts]
    return [Polygon(outer, holes) for outer, *holes in points]


def _read_rings(part: Any) -> list[list[Any]]:
    # The smallest ring is a triangle whose first point is repeated at the end.
    return [_list_of(ring, min_length=4) for ring in _list_of(part, min_length=1)]


def _list_of(value: Any, min_length: int) -> list[Any]:
    if not isinstance(value, list) or len(value) < min_length:
        raise invalid(FIELD, MALFORMED)
    return value


def _read_point(value: Any) -> list[float]:
    """Validate a point and return it without its altitude. The range check also rejects NaN."""
    cooperative_yield()
    point = _list_of(value, 2)[:2]
    if not all(type(number) in (int, float) and abs(number) < 1e9 for number in point):
        raise invalid(FIELD, MALFORMED)
    return point


def _to_degrees(shape: Any) -> Any:
    # Coordinates outside the country's bounds in degrees are taken to be in its map projection.
    if TO_DEGREES and not _is_within(shape, *BOUNDS.values()):
        shape = shapely.transform(shape, TO_DEGREES.transform, interleaved=False)
    if not _is_within(shape, *BOUNDS.values()):
        error = invalid(FIELD, OTHER_PROJECTION)
        error.more["problem"] = "projection"
        raise error
    return shape


def _is_within(shape: Any, across: tuple[float, float], up: tuple[float, float]) -> bool:
    points = shapely.get_coordinates(shape)
    (west, south) = points.min(axis=0)
    (east, north) = points.max(axis=0)
    return bool(across[0] <= west and east <= across[1] and up[0] <= south and north <= up[1])


def _simplify(part: Polygon) -> Any:
    """Simplify a polygon to fewer than MAX_POINTS points. The result may cross itself."""
    rings = list(shapely.get_rings(part))
    tolerance = FIRST_TOLERANCE_DEGREES
    # Repairs can add points, so leave room for some.
    while sum(shapely.get_num_coordinates(rings)) > MAX_POINTS * 0.9:
        if tolerance > MAX_TOLERANCE_DEGREES:
            raise invalid(FIELD, TOO_DETAILED)
        outer, *holes = (_simplify_ring(ring, tolerance) for ring in rings)
        rings = [outer, *(hole for hole in holes if len(hole.coords) >= 4)]
        tolerance *= 2
    if len(rings[0].coords) < 4:
        return Polygon()
    return Polygon(rings[0].coords, [hole.coords for hole in rings[1:]])


def _simplify_ring(ring: Any, tolerance: float) -> shapely.LineString:
    cooperative_yield()
    points = shapely.get_coordinates(ring)
    starts = range(0, len(points) - 1, STRETCH_POINTS)
    lines = [shapely.LineString(points[start : start + STRETCH_POINTS + 1]) for start in starts]
    stretches = shapely.simplify(lines, tolerance, preserve_topology=False)
    kept = [
        point for stretch in stretches for point in shapely.get_coordinates(stretch)[:-1].tolist()
    ]
    return shapely.LineString([*kept, kept[0]])


def _repair(part: Polygon) -> list[Polygon]:
    """Split a polygon into valid polygons with rounded coordinates, and drop the tiny ones."""
    cooperative_yield()
    if not part.is_valid and _count_crossings(part) > MAX_CROSSINGS:
        raise invalid(FIELD, "A border crosses itself many times. Draw the area by hand.")
    valid = shapely.make_valid(part, method="structure", keep_collapsed=False)
    pieces = shapely.get_parts(shapely.set_precision(valid, 10**-DECIMALS))
    return [piece for piece in pieces if piece.area and square_metres(piece) >= MIN_SQUARE_METRES]


def _count_crossings(part: Polygon) -> int:
    """Count how many times a polygon's border crosses or touches itself."""
    pairs = (ends for ring in _rings_of(part) for ends in pairwise(ring))
    edges = [shapely.LineString(ends) for ends in pairs if ends[0] != ends[1]]
    if not edges:
        return 0
    # Each edge meets itself and its two neighbours.
    meetings = len(shapely.STRtree(edges).query(edges, predicate="intersects")[0])
    return (meetings - 3 * len(edges)) // 2


def _rings_of(part: Polygon) -> list[list[Any]]:
    return [shapely.get_coordinates(ring).tolist() for ring in shapely.get_rings(part)]
