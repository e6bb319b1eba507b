"""Stores the areas of an address list or an election district, all or none, and undoes that."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length
from sqlalchemy.orm import Session

from infra.core.chunks import in_chunks
from infra.core.errors import errors_under, invalid
from infra.core.ids import new_id
from infra.database import insert_ignore
from infra.database.idempotent_create import create_all
from infra.database.queries import rows_by_id
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, NewId, UnitCode
from infra.validation.schema import provided_fields
from services.campaign.areas import use_cases
from services.campaign.areas.entrances import (
    add_doors,
    door_count_of_entrances,
    entrances_as_json,
    entrances_of,
)
from services.campaign.areas.events import MODES
from services.campaign.areas.known_addresses import AREAS_BETWEEN_PAUSES, KnownAddresses
from services.campaign.areas.models import Area
from services.campaign.areas.names import AreaNames
from services.campaign.areas.schemas import (
    MAX_AREAS,
    AreaChange,
    AreaRequest,
    DistrictCode,
    Entrance,
    Entrances,
    GeoPolygon,
)
from services.campaign.fields import ImpersonalText
from services.campaign.member_merges import lock_merges

MAX_DOORS = 100_000
"""How many doors one import may have. Each is a row, and the transaction must end in seconds."""


@dataclass(frozen=True, kw_only=True)
class ImportedArea:
    """An area with addresses, or with the outline of a part of an election district."""

    id: NewId = field(default_factory=new_id)
    name: Annotated[str, ImpersonalText()]
    mode: Annotated[str, ChoiceField(*MODES)] = "tally"
    entrances: Entrances = field(default_factory=list)
    polygon: GeoPolygon | None = None

    def __post_init__(self) -> None:
        if not (self.entrances or self.polygon):
            raise ValidationError("Send at least one, or a `polygon`.", "entrances")


@dataclass(frozen=True, kw_only=True)
class ExistingAreaChange(AreaChange):
    """Changes to the area `area_id`."""

    area_id: UUID


@dataclass(frozen=True, kw_only=True)
class AreaImportRequest:
    """Areas to create in a unit: at most 5,000, with 100,000 doors in all.

    `existing` gives some of the addresses to an area that the unit already has. An address that
    is in another area of the unit is left out, and so is an area that then has no addresses.
    """

    unit: UnitCode
    district: DistrictCode | None = None
    campaign_id: UUID | None = None
    areas: Annotated[list[ImportedArea], Length(max=MAX_AREAS)]
    existing: ExistingAreaChange | None = None

    def __post_init__(self) -> None:
        doors = sum(sum(entrance.floor_doors) for area in self.areas for entrance in area.entrances)
        if doors > MAX_DOORS:
            message = f"Have {doors:,} doors. Import at most {MAX_DOORS:,} at a time."
            raise ValidationError(message, "areas")


@dataclass(frozen=True, kw_only=True)
class AreaImportResponse:
    """What an import has stored."""

    area_ids: list[UUID]
    """The areas that it has created."""
    filled_entrances: list[Entrance]
    """The entrances that the `existing` area got."""
    left_out: int
    """The number of addresses that were in an area already."""


@dataclass(frozen=True, kw_only=True)
class AreaImportVoidRequest:
    """The areas that an import created, and the change that puts its `existing` area back."""

    unit: UnitCode
    area_ids: Annotated[list[UUID], Length(max=MAX_AREAS)]
    existing: ExistingAreaChange | None = None


def import_areas(session: Session, tree: Tree, request: AreaImportRequest) -> AreaImportResponse:
    """Create the areas in the request's order, which is the order in which they are handed out."""
    areas = _build_areas(request)
    existing = request.existing
    if existing:
        tree.check_active_on(request.unit, clock.today())
    locked = _lock(session, request.unit, [], existing)
    # The existing area's own addresses are about to be replaced, so they are not known.
    filling = provided_fields(existing).get("entrances", []) if existing else []
    own_id = existing.area_id if existing and filling else None
    sent = [*filling, *(entrance for area in request.areas for entrance in area.entrances)]
    known = KnownAddresses(session, request.unit, sent, own_id)
    filled_entrances = _fill_existing(session, tree, locked, existing, known)
    created = _create_areas(session, tree, request, _without_known(session, areas, known))

    stored_count = len(filled_entrances) + sum(len(area.entrances) for area in created)
    return AreaImportResponse(
        area_ids=[area.id for area in created],
        filled_entrances=filled_entrances,
        # A repeated request finds its areas as they are now, which may be with more addresses.
        left_out=max(0, len(sent) - stored_count),
    )


def _fill_existing(
    session: Session,
    tree: Tree,
    locked: Mapping[UUID, Area],
    change: ExistingAreaChange | None,
    known: KnownAddresses,
) -> list[Entrance]:
    """Change the existing area, and return the entrances that it got.

    If all its addresses are known, it stays as it is.
    """
    if change is None or not provided_fields(change).get("entrances"):
        _change_existing(session, tree, locked, change)
        return []
    entrances = known.take_new(change.entrances)
    if entrances:
        _change_existing(session, tree, locked, replace(change, entrances=entrances))
    else:
        _change_existing(session, tree, locked, ExistingAreaChange(area_id=change.area_id))
    return entrances


def _without_known(session: Session, areas: list[Area], known: KnownAddresses) -> list[Area]:
    """Remove known addresses from the unsaved areas, and return those that still have doors."""
    stored_ids = rows_by_id(session, Area, {area.id for area in areas}).keys()
    remaining = []
    for chunk in in_chunks(areas, AREAS_BETWEEN_PAUSES):
        for area in chunk:
            # An area that is stored already is either a replay or refused for its id.
            if area.entrances and area.id not in stored_ids:
                entrances = known.take_new(entrances_of(area))
                if not entrances:
                    continue
                area.entrances = entrances_as_json(entrances)
                area.door_count = door_count_of_entrances(entrances, None)
            remaining.append(area)
    return remaining


def _create_areas(
    session: Session, tree: Tree, request: AreaImportRequest, areas: list[Area]
) -> list[Area]:
    names = AreaNames(session, request.unit)

    def insert(new_areas: list[Area]) -> dict[UUID, Area]:
        for area in new_areas:
            area.name = names.take(area.name)
        inserted_ids = insert_ignore(session, Area, new_areas)
        inserted = [area for area in new_areas if area.id in inserted_ids]
        if inserted:
            use_cases.check_owners(session, tree, request.unit, request.campaign_id)
        add_doors(session, inserted)
        return {area.id: area for area in inserted}

    results = create_all(
        areas,
        insert=insert,
        stored=lambda ids: rows_by_id(session, Area, ids),
        is_replay=lambda stored, area: stored.digest == area.digest,
    )
    # `result` raises if the id is taken, which rolls back the other areas.
    return [result.result().value for result in results]


def _build_areas(request: AreaImportRequest) -> list[Area]:
    areas = []
    for index, area in enumerate(request.areas):
        single = AreaRequest(
            **vars(area),
            unit=request.unit,
            district=request.district,
            campaign_id=request.campaign_id,
            # Simplified outlines overlap a little, and officers draw smaller areas within them.
            exclusive=area.polygon is None,
        )
        with errors_under(f"areas.{index}"):
            areas.append(use_cases.build_area(single))
    return areas


def void_import(session: Session, tree: Tree, request: AreaImportVoidRequest) -> set[UUID]:
    """Delete the areas that still exist, and return their ids. Raises Conflict if one is in use."""
    locked = _lock(session, request.unit, request.area_ids, request.existing)
    _change_existing(session, tree, locked, request.existing)
    area_ids = locked.keys() & request.area_ids
    use_cases.delete_areas(session, area_ids)
    return area_ids


def _lock(
    session: Session, unit: str, area_ids: list[UUID], existing: ExistingAreaChange | None
) -> dict[UUID, Area]:
    lock_merges(session)
    use_cases.lock_unit(session, unit)
    existing_ids = [existing.area_id] if existing else []
    return use_cases.lock_areas(session, [unit], [*area_ids, *existing_ids])


def _change_existing(
    session: Session, tree: Tree, locked: Mapping[UUID, Area], change: ExistingAreaChange | None
) -> None:
    if change is None:
        return
    with errors_under("existing"):
        if change.area_id not in locked:
            raise invalid("area_id", use_cases.NO_SUCH_AREA)
        use_cases.change_area(session, tree, locked[change.area_id], change)
