"""The requests and responses of the routes for courses."""

from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.programme.tree import ROOT
from infra.validation.fields import ChoiceField, NewId, StrictInt, Text, UnitCode, check_distinct
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.training.courses.models import COURSE_KINDS, Link

MAX_REQUIRED = 20


Prerequisites = Annotated[list[UUID], Length(max=MAX_REQUIRED), check_distinct]
"""The ids of a course's prerequisites."""


Description = Annotated[str, Text(max_length=20_000)]
"""The course's content and material."""


Partners = Annotated[list[Annotated[str, Text(max_length=100)]], Length(max=20), check_distinct]
"""The names of the organisations that run the course together with the party."""


@dataclass(frozen=True, kw_only=True)
class CourseRequest:
    """A course to create."""

    id: NewId = field(default_factory=new_id)
    kind: Annotated[str, ChoiceField(*COURSE_KINDS)]
    """The kind of training that the course gives."""
    title: str
    """The name that members see."""
    unit: UnitCode = ROOT
    description: Description | None = None
    """The course's content and material."""
    partner_names: Partners = field(default_factory=list)
    """The names of the organisations that run the course together with the party."""
    required: Prerequisites = field(default_factory=list)
    """The ids of the courses that a member must complete first."""
    always_open: bool = False
    """Whether the course is self-paced. If so, it has one placeholder session with the same id."""
    link: Link | None = None
    """The URL where members take the course, if it is self-paced (`always_open`)."""


@dataclass(frozen=True, kw_only=True)
class CourseChange:
    """The fields to change. Omitted fields keep their values."""

    title: str = UNSET
    description: Description | None = UNSET
    partner_names: Partners = UNSET
    always_open: bool = UNSET
    link: Link | None = UNSET
    required: Prerequisites = UNSET
    earlier_required: Prerequisites | None = None
    """The `required` that you read. With it, only your additions and removals are applied."""


@dataclass(frozen=True, kw_only=True)
class CourseResponse(CourseRequest):
    """A course."""

    version: Annotated[int, StrictInt(1)]


@dataclass(frozen=True, kw_only=True)
class CoursesQuery(UnitPageQuery):
    kind: Annotated[str | None, ChoiceField(*COURSE_KINDS)] = None
    """Only courses of this kind."""
