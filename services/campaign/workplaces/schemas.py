from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Count, NewId, QueryCount
from infra.validation.query_strings import UnitQuery
from services.campaign.fields import FIRST_DAY, ImpersonalText

LAST_YEAR = 2100


@dataclass(frozen=True, kw_only=True)
class WorkplaceRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    name: Annotated[str, ImpersonalText(required=True)]


@dataclass(frozen=True, kw_only=True)
class ReachedQuery(UnitQuery):
    year: Annotated[int | None, QueryCount(FIRST_DAY.year, LAST_YEAR, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ReachedResponse:
    unit: Annotated[str, Code()]
    year: Annotated[int, Count(FIRST_DAY.year, LAST_YEAR)]
    workplaces: Annotated[int, Count()]
    conversations: Annotated[int, Count()]
