"""The requests and responses for workplaces."""

from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.core.ids import new_id
from infra.validation.fields import ChoiceField, NewId, QueryInt, StrictInt, UnitCode
from infra.validation.query_strings import UnitQuery
from services.campaign.activities.models import STATUSES
from services.campaign.fields import FIRST_DAY, ImpersonalText

LAST_YEAR = 2100


@dataclass(frozen=True, kw_only=True)
class WorkplaceRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    name: Annotated[str, ImpersonalText()]
    """The workplace's unique name, which conversation reports use in their `workplace` field."""


@dataclass(frozen=True, kw_only=True)
class WorkplaceChange:
    name: Annotated[str, ImpersonalText()]


@dataclass(frozen=True, kw_only=True)
class WorkplaceActivity:
    id: UUID
    title: str
    starts_at: datetime
    status: Annotated[str, ChoiceField(*STATUSES)]


@dataclass(frozen=True, kw_only=True)
class WorkplaceResponse(WorkplaceRequest):
    """A workplace. `activities` lists the activities that have it as their place, latest first."""

    activities: list[WorkplaceActivity]


@dataclass(frozen=True, kw_only=True)
class ReachedQuery(UnitQuery):
    year: Annotated[int | None, QueryInt(FIRST_DAY.year, LAST_YEAR)] = None


@dataclass(frozen=True, kw_only=True)
class ReachedWorkplace:
    name: str
    conversations: int
    last_held_on: date


@dataclass(frozen=True, kw_only=True)
class ReachedResponse:
    unit: UnitCode
    year: Annotated[int, StrictInt(FIRST_DAY.year, LAST_YEAR)]
    workplaces: int
    conversations: int
    by_workplace: list[ReachedWorkplace]
