from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow import validate
from marshmallow.validate import Length

from infra.ids import new_id
from infra.organisation.tree import ROOT
from infra.security.cell_suppression import MIN_PEOPLE
from infra.validation.fields import (
    Count,
    NewId,
    Text,
    UnitCode,
    Word,
    check_distinct,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.training.courses.models import COURSE_KINDS

MAX_REQUIRED = 20


Prerequisites = Annotated[list[UUID], Length(max=MAX_REQUIRED), check_distinct]
"""The ids of a course's prerequisites."""


Description = Annotated[str, Text(high=20_000)]
"""The course's content and material."""


Link = Annotated[
    str, Text(high=500), validate.URL(schemes={"https"}, error="Must start with https://.")
]


Partners = Annotated[list[Annotated[str, Text(high=100)]], Length(max=20), check_distinct]
"""The organisations that run the course together with the party."""


@dataclass(frozen=True, kw_only=True)
class CourseRequest:
    """A course to create.

    An `always_open` course is self-paced and can be started on any day. It gets one course session
    with the same id as the course. Members start the course by enrolling in that session.
    `link` is where they take it.
    """

    id: NewId = field(default_factory=new_id)
    kind: Annotated[str, Word(*COURSE_KINDS)]
    title: str
    unit: UnitCode = ROOT
    description: Description | None = None
    partners: Partners = field(default_factory=list)
    required: Prerequisites = field(default_factory=list)
    always_open: bool = False
    link: Link | None = None


@dataclass(frozen=True, kw_only=True)
class CourseChange:
    """The fields to change. Omitted fields keep their values."""

    title: str = UNSET
    description: Description | None = UNSET
    partners: Partners = UNSET
    always_open: bool = UNSET
    link: Link | None = UNSET


@dataclass(frozen=True, kw_only=True)
class CourseResponse(CourseRequest):
    """A course. `grade` is its mean rating, or null if there are too few reviews."""

    version: Annotated[int, Count(1)]
    grade: Annotated[float | None, validate.Range(1, 5)]
    reviews: Annotated[int | None, Count(MIN_PEOPLE)]


@dataclass(frozen=True, kw_only=True)
class CoursesQuery(UnitPageQuery):
    kind: Annotated[str | None, Word(*COURSE_KINDS)] = None


@dataclass(frozen=True, kw_only=True)
class RequiredRequest:
    required: Prerequisites
