from dataclasses import dataclass
from datetime import date
from typing import Annotated, Literal
from uuid import UUID

from infra.validation.fields import UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.journeys.schemas import Step
from services.membership.member_calls.models import ANSWERS
from services.membership.members.events import SOURCES
from services.membership.personal_data.contacts import ContactResponse
from services.membership.prospects.schemas import Wish

ListName = Literal["prospects", "newcomers", "fees", "leaving", "done", "requests"]


@dataclass(frozen=True, kw_only=True)
class CallListQuery(UnitPageQuery):
    """Selects one of the lists that `GET /call-list/counts` describes."""

    list: ListName = "prospects"


@dataclass(frozen=True, kw_only=True)
class CallCounts:
    """The number of people on each list.

    `prospects`, `newcomers` and `fees` are due for a call. `leaving` said that they want to leave.
    `done` were called or offered training in the last 30 days, and need no call now.
    `requests` are the prospects from the public form whom nobody has called, so they can be spam.
    """

    prospects: int
    newcomers: int
    fees: int
    leaving: int
    done: int
    requests: int


@dataclass(frozen=True, kw_only=True)
class LatestCall:
    """The latest call. For a prospect, `id` is that of an ask.

    `caller_name` needs a purpose. It is null if a system recorded the call, or if the officer has
    been erased or has a protected identity.
    """

    id: UUID
    called_on: date
    answer: Annotated[str, Word(*ANSWERS, "declined", "joined")]
    caller_name: str | None


@dataclass(frozen=True, kw_only=True)
class FirstTask:
    """A member's earliest open local task. `id` is that of the assignment."""

    id: UUID
    unit: UnitCode
    title: str | None
    started_on: date


@dataclass(frozen=True, kw_only=True)
class OpenMentorship:
    id: UUID
    unit: UnitCode
    mentor_id: UUID
    started_on: date


@dataclass(frozen=True, kw_only=True)
class ProspectToCall:
    source: Annotated[str, Word(*SOURCES)]
    registered_on: date
    declined: bool
    wishes: list[Wish]


@dataclass(frozen=True, kw_only=True)
class MemberToCall:
    """`fee_due_on` is the day on which the fee expires, if that is past or within 30 days.

    `welcome_due_on` is a week after joining, while a new member still waits for the welcome call.
    """

    joined_on: date
    left: bool
    fee_due_on: date | None
    welcome_due_on: date | None
    interests: list[str]
    introduction: Step | None
    education: Step | None
    task: FirstTask | None
    mentorship: OpenMentorship | None


@dataclass(frozen=True, kw_only=True)
class PersonToCall:
    """A prospect or a member: one of the two fields is null.

    `branch_name` names the branch that contains the person's unit, or else that unit.
    `email_bounced` means that the current address does not work, so ask for a new one.
    `do_not_call` is the person's own choice, and keeps them off the lists that are due for a call.
    """

    id: UUID
    unit: UnitCode
    branch_name: str
    call: LatestCall | None
    prospect: ProspectToCall | None
    member: MemberToCall | None
    email_bounced: bool
    do_not_call: bool
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class FoundPeople:
    """Up to 50 members and 50 prospects. If `truncated` is true, narrow the search."""

    items: list[PersonToCall]
    truncated: bool


@dataclass(frozen=True, kw_only=True)
class Mentor:
    """A member who holds the role of mentor in `unit`, and has `mentees` open mentorships."""

    member_id: UUID
    unit: UnitCode
    mentees: int
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class MentorsResponse:
    mentors: list[Mentor]
