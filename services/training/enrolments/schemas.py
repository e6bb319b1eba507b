from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.ids import new_id
from infra.validation.fields import Count, NewId, Word, check_distinct
from infra.validation.query_strings import Paging
from services.training.enrolments.models import STATES

MAX_MEMBERS = 1000


@dataclass(frozen=True, kw_only=True)
class EnrolRequest:
    member_ids: Annotated[list[UUID], Length(1, MAX_MEMBERS), check_distinct]


@dataclass(frozen=True, kw_only=True)
class EnrolmentResponse:
    """An enrolment in a course session.

    `number` is its position in the order of enrolment. `member_id` is null for an erased member.
    """

    member_id: UUID | None
    number: Annotated[int, Count(1)]
    state: Annotated[str, Word(*STATES)]
    enrolled_at: datetime


@dataclass(frozen=True, kw_only=True)
class ListedEnrolment(EnrolmentResponse):
    """`completion_id` is set if the member has completed the course in this session."""

    completion_id: UUID | None


@dataclass(frozen=True, kw_only=True)
class EnrolledResponse:
    """The enrolments, in the same order as the members in the request."""

    items: list[EnrolmentResponse]


@dataclass(frozen=True, kw_only=True)
class MemberCourse:
    title: str
    """The course's title."""
    day: date
    """The day of completion, or else the session's first day."""
    state: Annotated[str, Word("completed", "enrolled", "waiting")]
    """Whether the member has completed the course, has a seat or waits for one."""


@dataclass(frozen=True, kw_only=True)
class MemberCoursesResponse:
    courses: list[MemberCourse]
    """The member's courses, the latest day first."""


@dataclass(frozen=True, kw_only=True)
class EnrolmentsQuery(Paging):
    state: Annotated[str | None, Word(*STATES)] = None


@dataclass(frozen=True, kw_only=True)
class WithdrawEnrolmentRequest:
    """A request to withdraw an enrolment.

    Enrolling a member in a required course can also record a training offer. By default, the offer
    stays when the enrolment is withdrawn. If `mistake` is true, the offer is withdrawn too.
    """

    mistake: bool = False


@dataclass(frozen=True, kw_only=True)
class SessionReviewRequest:
    id: NewId = field(default_factory=new_id)
    member_id: UUID
    grade: Annotated[int, Count(1, 5)]
