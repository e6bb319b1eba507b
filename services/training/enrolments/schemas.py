from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.domain.revisions import Revised, derive_revision
from infra.validation.fields import ChoiceField, StrictInt, check_distinct
from infra.validation.query_strings import Paging
from services.training.enrolments.models import STATES, Enrolment

MAX_MEMBERS = 1000


@dataclass(frozen=True, kw_only=True)
class EnrolRequest:
    member_ids: Annotated[list[UUID], Length(1, MAX_MEMBERS), check_distinct]
    """The ids of the members. Seats are given in this order."""


@dataclass(frozen=True, kw_only=True)
class EnrolmentResponse:
    """An enrolment in a course session."""

    member_id: UUID | None
    """The member's id, or null if the member was erased."""
    number: Annotated[int, StrictInt(1)]
    """The position in the order of enrolment."""
    state: Annotated[str, ChoiceField(*STATES)]
    """Whether the member has a seat, waits for one or has withdrawn."""
    enrolled_at: datetime
    """When the member was last enrolled."""
    revision: str
    """Send this with a change, to have it refused if the record has changed meanwhile."""


derive_revision(Enrolment, EnrolmentResponse)


@dataclass(frozen=True, kw_only=True)
class ListedEnrolment(EnrolmentResponse):
    """An enrolment in a course session, with the member's completion of the course, if any."""

    completion_id: UUID | None
    """The completion's id, if the member has completed the course in this session."""
    passed_over: Annotated[str | None, ChoiceField("course_completed", "prerequisite_missing")]
    """Why a free seat would not go to this waiting member, or null if nothing prevents it."""


@dataclass(frozen=True, kw_only=True)
class EnrolledResponse:
    items: list[EnrolmentResponse]
    """The enrolments, in the same order as the members in the request."""


@dataclass(frozen=True, kw_only=True)
class MemberCourse:
    title: str
    """The course's title."""
    day: date
    """The day the member completed the course, or the session's first day if they have not."""
    state: Annotated[str, ChoiceField("completed", "enrolled", "waiting")]
    """Whether the member has completed the course, has a seat or waits for one."""


@dataclass(frozen=True, kw_only=True)
class MemberCoursesResponse:
    courses: list[MemberCourse]
    """The member's courses, the latest day first."""


@dataclass(frozen=True, kw_only=True)
class EnrolmentsQuery(Paging):
    state: Annotated[str | None, ChoiceField(*STATES)] = None
    """Only enrolments in this state."""


@dataclass(frozen=True, kw_only=True)
class Withdrawal:
    mistake: bool = False
    """Whether the enrolment was a mistake. If so, it no longer counts as an offer of training."""


@dataclass(frozen=True, kw_only=True)
class WithdrawEnrolmentRequest(Withdrawal, Revised):
    """A request to withdraw an enrolment."""
