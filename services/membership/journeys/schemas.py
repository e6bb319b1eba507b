from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Data, Day, Id, Text
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, nested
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

    due_on: Annotated[date | None, Day(allow_none=True)]
    offered_on: Annotated[date | None, Day(allow_none=True)]
    completed_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class Steps:
    introduction: Annotated[Step | None, nested(Step, allow_none=True)]
    education: Annotated[Step | None, nested(Step, allow_none=True)]
    first_activity_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class JourneyResponse(Steps):
    member_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    asked_on: Annotated[date | None, Day(allow_none=True)]
    joined_on: Annotated[date, Day()]
    first_task_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class WelcomeQuery(UnitPageQuery, WordsQuery, UnionQuery):
    """Filters for the list of new members. The vacancies and mentors are not filtered."""


@dataclass(frozen=True, kw_only=True)
class Newcomer(Steps):
    """A new member. `due_on` is the next deadline for offering them training."""

    member_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    joined_on: Annotated[date, Day()]
    due_on: Annotated[date | None, Day(allow_none=True)]
    contact: Contact = UNSET


@dataclass(frozen=True, kw_only=True)
class WelcomeResponse:
    """A page of new members. Every page includes all vacancies and available mentors."""

    items: Annotated[list[Newcomer], fields.List(nested(Newcomer))]
    next: Annotated[str | None, Text(allow_none=True)]
    vacancies: Annotated[list[VacancyResponse], fields.List(nested(VacancyResponse))]
    mentor_ids: Annotated[list[UUID], fields.List(Id())]
