from dataclasses import dataclass
from typing import Annotated, Any
from uuid import UUID

from marshmallow import fields, validate

from infra.organisation.tree import ROOT
from infra.security.cell_suppression import MIN_PEOPLE
from infra.validation.fields import Code, Count, Flag, Id, Items, NewId, Text, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.training.courses.models import COURSE_KINDS

MAX_REQUIRED = 20


class Required(Items):
    """The ids of a course's prerequisites."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(Id(), MAX_REQUIRED, distinct=True, **kwargs)


class Description(Text):
    """The course's content and material."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(high=20_000, **kwargs)


class Partners(Items):
    """The organisations that run the course together with the party."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(Text(high=100), 20, distinct=True, **kwargs)


@dataclass(frozen=True, kw_only=True)
class CourseRequest:
    """A course to create.

    An `always_open` course is self-paced and can be started on any day. It gets one course session
    with the same id as the course. Members start the course by enrolling in that session.
    """

    id: Annotated[UUID, NewId()]
    kind: Annotated[str, Word(*COURSE_KINDS, required=True)]
    title: Annotated[str, Text(required=True)]
    unit: Annotated[str, Code(load_default=ROOT)]
    description: Annotated[str | None, Description(load_default=None)]
    partners: Annotated[list[str], Partners(load_default=list)]
    required: Annotated[list[UUID], Required(load_default=list)]
    always_open: Annotated[bool, Flag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class CourseChange:
    """The fields to change. Omitted fields keep their values."""

    title: Annotated[str, Text()] = UNSET
    description: Annotated[str | None, Description(allow_none=True)] = UNSET
    partners: Annotated[list[str], Partners()] = UNSET
    always_open: Annotated[bool, Flag()] = UNSET


@dataclass(frozen=True, kw_only=True)
class CourseResponse(CourseRequest):
    """A course. `grade` is its mean rating, or null if there are too few reviews."""

    version: Annotated[int, Count(1)]
    grade: Annotated[float | None, fields.Float(allow_none=True, validate=validate.Range(1, 5))]
    reviews: Annotated[int | None, Count(MIN_PEOPLE, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CoursesQuery(UnitPageQuery):
    kind: Annotated[str | None, Word(*COURSE_KINDS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class RequiredRequest:
    required: Annotated[list[UUID], Required(required=True)]
