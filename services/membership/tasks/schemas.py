from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.ids import new_id
from infra.validation.fields import (
    NewId,
    QueryCount,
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
class NominationsQuery(UnitPageQuery):
    """Selects the mandates that end within `months` months."""

    months: Annotated[int, QueryCount(0, 120)] = 12


@dataclass(frozen=True, kw_only=True)
class Mandate:
    id: UUID
    unit: UnitCode
    title: str
    sphere: Annotated[str, Word(*SPHERES)]
    member_id: UUID
    mandate_until: date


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
