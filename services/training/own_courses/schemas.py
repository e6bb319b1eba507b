from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Count, Word
from services.training.courses.schemas import Description, Link
from services.training.enrolments.models import STATES
from services.training.occasions.schemas import UpcomingSession


@dataclass(frozen=True, kw_only=True)
class OwnSession(UpcomingSession):
    """A session as a member sees it. Only a member with a seat gets the `link`.

    `required` has the titles of the courses that the member must complete first.
    """

    description: Description | None
    link: Link | None
    state: Annotated[str | None, Word("enrolled", "waiting")]
    required: list[str]


@dataclass(frozen=True, kw_only=True)
class OwnCompletion:
    """`can_grade` is true until a participant has graded the session."""

    session_id: UUID
    title: str
    completed_on: date
    can_grade: bool


@dataclass(frozen=True, kw_only=True)
class OwnCoursesResponse:
    """`next_session_id` is the member education to take next, until one is completed.

    It is the session that the member has enrolled in, or else the nearest one with a free seat.
    """

    sessions: list[OwnSession]
    completed: list[OwnCompletion]
    next_session_id: UUID | None


@dataclass(frozen=True, kw_only=True)
class OwnEnrolmentRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class OwnEnrolmentResponse:
    session_id: UUID
    state: Annotated[str, Word(*STATES)]


@dataclass(frozen=True, kw_only=True)
class GradeRequest:
    grade: Annotated[int, Count(1, 5)]


@dataclass(frozen=True, kw_only=True)
class GradeResponse(GradeRequest):
    session_id: UUID
