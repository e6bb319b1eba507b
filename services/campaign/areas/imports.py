"""Stores the areas of an address list or an election district, all or none, and undoes that."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length
from sqlalchemy.orm import Session

from infra.core.errors import Problem, invalid
from infra.core.ids import new_id
from infra.database import insert_ignore
from infra.database.idempotent_create import create_all
from infra.database.queries import rows_by_id
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, NewId, UnitCode
from services.campaign.areas import use_cases
from services.campaign.areas.entrances import add_doors
from services.campaign.areas.events import MODES
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import (
    MAX_AREAS,
    AreaChange,
    AreaRequest,
    DistrictCode,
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

    `existing` gives some of the addresses to an area that the unit already has.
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
class AreaImportVoidRequest:
    """The areas that an import created, and the change that puts its `existing` area back."""

    unit: UnitCode
    area_ids: Annotated[list[UUID], Length(max=MAX_AREAS)]
    existing: ExistingAreaChange | None = None


def import_areas(session: Session, tree: Tree, request: AreaImportRequest) -> None:
    """Create the areas in the request's order, which is the order in which they are handed out."""
    areas = _build_areas(request)
    locked = _lock(session, request.unit, [], request.existing)
    _change_existing(session, tree, locked, request.existing)

    def insert(new_areas: list[Area]) -> dict[UUID, Area]:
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
    for result in results:
        result.result()  # Raises if the id is taken, which rolls back the other areas.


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
        with _errors_under(f"areas.{index}"):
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
    with _errors_under("existing"):
        if change.area_id not in locked:
            raise invalid("area_id", use_cases.NO_SUCH_AREA)
        use_cases.change_area(session, tree, locked[change.area_id], change)


@contextmanager
def _errors_under(path: str) -> Iterator[None]:
    """Name a refused field by its place in the request, such as `areas.2.entrances`."""
    try:
        yield
    except Problem as problem:
        problem.errors = {f"{path}.{name}": messages for name, messages in problem.errors.items()}
        raise
