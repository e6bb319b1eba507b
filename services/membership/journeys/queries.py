from collections.abc import Collection
from datetime import date
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.validation.schema import from_attributes
from services.membership.assignments.queries import first_assignment_day
from services.membership.journeys.models import (
    COMPLETION_COLUMNS,
    STEPS,
    CompletedTraining,
    Journey,
    Obligation,
    OwedTraining,
)
from services.membership.journeys.schemas import JourneyResponse, Step, Steps, WelcomeCall
from services.membership.member_calls.models import TALKED_ANSWERS, WELCOME_WITHIN
from services.membership.member_calls.queries import calls_since_joining
from services.membership.members.models import Member
from services.membership.prospects.models import Prospect


def describe_journey(session: Session, member: Member) -> JourneyResponse:
    asked_on = session.scalar(select(Prospect.asked_on).where(Prospect.id == member.prospect_id))
    return from_attributes(
        JourneyResponse,
        journey_steps(session, [member.id])[member.id],
        member_id=member.id,
        unit=member.unit,
        asked_on=asked_on,
        joined_on=member.joined_on,
        welcome_call=_welcome_call(session, member),
        first_task_on=first_assignment_day(session, member.id),
    )


def journey_steps(session: Session, members: Collection[UUID]) -> dict[UUID, Steps]:
    """Return each member's onboarding steps. A step without any data is None."""
    owed = owed_training(session, members)
    query = select(Journey).where(Journey.member_id.in_(members))
    journeys = {journey.member_id: journey for journey in session.scalars(query)}
    steps = {}
    for member in members:
        journey = journeys.get(member, Journey())
        training = {
            step: _step(journey, kind, owed.get((member, kind))) for kind, step in STEPS.items()
        }
        steps[member] = Steps(first_activity_on=journey.first_activity_on, **training)
    return steps


def owed_training(
    session: Session, members: Collection[UUID]
) -> dict[tuple[UUID, str], Obligation]:
    """Return the latest training obligations, keyed by (member id, kind of training)."""
    columns = [getattr(OwedTraining, name) for name in Obligation._fields]
    rows = session.execute(select(*columns).where(OwedTraining.member_id.in_(members)))
    return {(row.member_id, row.kind): Obligation(*row) for row in rows}


def first_completions(session: Session, members: Collection[UUID], kind: str) -> dict[UUID, date]:
    """Return the day on which each member first completed a course of this kind."""
    query = (
        select(CompletedTraining.member_id, func.min(CompletedTraining.completed_on))
        .where(CompletedTraining.member_id.in_(members), CompletedTraining.kind == kind)
        .where(CompletedTraining.count > 0)
        .group_by(CompletedTraining.member_id)
    )
    return dict(session.execute(query).all())


def _welcome_call(session: Session, member: Member) -> WelcomeCall:
    calls = calls_since_joining(session, member)
    talks = [call for call in calls if call.answer in TALKED_ANSWERS]
    return WelcomeCall(
        due_on=member.joined_on + WELCOME_WITHIN,
        called_on=calls[0].called_on if calls else None,
        completed_on=talks[0].called_on if talks else None,
    )


def _step(journey: Journey, kind: str, obligation: Obligation | None) -> Step | None:
    step = Step(
        due_on=obligation.due_on if obligation else None,
        offered_on=obligation.offered_on if obligation else None,
        completed_on=getattr(journey, COMPLETION_COLUMNS[kind].key),
    )
    return step if any(vars(step).values()) else None
