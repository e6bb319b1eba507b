from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, UnitCode, Version
from services.membership.facts.schemas import CourseData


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
