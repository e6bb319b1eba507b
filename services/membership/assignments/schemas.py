from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Count, Day, Flag, Id, NewId, QueryFlag, Text, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from infra.validation.text_fields import Label
from services.membership.assignments.events import ROLES, SPHERES
from services.membership.assignments.models import UNIT_KINDS_OF_ROLE
from services.membership.personal_data.contacts import Contact


@dataclass(frozen=True, kw_only=True)
class AssignmentRequest:
    """A new assignment. With a `task_id`, `title` defaults to the task's title."""

    id: Annotated[UUID, NewId()]
    member_id: Annotated[UUID, Id(required=True)]
    unit: Annotated[str, Code(required=True)]
    role: Annotated[str, Word(*ROLES, required=True)]
    title: Annotated[str | None, Label(load_default=None, allow_none=True)]
    sphere: Annotated[str | None, Word(*SPHERES, load_default=None, allow_none=True)]
    area: Annotated[str | None, Label(load_default=None, allow_none=True)]
    question: Annotated[str | None, Label(load_default=None, allow_none=True)]
    task_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]
    started_on: Annotated[date, Day(required=True)]
    mandate_until: Annotated[date | None, Day(load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class AssignmentResponse(AssignmentRequest):
    """A member's role or task in a unit.

    `grade` and `experience` are an evaluation of the role. `voided` marks an assignment that was
    entered by mistake. Lists omit voided assignments.
    """

    ended_on: Annotated[date | None, Day(allow_none=True)]
    grade: Annotated[int | None, Count(allow_none=True)]
    experience: Annotated[str | None, Text(allow_none=True)]
    voided: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class ListedAssignment(AssignmentResponse):
    contact: Contact = UNSET


@dataclass(frozen=True, kw_only=True)
class EndRequest:
    ended_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class AssignmentEvaluationRequest:
    """An evaluation of a role. Write about the role, not about the person."""

    grade: Annotated[int, Count(1, 5, required=True)]
    experience: Annotated[str | None, Label(high=1000, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class VoidRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class AssignmentsQuery(UnitPageQuery):
    role: Annotated[str | None, Word(*ROLES, load_default=None)]
    member_id: Annotated[UUID | None, Id(load_default=None)]
    open: Annotated[bool | None, QueryFlag(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class VacancyResponse:
    unit: Annotated[str, Code()]
    role: Annotated[str, Word(*UNIT_KINDS_OF_ROLE)]


@dataclass(frozen=True, kw_only=True)
class VacanciesQuery(UnitPageQuery):
    role: Annotated[str | None, Word(*UNIT_KINDS_OF_ROLE, load_default=None)]
