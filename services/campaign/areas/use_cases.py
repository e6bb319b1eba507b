"""Creates, changes and deletes door-knocking areas, and begins their rounds.

An area needs at least one of three descriptions: a list of `entrances`, a total `door_count`, or a
`polygon` on the map. Two areas of a unit must not overlap on the map if both are `exclusive`.
"""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any
from uuid import UUID

from shapely import Polygon, prepare
from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import provided_fields
from services.campaign.areas.entrances import (
    add_doors,
    change_entrances,
    door_count_of_entrances,
    entrances_as_json,
    entrances_of,
    has_counted_doors,
)
from services.campaign.areas.models import Area, AreaAssignment, Door
from services.campaign.areas.polygons import find_overlap, read_polygon
from services.campaign.areas.progress import advance_round
from services.campaign.areas.queries import assigned_conflict, current_assignment
from services.campaign.areas.schemas import (
    NOTHING_TO_KNOCK,
    AreaChange,
    AreaRequest,
    Entrance,
    GeoPolygon,
)
from services.campaign.campaigns.campaigns import check_campaign


def create_area(session: Session, tree: Tree, request: AreaRequest) -> Created[Area]:
    door_count = door_count_of_entrances(request.entrances, request.door_count)
    _check_mode(request.mode, request.entrances)
    polygon = read_polygon(request.polygon.coordinates) if request.polygon else None
    area = Area(
        id=request.id,
        unit=request.unit,
        name=request.name,
        **_map_columns(request.polygon, polygon),
        door_count=door_count,
        entrances=entrances_as_json(request.entrances),
        exclusive=request.exclusive,
        campaign_id=request.campaign_id,
        mode=request.mode,
        district=request.district,
        round=1,
        created_at=clock.now(),
        # A retry is recognised by this hash, even if the area has been changed in between.
        digest=digest(request),
    )

    def check() -> None:
        tree.check_active_on(area.unit, clock.today())
        if area.campaign_id is not None:
            check_campaign(session, tree, area.campaign_id, area.unit)
        if polygon is not None:
            lock_unit(session, area.unit)
            _check_overlap(session, area, polygon)

    created = create_one(
        session, area, check=check, is_replay=lambda stored: stored.digest == area.digest
    )
    if created.is_new and request.entrances:
        add_doors(session, area, request.entrances)
    return created


def _check_mode(mode: str, entrances: Sequence[Entrance]) -> None:
    """Raise Invalid if an area is to be reported door by door, but has no list of its doors."""
    if mode == "visits" and not has_counted_doors(entrances):
        raise invalid("mode", "Needs entrances with their doors. Send them, or use `tally`.")


def _map_columns(geojson: GeoPolygon | None, polygon: Polygon | None) -> dict[str, Any]:
    """The columns that store an area's polygon: the GeoJSON and the bounding box."""
    if geojson is None or polygon is None:
        # The box is a point at (0, 0), so `_check_overlap` never finds the area nearby.
        return {"polygon": {}, "west": 0.0, "south": 0.0, "east": 0.0, "north": 0.0}
    box = dict(zip(("west", "south", "east", "north"), polygon.bounds, strict=True))
    return {"polygon": asdict(geojson), **box}


def _check_overlap(session: Session, area: Area, polygon: Polygon) -> None:
    """Raise Invalid if the area overlaps another area of its unit, and both forbid overlaps.

    The error includes the other area's `area_id`.
    """
    if not area.exclusive:
        return
    west, south, east, north = polygon.bounds
    nearby_areas = select(Area.id, Area.polygon).where(
        Area.unit == area.unit,
        Area.exclusive,
        Area.id != area.id,
        Area.west < east,
        Area.east > west,
        Area.south < north,
        Area.north > south,
    )
    prepare(polygon)  # Shapely indexes the polygon, which speeds up repeated comparisons.
    for area_id, geojson in session.execute(nearby_areas):
        outer_ring, *holes = geojson["coordinates"]
        point = find_overlap(polygon, Polygon(outer_ring, holes))
        if point is not None:
            overlap = invalid(
                "polygon",
                f"Overlaps the exclusive area {area_id} at {point}. Move the border there.",
            )
            overlap.more["area_id"] = area_id
            raise overlap


def lock_unit(session: Session, unit: str) -> None:
    """Lock the unit's row, so that its areas are created and handed out one at a time."""
    session.execute(select(Unit.code).where(Unit.code == unit).with_for_update())


def change_area(session: Session, tree: Tree, area: Area, request: AreaChange) -> None:
    """Update the fields that the request has. The caller must have locked the unit and the area."""
    sent = provided_fields(request)
    if "campaign_id" in sent:
        _check_new_campaign(session, tree, area, request.campaign_id)
    new_values = {name: sent[name] for name in ("name", "campaign_id", "mode") if name in sent}
    if "polygon" in sent:
        new_values |= _read_new_polygon(session, area, request.polygon)
    if "entrances" in sent:
        change_entrances(session, area, request.entrances, sent.get("door_count"))
    # The next two steps read the area's entrances, so they come after the change of entrances.
    if "mode" in sent or "entrances" in sent:
        _check_mode(sent.get("mode", area.mode), entrances_of(area))
    if "door_count" in sent:
        new_values["door_count"] = door_count_of_entrances(entrances_of(area), request.door_count)
    for name, value in new_values.items():
        setattr(area, name, value)
    if not (area.door_count or area.entrances or area.polygon):
        raise invalid("door_count", NOTHING_TO_KNOCK)


def _check_new_campaign(session: Session, tree: Tree, area: Area, campaign_id: UUID | None) -> None:
    if campaign_id is not None and campaign_id != area.campaign_id:
        check_campaign(session, tree, campaign_id, area.unit)


def _read_new_polygon(session: Session, area: Area, geojson: GeoPolygon | None) -> dict[str, Any]:
    """Validate a new polygon, and return its columns. None takes the area off the map."""
    polygon = read_polygon(geojson.coordinates) if geojson else None
    if polygon is not None:
        _check_overlap(session, area, polygon)
    return _map_columns(geojson, polygon)


def delete_area(session: Session, area: Area) -> None:
    """Delete an area with its doors. The caller must hold the area's row lock.

    Raises Conflict if the area was ever assigned, because reports refer to its assignments.
    """
    if session.scalar(select(exists().where(AreaAssignment.area_id == area.id))):
        raise Conflict(
            "area_in_use", "The area has been assigned, so it cannot be deleted. Change it instead."
        )
    session.execute(delete(Door).where(Door.area_id == area.id))
    session.delete(area)


def reopen_area(session: Session, area: Area) -> None:
    """Undo marking an area as done in its current round. The caller must have locked the area."""
    done = update(AreaAssignment).filter_by(
        area_id=area.id, round=area.round, release_reason="done"
    )
    session.execute(done.values(release_reason="unfinished"))


def begin_round(session: Session, area: Area, number: int) -> None:
    """Begin the area's next door-knocking round.

    Raises Conflict if the area is assigned. The caller must hold the area's row lock.
    """
    if area.round == number:
        # The request is a retry.
        return
    if area.round != number - 1:
        raise Conflict(
            "wrong_round", f"The area is in round {area.round}. The next round is {area.round + 1}."
        )
    assignment = current_assignment(session, area.id)
    if assignment is not None:
        raise assigned_conflict(assignment)
    advance_round(session, area)
