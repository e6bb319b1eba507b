from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.validation.fields import (
    ChoiceField,
    IsoDate,
    NewId,
    StrictInt,
    Text,
    UnitCode,
    check_distinct,
)
from infra.validation.schema import UNSET
from services.campaign.annual_plans.templates.schemas import (
    MAX_LINKS,
    MAX_MATERIAL_LENGTH,
    MAX_VERSIONS,
    LinkToMaterial,
)
from services.campaign.fields import FIRST_DAY, ImpersonalText

MAX_PHASES = 20
MAX_UNITS = 100
MAX_PHASE_LENGTH = 80
LEVELS = ("party", "district", "branch", "association", "club")


@dataclass(frozen=True, kw_only=True)
class AnnualPlanPhase:
    """A named period within an annual plan. The end date `to` is inclusive."""

    name: Annotated[str, ImpersonalText(max_length=MAX_PHASE_LENGTH)]
    from_on: Annotated[date, IsoDate(FIRST_DAY, data_key="from")]
    to_on: Annotated[date, IsoDate(FIRST_DAY, data_key="to")]


@dataclass(frozen=True, kw_only=True)
class AnnualPlanRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    title: Annotated[str, ImpersonalText()]
    starts_on: Annotated[date, IsoDate(FIRST_DAY)]
    ends_on: Annotated[date, IsoDate(FIRST_DAY)]
    phases: Annotated[list[AnnualPlanPhase], Length(max=MAX_PHASES)] = field(default_factory=list)
    conference_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class AnnualPlanResponse(AnnualPlanRequest):
    previous_id: UUID | None
    created_at: datetime
    published_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class AnnualPlanQuery:
    unit: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class NextAnnualPlanRequest:
    id: NewId = field(default_factory=new_id)
    title: Annotated[str, ImpersonalText()]
    years: Annotated[int, StrictInt(1, 4)]
    conference_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class EntryRequest:
    id: NewId = field(default_factory=new_id)
    template_id: UUID
    template_version: Annotated[int | None, StrictInt(1, MAX_VERSIONS)] = None
    title: Annotated[str, ImpersonalText()]
    phase: Annotated[str | None, Text(max_length=MAX_PHASE_LENGTH)] = None
    from_on: Annotated[date, IsoDate(FIRST_DAY, data_key="from")]
    to_on: Annotated[date, IsoDate(FIRST_DAY, data_key="to")]
    units: Annotated[list[UnitCode], Length(1, MAX_UNITS), check_distinct]
    unit_kind: Annotated[str | None, ChoiceField(*LEVELS)] = None


@dataclass(frozen=True, kw_only=True)
class EntryResponse(EntryRequest):
    plan_id: UUID
    created_at: datetime
    withdrawn_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class EntryPlanned(EntryResponse):
    """An annual plan entry as one unit sees it, with counts of planned and held activities.

    `adapted_by` is the unit whose local changes to the entry are shown, if any. It is either the
    requested unit or a unit above it.
    """

    kind: str | None
    dropped: bool
    adapted_by: UnitCode | None
    planned: int
    held: int


@dataclass(frozen=True, kw_only=True)
class EntryWhole(EntryPlanned):
    material: Annotated[str | None, Text(max_length=MAX_MATERIAL_LENGTH)]
    links: list[LinkToMaterial]


@dataclass(frozen=True, kw_only=True)
class AnnualPlanWhole(AnnualPlanResponse):
    entries: list[EntryPlanned]


@dataclass(frozen=True, kw_only=True)
class EntryChange:
    """A partial update of a plan entry."""

    title: Annotated[str, ImpersonalText()] = UNSET
    template_version: Annotated[int, StrictInt(1, MAX_VERSIONS)] = UNSET
    from_on: Annotated[date, IsoDate(FIRST_DAY, data_key="from")] = UNSET
    to_on: Annotated[date, IsoDate(FIRST_DAY, data_key="to")] = UNSET
    withdrawn: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class PublicationRequest:
    published_at: datetime | None = None
    """To undo making the plan a draft again, send the time at which it had been published."""


@dataclass(frozen=True, kw_only=True)
class AdaptationRequest:
    """Changes to a unit's version of an annual plan entry.

    An omitted field stays as the unit sees it, and null or the plan's own value makes a field
    follow the plan.
    """

    title: Annotated[str | None, ImpersonalText()] = UNSET
    material: Annotated[str | None, ImpersonalText(max_length=MAX_MATERIAL_LENGTH)] = UNSET
    links: Annotated[list[LinkToMaterial] | None, Length(max=MAX_LINKS)] = UNSET
    from_on: Annotated[date | None, IsoDate(FIRST_DAY, data_key="from")] = UNSET
    to_on: Annotated[date | None, IsoDate(FIRST_DAY, data_key="to")] = UNSET
    dropped: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class AdaptationResponse(AdaptationRequest):
    entry_id: UUID
    unit: UnitCode
    version: int
    changed_at: datetime


@dataclass(frozen=True, kw_only=True)
class UnitAdoption:
    """How much of an annual plan a unit and the units below it have carried out.

    `planned` counts the plan's entries that have a planned or held activity. `held` counts the
    entries that have a held activity.
    """

    unit: UnitCode
    name: str
    # The entries that apply to the unit or to a unit below it.
    entries: int
    planned: int
    held: int
    activities_planned: int
    activities_held: int
    # The opt-outs. Two units that each drop three entries count as six.
    dropped: int


@dataclass(frozen=True, kw_only=True)
class AdoptionResponse(UnitAdoption):
    plan_id: UUID
    children: list[UnitAdoption]
