from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, UnitCode, Version
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.assignments.schemas import VacancyResponse
from services.membership.facts.schemas import CourseData
from services.membership.personal_data.contacts import ContactResponse
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


@dataclass(frozen=True, kw_only=True)
class ObligationData:
    obligation_id: UUID
    member_id: UUID
    kind: Annotated[str, Text(1, 40)]
    opened_on: date
    version: Version
    due_on: date | None = None
    offered_on: date | None = None


@dataclass(frozen=True, kw_only=True)
class CompletedData(CourseData):
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class AttendedData:
    member_id: UUID
    held_on: date


@dataclass(frozen=True, kw_only=True)
class Step:
    """One training step. `due_on` is the deadline for offering the training."""

    due_on: date | None
    offered_on: date | None
    completed_on: date | None


@dataclass(frozen=True, kw_only=True)
class Steps:
    introduction: Step | None
    education: Step | None
    first_activity_on: date | None


@dataclass(frozen=True, kw_only=True)
class WelcomeCall:
    """The step of calling a new member. `due_on` is a week after joining.

    `called_on` is the day of the first call, and `completed_on` that of the first conversation.
    """

    due_on: date
    called_on: date | None
    completed_on: date | None


@dataclass(frozen=True, kw_only=True)
class JourneyResponse(Steps):
    member_id: UUID
    unit: UnitCode
    asked_on: date | None
    joined_on: date
    welcome_call: WelcomeCall
    first_task_on: date | None


@dataclass(frozen=True, kw_only=True)
class WelcomeQuery(UnitPageQuery, WordsQuery, UnionQuery):
    """Filters for the list of new members. The vacancies and mentors are not filtered."""


@dataclass(frozen=True, kw_only=True)
class Newcomer(Steps):
    """A new member. `due_on` is the next deadline for offering them training."""

    member_id: UUID
    unit: UnitCode
    joined_on: date
    due_on: date | None
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class WelcomeResponse:
    """A page of new members. Every page includes all vacancies and available mentors."""

    items: list[Newcomer]
    next: str | None
    vacancies: list[VacancyResponse]
    mentor_ids: list[UUID]
