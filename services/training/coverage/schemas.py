from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import QueryCount, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from services.training.courses.models import COURSE_KINDS

MAX_KM = 2000
DEFAULT_KM = 50


@dataclass(frozen=True, kw_only=True)
class CoverageQuery(UnitPageQuery):
    """Filters for course coverage. `within` is the maximum distance in kilometres."""

    kind: Annotated[str | None, Word(*COURSE_KINDS)] = None
    course_id: UUID | None = None
    within: Annotated[int, QueryCount(0, MAX_KM)] = DEFAULT_KM


@dataclass(frozen=True, kw_only=True)
class CoverageOffer:
    """An upcoming course session held by `unit`, either `km` kilometres away or remote."""

    kind: Annotated[str, Word(*COURSE_KINDS)]
    course_id: UUID
    session_id: UUID
    unit: UnitCode
    starts_on: date
    remote: bool
    km: int | None


@dataclass(frozen=True, kw_only=True)
class CoverageResponse:
    """The course sessions that a branch's members can attend nearby or remotely."""

    unit: UnitCode
    offers: list[CoverageOffer]
