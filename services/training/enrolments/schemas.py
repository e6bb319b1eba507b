from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Count, Flag, Id, Items, Moment, NewId, Word
from infra.validation.query_strings import Paging
from infra.validation.schema import nested
from services.training.enrolments.models import STATES

MAX_MEMBERS = 1000


@dataclass(frozen=True, kw_only=True)
class EnrolRequest:
    member_ids: Annotated[list[UUID], Items(Id(), MAX_MEMBERS, 1, distinct=True, required=True)]


@dataclass(frozen=True, kw_only=True)
class EnrolmentResponse:
    """An enrolment in a course session.

    `number` is its position in the order of enrolment. `member_id` is null for an erased member.
    """

    member_id: Annotated[UUID | None, Id(allow_none=True)]
    number: Annotated[int, Count(1)]
    state: Annotated[str, Word(*STATES)]
    enrolled_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class EnrolledResponse:
    """The enrolments, in the same order as the members in the request."""

    items: Annotated[list[EnrolmentResponse], fields.List(nested(EnrolmentResponse))]


@dataclass(frozen=True, kw_only=True)
class EnrolmentsQuery(Paging):
    state: Annotated[str | None, Word(*STATES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class WithdrawEnrolmentRequest:
    """A request to withdraw an enrolment.

    Enrolling a member in a required course can also record a training offer. By default, the offer
    stays when the enrolment is withdrawn. If `mistake` is true, the offer is withdrawn too.
    """

    mistake: Annotated[bool, Flag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class SessionReviewRequest:
    id: Annotated[UUID, NewId()]
    member_id: Annotated[UUID, Id(required=True)]
    grade: Annotated[int, Count(1, 5, required=True)]


@dataclass(frozen=True, kw_only=True)
class SessionReviewResponse(SessionReviewRequest):
    session_id: Annotated[UUID, Id()]
