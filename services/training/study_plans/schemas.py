from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Count, UnitCode, Word
from infra.validation.query_strings import UnitQuery
from services.training.courses.models import COURSE_KINDS
from services.training.study_plans.models import FIRST_YEAR, LAST_YEAR, LEVELS

MAX_SESSIONS = 1000


@dataclass(frozen=True, kw_only=True)
class StudyPlanQuery(UnitQuery):
    """Selects a unit's study plan.

    If `level` is given, the query selects the plan that applies to the unit's sub-units of that
    kind.
    """

    level: Annotated[str | None, Word(*LEVELS)] = None


@dataclass(frozen=True, kw_only=True)
class PlannedCourseRequest:
    """How many times a course should be held.

    Set `sessions` to null to inherit the number from a parent unit, or to 0 to leave the course
    out. `level` is the kind of unit that the number applies to, and defaults to the unit's own
    kind.
    """

    sessions: Annotated[int | None, Count(0, MAX_SESSIONS)]
    level: Annotated[str | None, Word(*LEVELS)] = None


@dataclass(frozen=True, kw_only=True)
class PlannedCourseResponse(PlannedCourseRequest):
    """A stored study plan entry. `year` is the first year of the term."""

    year: Annotated[int, Count(FIRST_YEAR, LAST_YEAR)]
    unit: UnitCode
    course_id: UUID


@dataclass(frozen=True, kw_only=True)
class StudyPlanResponse:
    """A course in a unit's study plan.

    `sessions` is the planned number of course sessions, and `said_by` is the unit that set this
    number. `held` and `to_come` count the term's past and upcoming sessions in the unit and its
    sub-units.
    """

    course_id: UUID
    kind: Annotated[str, Word(*COURSE_KINDS)]
    title: str
    sessions: Annotated[int, Count(1, MAX_SESSIONS)]
    said_by: UnitCode
    held: int
    to_come: int
