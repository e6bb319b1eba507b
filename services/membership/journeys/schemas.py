from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import Code, Count, Data, Day, Id, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.assignments.schemas import VacancyResponse
from services.membership.personal_data.contacts import Contact
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


class ObligationData(Data):
    obligation_id = Id(required=True)
    member_id = Id(required=True)
    kind = Text(high=40, required=True)
    opened_on = Day(required=True)
    version = Count(1, required=True)
    due_on = Day(load_default=None)
    offered_on = Day(load_default=None)


class CompletedData(Data):
    member_id = Id(required=True)
    unit = Code(required=True)
    kind = Text(high=40, required=True)
    completed_on = Day(required=True)


class AttendedData(Data):
    member_id = Id(required=True)
    held_on = Day(required=True)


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
class JourneyResponse(Steps):
    member_id: UUID
    unit: UnitCode
    asked_on: date | None
    joined_on: date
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
    contact: Contact = UNSET


@dataclass(frozen=True, kw_only=True)
class WelcomeResponse:
    """A page of new members. Every page includes all vacancies and available mentors."""

    items: list[Newcomer]
    next: str | None
    vacancies: list[VacancyResponse]
    mentor_ids: list[UUID]
