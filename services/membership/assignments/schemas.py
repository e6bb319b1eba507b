from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import (
    Count,
    NewId,
    QueryFlag,
    UnitCode,
    Word,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from infra.validation.text_fields import Label
from services.membership.assignments.events import ROLES, SPHERES
from services.membership.personal_data.contacts import ContactResponse


@dataclass(frozen=True, kw_only=True)
class AssignmentRequest:
    """A new assignment. With a `task_id`, `title` defaults to the task's title."""

    id: NewId = field(default_factory=new_id)
    member_id: UUID
    unit: UnitCode
    role: Annotated[str, Word(*ROLES)]
    title: Annotated[str | None, Label()] = None
    sphere: Annotated[str | None, Word(*SPHERES)] = None
    area: Annotated[str | None, Label()] = None
    question: Annotated[str | None, Label()] = None
    task_id: UUID | None = None
    started_on: date
    mandate_until: date | None = None


@dataclass(frozen=True, kw_only=True)
class AssignmentResponse(AssignmentRequest):
    """A member's role or task in a unit.

    `grade` and `experience` are an evaluation of the role. `voided` marks an assignment that was
    entered by mistake. Lists omit voided assignments.
    """

    ended_on: date | None
    grade: int | None
    experience: str | None
    voided: bool


@dataclass(frozen=True, kw_only=True)
class ListedAssignment(AssignmentResponse):
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class EndRequest:
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class AssignmentEvaluationRequest:
    """An evaluation of a role. Write about the role, not about the person."""

    grade: Annotated[int, Count(1, 5)]
    experience: Annotated[str | None, Label(high=1000)] = None


@dataclass(frozen=True, kw_only=True)
class VoidRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class AssignmentsQuery(UnitPageQuery):
    """Filters for assignments. `own` selects those of the unit itself, not of its descendants.

    `children` selects those of the units directly below. `posts` selects roles that give rights,
    and `tasks` selects volunteer tasks.
    """

    own: QueryFlag | None = None
    children: QueryFlag | None = None
    posts: QueryFlag | None = None
    tasks: QueryFlag | None = None
    role: Annotated[str | None, Word(*ROLES)] = None
    member_id: UUID | None = None
    open: QueryFlag | None = None
