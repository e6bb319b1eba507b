from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.ids import new_id
from infra.validation.fields import (
    NewId,
    QueryCount,
    QueryFlag,
    UnitCode,
    Word,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, provided_fields
from infra.validation.text_fields import Label
from services.membership.assignments.events import SPHERES
from services.membership.fields import CONSENT_PERIOD, VocabularyWords
from services.membership.vocabulary.filters import InterestQuery
from services.membership.vocabulary.schemas import VocabularyText


@dataclass(frozen=True, kw_only=True)
class TaskRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    title: Annotated[str, Label()]
    interests: VocabularyWords = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class OpenTasksQuery(UnitPageQuery, InterestQuery):
    """Filters for unassigned tasks.

    With `competence`, `member_ids` lists members who have that competence, regardless of their
    interests.
    """

    competence: VocabularyText | None = None


@dataclass(frozen=True, kw_only=True)
class TaskPatch:
    """A partial update. Omitted fields are left unchanged."""

    title: Annotated[str, Label()] = UNSET
    interests: VocabularyWords = UNSET

    def __post_init__(self) -> None:
        if not provided_fields(self):
            raise ValidationError("Send at least one field.")


@dataclass(frozen=True, kw_only=True)
class WithdrawTaskRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class OpenTaskResponse:
    """An unassigned task.

    `member_ids` lists suitable members. `truncated` is true if there are more.
    """

    id: UUID
    unit: UnitCode
    title: str
    interests: list[str]
    member_ids: list[UUID]
    truncated: bool


@dataclass(frozen=True, kw_only=True)
class WillingnessRequest:
    """Whether a member is willing to be considered for tasks and for elected posts."""

    tasks: bool
    posts: bool
    consent_at: Annotated[datetime, CONSENT_PERIOD]


@dataclass(frozen=True, kw_only=True)
class WillingnessResponse(WillingnessRequest):
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class WillingQuery(UnitPageQuery):
    """Filters for willing members. `tasks` and `posts` select by what they agreed to."""

    tasks: QueryFlag | None = None
    posts: QueryFlag | None = None
    competence: VocabularyText | None = None
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class WillingMember:
    """A member who agreed to be considered for tasks, elected posts or both.

    `assignments` counts the roles and tasks that they hold in the listed units. The name requires
    the `X-Purpose` header and the `membership:names` scope.
    """

    member_id: UUID
    unit: UnitCode
    tasks: bool
    posts: bool
    consent_at: datetime
    interests: list[str]
    competences: list[str]
    assignments: int
    name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class TaskCounts:
    """The length of each list of tasks, mentors and nominations.

    `willing` members agreed to tasks, and `candidates` to elected posts. `ending_mandates` end
    within twelve months. `committee` counts the seats in nominating committees.
    """

    open_tasks: int
    held_tasks: int
    ended_tasks: int
    willing: int
    mentors: int
    mentorships: int
    elected_posts: int
    ending_mandates: int
    candidates: int
    committee: int


@dataclass(frozen=True, kw_only=True)
class NominationsQuery(UnitPageQuery):
    """Selects the mandates that end within `months` months."""

    months: Annotated[int, QueryCount(0, 120)] = 12


@dataclass(frozen=True, kw_only=True)
class Mandate:
    """The name requires the `X-Purpose` header and the `membership:names` scope."""

    id: UUID
    unit: UnitCode
    title: str
    sphere: Annotated[str, Word(*SPHERES)]
    member_id: UUID
    mandate_until: date
    name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class Candidates:
    """The candidates who have one competence.

    `members` is their total number. `member_ids` lists up to 50 of them.
    """

    competence: str
    members: int
    member_ids: list[UUID]


@dataclass(frozen=True, kw_only=True)
class Holders:
    """The number of elected officials, with demographic statistics.

    `young`, `union` and `women` are fractions of those officials. `women` considers only officials
    who stated their gender. The fractions are null below district level, or if the group is too
    small to publish.
    """

    members: int
    young: float | None
    union: float | None
    women: float | None


@dataclass(frozen=True, kw_only=True)
class NominationsResponse:
    """A page of mandates. Every page includes the same `candidates` and `holders`."""

    items: list[Mandate]
    next: str | None
    candidates: list[Candidates]
    holders: Holders
