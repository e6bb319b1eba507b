from dataclasses import dataclass, field
from typing import Annotated, Any
from uuid import UUID

from marshmallow import fields

from infra.ids import new_id
from infra.validation.fields import Count, NewId, UnitCode, Word
from services.campaign.areas.schemas import MAX_HOUSEHOLDS, AreaResponse
from services.campaign.fields import ImpersonalText

NESTED_LISTS = {"type": "array", "items": {}}


@dataclass(frozen=True, kw_only=True)
class DistrictGeometry:
    """A GeoJSON geometry, in SWEREF 99 TM or in degrees. The east coordinate comes first."""

    type: Annotated[str, Word("Polygon", "MultiPolygon")]
    coordinates: Annotated[Any, fields.Raw(metadata=NESTED_LISTS)]


@dataclass(frozen=True, kw_only=True)
class DistrictRequest:
    """One feature of a file of election districts. The files have no number of `households`."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText(high=190)]
    households: Annotated[int, Count(1, MAX_HOUSEHOLDS)]
    geometry: DistrictGeometry


@dataclass(frozen=True, kw_only=True)
class DistrictResponse:
    """The areas of an election district, largest first. The first has the request's `id`."""

    id: UUID
    areas: list[AreaResponse]
