"""Converts an election district's official border to longitude and latitude, and simplifies it.

The result must be usable as an area's polygon, which is valid and has at most MAX_POINTS points.
An official border can have thousands of points, so `read_borders` takes four steps:

1. Read the *parts*, such as a mainland and an island. Each part is a list of *rings*, which are
   closed lines: first its outline, and then its holes.
2. Convert the points to degrees, if they are in the country's map projection.
3. Simplify each part, by dropping the points that matter least to its shape.
4. Repair each part, which may now cross itself. For example, a figure of eight becomes two parts.
"""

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
from services.campaign.areas.polygons import EAST, MAX_POINTS, NORTH, SOUTH, WEST, square_metres
from services.campaign.areas.schemas import GeoPolygon

NESTED_LISTS = {"type": "array", "items": {}}
"""How the API's documentation describes `coordinates`, whose depth depends on the `type`."""
MIN_RING_POINTS = 4
"""The smallest ring is a triangle whose first point is repeated at the end."""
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
    parts: list[Polygon] = []
    for source_part in shape.geoms:
        simplified = _simplify(source_part)
        parts += _repair(simplified)
    if not parts:
        raise invalid(
            FIELD, f"A border has no part of {MIN_SQUARE_METRES} square metres. Check it."
        )
    if len(parts) > MAX_PARTS or max(shapely.get_num_coordinates(parts)) > MAX_POINTS:
        raise invalid(FIELD, TOO_DETAILED)
    parts.sort(key=square_metres, reverse=True)
    return [GeoPolygon(type="Polygon", coordinates=_rings_of(part)) for part in parts]


def _read_parts(geometry: DistrictGeometry) -> list[Polygon]:
    raw_parts = [geometry.coordinates] if geometry.type == "Polygon" else geometry.coordinates
    parts = [_read_rings(part) for part in _list_of(raw_parts, min_length=1)]
    rings = [ring for part in parts for ring in part]
    point_count = sum(len(ring) for ring in rings)
    if len(rings) > MAX_RINGS or point_count > MAX_SOURCE_POINTS:
        raise invalid(FIELD, TOO_DETAILED)
    return [_build_polygon(part) for part in parts]


def _read_rings(part: Any) -> list[list[Any]]:
    return [_list_of(ring, min_length=MIN_RING_POINTS) for ring in _list_of(part, min_length=1)]


def _build_polygon(rings: list[list[Any]]) -> Polygon:
    outline, *holes = ([_read_point(point) for point in ring] for ring in rings)
    return Polygon(outline, holes)


def _list_of(value: Any, min_length: int) -> list[Any]:
    if not isinstance(value, list) or len(value) < min_length:
        raise invalid(FIELD, MALFORMED)
    return value


def _read_point(value: Any) -> list[float]:
    """Validate a point and return it without its altitude. The range check also rejects NaN."""
    cooperative_yield()  # Lets other requests run during this long calculation.
    point = _list_of(value, min_length=2)[:2]
    if not all(type(number) in (int, float) and abs(number) < 1e9 for number in point):
        raise invalid(FIELD, MALFORMED)
    return point


def _to_degrees(shape: Any) -> Any:
    # Coordinates outside the country's bounds in degrees are taken to be in its map projection.
    if TO_DEGREES and not _is_in_country(shape):
        shape = shapely.transform(shape, TO_DEGREES.transform, interleaved=False)
    if not _is_in_country(shape):
        error = invalid(FIELD, OTHER_PROJECTION)
        error.more["problem"] = "projection"
        raise error
    return shape


def _is_in_country(shape: Any) -> bool:
    """Return whether all points, read as degrees, lie within the country's bounding box."""
    points = shapely.get_coordinates(shape)
    west, south = points.min(axis=0)
    east, north = points.max(axis=0)
    return bool(WEST <= west <= east <= EAST and SOUTH <= south <= north <= NORTH)


def _simplify(part: Polygon) -> Any:
    """Simplify a polygon to fewer than MAX_POINTS points. The result may cross itself.

    The tolerance is how far the border may move. It starts at about a metre, and doubles until few
    enough points remain. A small ring can shrink to a line, and is then dropped.
    """
    rings = list(shapely.get_rings(part))
    tolerance = FIRST_TOLERANCE_DEGREES
    # Repairs can add points, so leave room for some.
    while sum(shapely.get_num_coordinates(rings)) > MAX_POINTS * 0.9:
        if tolerance > MAX_TOLERANCE_DEGREES:
            raise invalid(FIELD, TOO_DETAILED)
        outline, *holes = (_simplify_ring(ring, tolerance) for ring in rings)
        remaining_holes = [hole for hole in holes if len(hole.coords) >= MIN_RING_POINTS]
        rings = [outline, *remaining_holes]
        tolerance *= 2
    outline, *holes = rings
    if len(outline.coords) < MIN_RING_POINTS:
        return Polygon()  # `_repair` drops an empty polygon.
    return Polygon(outline.coords, [hole.coords for hole in holes])


def _simplify_ring(ring: Any, tolerance: float) -> shapely.LineString:
    """Simplify a ring in stretches that share their ends: points 0 to 200, 200 to 400, etc."""
    cooperative_yield()
    points = shapely.get_coordinates(ring)
    starts = range(0, len(points) - 1, STRETCH_POINTS)
    stretches = [shapely.LineString(points[start : start + STRETCH_POINTS + 1]) for start in starts]
    kept = []
    for stretch in shapely.simplify(stretches, tolerance, preserve_topology=False):
        # Leave out the last point, because the next stretch begins with it.
        kept += shapely.get_coordinates(stretch)[:-1].tolist()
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
    edges = []
    for ring in _rings_of(part):
        edges += [shapely.LineString([start, end]) for start, end in pairwise(ring) if start != end]
    if not edges:
        return 0
    # The query finds every pair of edges that meet. Even in a valid ring, each edge meets itself
    # and its two neighbours. A crossing adds two more pairs, one for each of its edges.
    meetings = len(shapely.STRtree(edges).query(edges, predicate="intersects")[0])
    return (meetings - 3 * len(edges)) // 2


def _rings_of(part: Polygon) -> list[list[Any]]:
    return [shapely.get_coordinates(ring).tolist() for ring in shapely.get_rings(part)]
