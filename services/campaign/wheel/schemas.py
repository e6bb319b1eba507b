from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Day, Flag, Id, Items, Moment, NewId, Text, Word
from infra.validation.schema import UNSET, nested
from services.campaign.fields import FIRST_DAY, ImpersonalText
from services.campaign.templates.models import MAX_VERSIONS
from services.campaign.templates.schemas import MAX_LINKS, MAX_MATERIAL_LENGTH, LinkToMaterial

MAX_PHASES = 20
MAX_UNITS = 100
MAX_PHASE_LENGTH = 80
LEVELS = ("party", "district", "branch", "association", "club")


@dataclass(frozen=True, kw_only=True)
class WheelPhase:
    """A named period within a yearly plan. The end date `to` is inclusive."""

    name: Annotated[str, ImpersonalText(high=MAX_PHASE_LENGTH, required=True)]
    from_on: Annotated[date, Day(FIRST_DAY, data_key="from", required=True)]
    to_on: Annotated[date, Day(FIRST_DAY, data_key="to", required=True)]


@dataclass(frozen=True, kw_only=True)
class WheelRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    title: Annotated[str, ImpersonalText(required=True)]
    starts_on: Annotated[date, Day(FIRST_DAY, required=True)]
    ends_on: Annotated[date, Day(FIRST_DAY, required=True)]
    phases: Annotated[list[WheelPhase], Items(nested(WheelPhase), MAX_PHASES, load_default=list)]
    conference_id: Annotated[UUID | None, Id(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class WheelChange:
    """A partial update of a yearly plan. `phases` replaces the whole list."""

    title: Annotated[str, ImpersonalText()] = UNSET
    starts_on: Annotated[date, Day(FIRST_DAY)] = UNSET
    ends_on: Annotated[date, Day(FIRST_DAY)] = UNSET
    phases: Annotated[list[WheelPhase], Items(nested(WheelPhase), MAX_PHASES)] = UNSET
    conference_id: Annotated[UUID | None, Id(allow_none=True)] = UNSET


@dataclass(frozen=True, kw_only=True)
class WheelResponse(WheelRequest):
    previous_id: Annotated[UUID | None, Id(allow_none=True)]
    created_at: Annotated[datetime, Moment()]
    published_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class WheelQuery:
    unit: Annotated[str | None, Code(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class PublishRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class NextWheelRequest:
    id: Annotated[UUID, NewId()]
    title: Annotated[str, ImpersonalText(required=True)]
    years: Annotated[int, Count(1, 4, required=True)]
    conference_id: Annotated[UUID | None, Id(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class EntryRequest:
    id: Annotated[UUID, NewId()]
    template_id: Annotated[UUID, Id(required=True)]
    version: Annotated[int | None, Count(1, MAX_VERSIONS, load_default=None)]
    title: Annotated[str, ImpersonalText(required=True)]
    phase: Annotated[str | None, Text(high=MAX_PHASE_LENGTH, load_default=None)]
    from_on: Annotated[date, Day(FIRST_DAY, data_key="from", required=True)]
    to_on: Annotated[date, Day(FIRST_DAY, data_key="to", required=True)]
    units: Annotated[list[str], Items(Code(), MAX_UNITS, 1, distinct=True, required=True)]
    unit_kind: Annotated[str | None, Word(*LEVELS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class EntryResponse(EntryRequest):
    wheel_id: Annotated[UUID, Id()]
    created_at: Annotated[datetime, Moment()]
    withdrawn_at: Annotated[datetime | None, Moment(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class EntryPlanned(EntryResponse):
    """A plan entry as one unit sees it, with counts of planned and held activities.

    `adapted_by` is the unit whose overrides were applied, if any. This can be the requested unit or
    one of its ancestors.
    """

    kind: Annotated[str | None, Text(allow_none=True)]
    dropped: Annotated[bool, Flag()]
    adapted_by: Annotated[str | None, Code(allow_none=True)]
    planned: Annotated[int, Count()]
    held: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class EntryWhole(EntryPlanned):
    material: Annotated[str | None, Text(high=MAX_MATERIAL_LENGTH, allow_none=True)]
    links: Annotated[list[LinkToMaterial], fields.List(nested(LinkToMaterial))]


@dataclass(frozen=True, kw_only=True)
class WheelWhole(WheelResponse):
    entries: Annotated[list[EntryPlanned], fields.List(nested(EntryPlanned))]


@dataclass(frozen=True, kw_only=True)
class WithdrawRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class AdaptationRequest:
    """A unit's changes to an entry. Omitted fields fall back to the entry's values."""

    title: Annotated[str | None, ImpersonalText(load_default=None)]
    material: Annotated[str | None, ImpersonalText(high=MAX_MATERIAL_LENGTH, load_default=None)]
    links: Annotated[
        list[LinkToMaterial] | None, Items(nested(LinkToMaterial), MAX_LINKS, load_default=None)
    ]
    from_on: Annotated[date | None, Day(FIRST_DAY, data_key="from", load_default=None)]
    to_on: Annotated[date | None, Day(FIRST_DAY, data_key="to", load_default=None)]
    dropped: Annotated[bool, Flag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class AdaptationResponse(AdaptationRequest):
    entry_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    version: Annotated[int, Count()]
    changed_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class UnitAdoption:
    """Entry and activity counts for a unit and the units below it.

    `planned` counts the entries that have a planned or held activity. `held` counts the entries
    that have a held activity.
    """

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    entries: Annotated[int, Count()]
    planned: Annotated[int, Count()]
    held: Annotated[int, Count()]
    activities_planned: Annotated[int, Count()]
    activities_held: Annotated[int, Count()]
    dropped: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class AdoptionResponse(UnitAdoption):
    wheel_id: Annotated[UUID, Id()]
    children: Annotated[list[UnitAdoption], fields.List(nested(UnitAdoption))]
