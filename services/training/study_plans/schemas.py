from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Count, Id, Text, Word
from infra.validation.query_strings import UnitQuery
from services.training.courses.models import COURSE_KINDS
from services.training.study_plans.models import FIRST_YEAR, LAST_YEAR, LEVELS

MAX_SESSIONS = 1000


@dataclass(frozen=True, kw_only=True)
class StudyPlanQuery(UnitQuery):
    """The unit's own plan or, with a `level`, the plan of each unit of that level below it."""

    level: Annotated[str | None, Word(*LEVELS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class PlannedCourseRequest:
    """`sessions` is null to follow the units above, 0 to leave the course out.

    `level` is the kind of units that the number is for; without it, the unit itself.
    """

    sessions: Annotated[int | None, Count(0, MAX_SESSIONS, required=True, allow_none=True)]
    level: Annotated[str | None, Word(*LEVELS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class PlannedCourseResponse(PlannedCourseRequest):
    """`year` is the first of the term."""

    year: Annotated[int, Count(FIRST_YEAR, LAST_YEAR)]
    unit: Annotated[str, Code()]
    course_id: Annotated[UUID, Id()]


@dataclass(frozen=True, kw_only=True)
class StudyPlanResponse:
    """A course that a unit plans to hold, as often as the unit `said_by` has decided.

    `held` and `to_come` count the sessions of the unit and of all below it in the term.
    """

    course_id: Annotated[UUID, Id()]
    kind: Annotated[str, Word(*COURSE_KINDS)]
    title: Annotated[str, Text()]
    sessions: Annotated[int, Count(1, MAX_SESSIONS)]
    said_by: Annotated[str, Code()]
    held: Annotated[int, Count()]
    to_come: Annotated[int, Count()]
