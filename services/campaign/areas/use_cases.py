"""Creates, changes and deletes door-knocking areas, and begins their rounds.

An area needs at least one of three descriptions: a list of `entrances`, a total `door_count`, or a
`polygon` on the map. Two areas of a unit must not overlap on the map if both are `exclusive`.
"""

from collections.abc import Collection, Sequence
from dataclasses import asdict
from typing import Any
from uuid import UUID

from shapely import Polygon, prepare
from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.database.change_log import record_each_change
from infra.database.idempotent_create import create_one, digest
from infra.domain.organisation.units import Unit
from infra.domain.stale_values import check_not_stale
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
    labels_and_doors,
)
from services.campaign.areas.models import Area, AreaAssignment, Door
from services.campaign.areas.names import AreaNames
from services.campaign.areas.polygons import find_overlap, read_polygon
from services.campaign.areas.progress import advance_round
from services.campaign.areas.queries import assigned_conflict, current_assignment
from services.campaign.areas.schemas import (
    NOTHING_TO_KNOCK,
    AreaChange,
    AreaRequest,
    CampaignAreasRequest,
    Entrance,
    GeoPolygon,
)
from services.campaign.campaigns.campaigns import check_campaign
from services.campaign.member_merges import lock_merges

NO_SUCH_AREA = "The unit has no such area. It may have been deleted."


def create_area(session: Session, tree: Tree, request: AreaRequest) -> Created[Area]:
    area = build_area(request)

    def check() -> None:
        lock_unit(session, area.unit)
        check_owners(session, tree, area.unit, area.campaign_id)
        area.name = AreaNames(session, area.unit).take(area.name)
        if request.polygon is not None:
            _check_overlap(session, area, read_polygon(request.polygon.coordinates))

    created = create_one(
        session, area, check=check, is_replay=lambda stored: stored.digest == area.digest
    )
    if created.is_new:
        add_doors(session, [area])
    return created


def build_area(request: AreaRequest) -> Area:
    """Return the unsaved area. Raises Invalid if its doors, mode or polygon are wrong."""
    door_count = door_count_of_entrances(request.entrances, request.door_count)
    _check_mode(request.mode, request.entrances)
    polygon = read_polygon(request.polygon.coordinates) if request.polygon else None
    return Area(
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


def check_owners(session: Session, tree: Tree, unit: str, campaign_id: UUID | None) -> None:
    """Raise Invalid unless the unit and the campaign can get a new area."""
    tree.check_active_on(unit, clock.today())
    if campaign_id is not None:
        check_campaign(session, tree, campaign_id, unit)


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


def lock_areas(
    session: Session, units: Collection[str], area_ids: Collection[UUID]
) -> dict[UUID, Area]:
    """Lock and return those of the areas that exist and belong to one of the units."""
    query = select(Area).where(Area.id.in_(area_ids), Area.unit.in_(units))
    return {area.id: area for area in session.scalars(query.order_by(Area.id).with_for_update())}


def change_area(session: Session, tree: Tree, area: Area, request: AreaChange) -> None:
    """Update the fields that the request has. The caller must have locked the unit and the area."""
    sent = provided_fields(request)
    if "entrances" in sent and "earlier_entrances" in sent:
        check_not_stale(
            "entrances",
            stored=labels_and_doors(entrances_of(area)),
            earlier=labels_and_doors(request.earlier_entrances),
            new=labels_and_doors(request.entrances),
        )
    if "campaign_id" in sent:
        _check_new_campaign(session, tree, area, request.campaign_id)
    new_values = {name: sent[name] for name in ("campaign_id", "mode") if name in sent}
    if "name" in sent and request.name != area.name:
        new_values["name"] = AreaNames(session, area.unit, area.id).take(request.name)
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


def choose_campaigns(session: Session, tree: Tree, request: CampaignAreasRequest) -> None:
    """Move areas into campaigns and out of them."""
    lock_merges(session)
    areas = lock_areas(
        session, tree.subtree(request.unit), [move.area_id for move in request.moves]
    )
    units_by_moved_id = {}
    for move in request.moves:
        area = areas.get(move.area_id)
        if area is None:
            raise invalid("moves", NO_SUCH_AREA)
        check_not_stale(
            "moves", stored=area.campaign_id, earlier=move.earlier_campaign_id, new=move.campaign_id
        )
        _check_new_campaign(session, tree, area, move.campaign_id, may_be_over=request.is_undo)
        if area.campaign_id != move.campaign_id:
            area.campaign_id = move.campaign_id
            units_by_moved_id[area.id] = area.unit
    record_each_change(session, units_by_moved_id)


def _check_new_campaign(
    session: Session, tree: Tree, area: Area, campaign_id: UUID | None, *, may_be_over: bool = False
) -> None:
    if campaign_id is not None and campaign_id != area.campaign_id:
        check_campaign(session, tree, campaign_id, area.unit, may_be_over=may_be_over)


def _read_new_polygon(session: Session, area: Area, geojson: GeoPolygon | None) -> dict[str, Any]:
    """Validate a new polygon, and return its columns. None takes the area off the map."""
    polygon = read_polygon(geojson.coordinates) if geojson else None
    if polygon is not None:
        _check_overlap(session, area, polygon)
    return _map_columns(geojson, polygon)


def delete_areas(session: Session, area_ids: Collection[UUID]) -> None:
    """Delete areas with their doors. The caller must hold the areas' row locks.

    Raises Conflict if an area was ever assigned, because reports refer to its assignments.
    """
    if session.scalar(select(exists().where(AreaAssignment.area_id.in_(area_ids)))):
        raise Conflict(
            "area_in_use", "The area has been assigned, so it cannot be deleted. Change it instead."
        )
    session.execute(delete(Door).where(Door.area_id.in_(area_ids)))
    session.execute(delete(Area).where(Area.id.in_(area_ids)))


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
