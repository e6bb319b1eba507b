from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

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
from services.campaign.areas.doors import (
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
    prepare(polygon)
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
    """Update an area. The caller must have locked both the unit and the area."""
    changes = dict(provided_fields(request))
    campaign_id = changes.get("campaign_id")
    if campaign_id not in (None, area.campaign_id):
        check_campaign(session, tree, campaign_id, area.unit)
    if "polygon" in changes:
        polygon = read_polygon(request.polygon.coordinates) if request.polygon else None
        if polygon is not None:
            _check_overlap(session, area, polygon)
        changes |= _map_columns(request.polygon, polygon)
    if "entrances" in changes:
        change_entrances(session, area, changes.pop("entrances"), changes.get("door_count"))
    if {"mode", "entrances"} & provided_fields(request).keys():
        _check_mode(changes.get("mode", area.mode), entrances_of(area))
    if "door_count" in changes and request.door_count is None:
        changes["door_count"] = door_count_of_entrances(entrances_of(area), None)
    for name, value in changes.items():
        setattr(area, name, value)
    if not (area.door_count or area.entrances or area.polygon):
        raise invalid("door_count", NOTHING_TO_KNOCK)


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
        return
    if area.round != number - 1:
        raise Conflict(
            "wrong_round", f"The area is in round {area.round}. The next round is {area.round + 1}."
        )
    assignment = current_assignment(session, area.id)
    if assignment is not None:
        raise assigned_conflict(assignment)
    advance_round(session, area)
