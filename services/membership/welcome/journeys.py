"""Describes a member's journey: their welcome call, courses, first activity and first task.

For example, Anna answered her welcome call on 3 May, was offered member education on 10 May, and
has neither come to an activity nor taken a task. Calls and tasks are read from this service's own
tables, and the rest from the copies in `onboarding.py`.
"""

from collections.abc import Collection, Mapping
from dataclasses import asdict, dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.programme.current import PROGRAMME
from infra.validation.fields import QueryBool, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.roles.held_roles import first_role_day
from services.membership.welcome.calls import TALKED_ANSWERS, WELCOME_WITHIN, calls_since_joining
from services.membership.welcome.onboarding import (
    COMPLETION_COLUMNS,
    STEPS,
    Journey,
    Obligation,
    owed_training,
    unknown_past_condition,
)


@dataclass(frozen=True, kw_only=True)
class JourneyQuery:
    wait: QueryBool = False
    """Whether to wait for the training service's latest changes, such as an offer of a course."""


@dataclass(frozen=True, kw_only=True)
class Step:
    """The dates of one course in a member's onboarding. `due_on` is the deadline to offer it."""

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
    """A new member's welcome call, which should be made by `due_on`.

    `called_on` is the day of the first attempt, and `completed_on` the day they first answered.
    """

    due_on: date
    called_on: date | None
    completed_on: date | None


@dataclass(frozen=True, kw_only=True)
class JourneyResponse(Steps):
    """A member's onboarding steps. `has_unknown_past` means that some may predate our records."""

    member_id: UUID
    unit: UnitCode
    asked_on: date | None
    joined_on: PartialDate | None
    welcome_call: WelcomeCall | None
    first_task_on: date | None
    has_unknown_past: bool


def describe_journey(session: Session, member: Member) -> JourneyResponse:
    asked_on = session.scalar(select(Prospect.asked_on).where(Prospect.id == member.prospect_id))
    is_call_promised = bool(WELCOME_WITHIN)
    is_owed_call = is_call_promised and member.joined_precision == "day"
    return from_attributes(
        JourneyResponse,
        journey_steps(session, [member.id])[member.id],
        member_id=member.id,
        unit=member.unit,
        asked_on=asked_on,
        joined_on=member.joined,
        welcome_call=_welcome_call(session, member) if is_owed_call else None,
        has_unknown_past=bool(
            session.scalar(select(unknown_past_condition()).filter(Member.id == member.id))
        ),
        first_task_on=first_role_day(session, member.id),
    )


def journey_steps(session: Session, members: Collection[UUID]) -> dict[UUID, Steps]:
    """Return each member's onboarding steps. A step without any data is None."""
    owed = owed_training(session, members)
    query = select(Journey).where(Journey.member_id.in_(members))
    journeys = {journey.member_id: journey for journey in session.scalars(query)}
    steps = {}
    for member_id in members:
        journey = journeys.get(member_id, Journey())
        training = {
            step: _step(journey, kind, owed.get((member_id, kind))) for kind, step in STEPS.items()
        }
        steps[member_id] = Steps(first_activity_on=journey.first_activity_on, **training)
    return steps


def _welcome_call(session: Session, member: Member) -> WelcomeCall:
    calls = calls_since_joining(session, member)
    talks = [call for call in calls if call.answer in TALKED_ANSWERS]
    return WelcomeCall(
        due_on=member.joined_on + WELCOME_WITHIN,
        called_on=calls[0].called_on if calls else None,
        completed_on=talks[0].called_on if talks else None,
    )


def _step(journey: Journey, kind: str, obligation: Obligation | None) -> Step | None:
    """Return the dates of one course, or None if it has no dates or is not in the programme."""
    column_name = COMPLETION_COLUMNS[kind].key
    step = Step(
        due_on=obligation.due_on if obligation else None,
        offered_on=obligation.offered_on if obligation else None,
        completed_on=getattr(journey, column_name),
    )
    has_any_date = any((step.due_on, step.offered_on, step.completed_on))
    return step if kind in PROGRAMME.obligations and has_any_date else None


def export_journey(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    steps = asdict(journey_steps(session, [member_id])[member_id])
    return [steps] if any(steps.values()) else []
