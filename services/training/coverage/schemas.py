from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Day, Flag, Id, QueryCount, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import nested
from services.training.courses.models import COURSE_KINDS

MAX_KM = 2000
DEFAULT_KM = 50


@dataclass(frozen=True, kw_only=True)
class CoverageQuery(UnitPageQuery):
    """Filters for course coverage. `within` is the maximum distance in kilometres."""

    kind: Annotated[str | None, Word(*COURSE_KINDS, load_default=None)]
    course_id: Annotated[UUID | None, Id(load_default=None)]
    within: Annotated[int, QueryCount(0, MAX_KM, load_default=DEFAULT_KM)]


@dataclass(frozen=True, kw_only=True)
class CoverageOffer:
    """An upcoming course session held by `unit`, either `km` kilometres away or remote."""

    kind: Annotated[str, Word(*COURSE_KINDS)]
    course_id: Annotated[UUID, Id()]
    session_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    starts_on: Annotated[date, Day()]
    remote: Annotated[bool, Flag()]
    km: Annotated[int | None, Count(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CoverageResponse:
    """The course sessions that a branch's members can attend nearby or remotely."""

    unit: Annotated[str, Code()]
    offers: Annotated[list[CoverageOffer], fields.List(nested(CoverageOffer))]
