"""Randomly assigns new members to the two arms of a trial (an A/B test of ways to welcome them)."""

import secrets
from collections.abc import Collection, Mapping, Sequence
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, Select, func, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.validation.schema import from_attributes, not_none
from services.membership.member_details.member import Member
from services.membership.welcome.trials.models import RandomAssignment, Trial
from services.membership.welcome.trials.schemas import JoiningRate, OwnTrial, TrialArm

WELCOME_PERIOD = timedelta(days=30)
"""A member who is registered longer than this after joining is left out of welcome A/B tests."""

MIN_RATE_DAYS, MAX_RATE_DAYS = 14, 90


def enrol_in_trial(session: Session, members: Sequence[Member]) -> None:
    """Enrol new members in the running A/B test of welcomes. The caller holds `lock_identities`.

    Each member's trial arm is an independent coin toss, so that nobody can predict it.
    """
    today = clock.today()
    joiners = [
        each
        for each in members
        if each.status == "member" and each.joined_on >= today - WELCOME_PERIOD
        if each.imported_on is None and each.source != "import"
    ]
    trial = session.scalar(select(Trial).filter_by(status="enrolling")) if joiners else None
    if trial is None:
        return
    last_day = today + timedelta(days=trial.days)
    for member in joiners[: trial.size - trial.enrolled]:
        trial.enrolled += 1
        assignment = RandomAssignment(
            id=uuid4(), trial_id=trial.id, member_id=member.id, number=trial.enrolled
        )
        assignment.arm, assignment.enrolled_on, assignment.last_day = (
            secrets.randbelow(2),
            today,
            last_day,
        )
        session.add(assignment)
    if trial.enrolled == trial.size:
        trial.status, trial.ends_on = "waiting", last_day + timedelta(days=1)
    session.flush()


def measure_joining_rate(session: Session) -> JoiningRate:
    """Count recent new members, over 14 to 90 days depending on how long Samtal has been in use."""
    today = clock.today()
    is_joiner = (
        Member.imported_on.is_(None),
        Member.source != "import",
        Member.previous_left_on.is_(None),
    )
    earliest = select(func.min(Member.joined_on), func.min(Member.confirmed_at)).where(*is_joiner)
    joined_on, confirmed_at = session.execute(earliest).one()
    first = max(joined_on or today, clock.day_of(confirmed_at) if confirmed_at else date.min)
    days = max(MIN_RATE_DAYS, min((today - first).days + 1, MAX_RATE_DAYS))
    query = select(func.count()).where(*is_joiner, Member.joined_on > today - timedelta(days=days))
    return JoiningRate(joiners=session.execute(query).scalar_one(), days=days)


def select_assignments(*columns: Any) -> Select[*tuple[Any, ...]]:
    """Select assignments to trial arms, earliest first, joined to `Member` after any merges."""
    chain = select(RandomAssignment.id, RandomAssignment.member_id).cte("chain", recursive=True)
    step = select(chain.c.id, Member.merged_into).join_from(
        chain, Member, Member.id == chain.c.member_id
    )
    chain = chain.union_all(step.where(Member.merged_into.is_not(None)))
    remains: ColumnElement[bool] = (Member.id == chain.c.member_id) & Member.merged_into.is_(None)
    query = select(*columns).select_from(chain).join(Member, remains)
    query = query.join(RandomAssignment, RandomAssignment.id == chain.c.id).join(
        Trial, Trial.id == RandomAssignment.trial_id
    )
    return query.order_by(Trial.started_at, RandomAssignment.number)


def arms_of(session: Session, member_ids: Collection[UUID]) -> dict[UUID, TrialArm]:
    """Return the arm (variant of the welcome) of each member whom a trial is still observing."""
    return {
        member_id: TrialArm(**trial.arms[assignment.arm])
        for member_id, assignment, trial in reversed(_counted_assignments(session, member_ids))
        if not assignment.opted_out and assignment.last_day and assignment.last_day >= clock.today()
    }


def list_own_trials(session: Session, member_id: UUID) -> list[OwnTrial]:
    """Return the running welcome trials that the member is in. Only a merge can give several."""
    return [
        from_attributes(
            OwnTrial,
            assignment,
            name=trial.name,
            arm=trial.arms[assignment.arm]["name"],
            outcome=trial.outcome,
            enrolled_on=not_none(assignment.enrolled_on),
            last_day=not_none(assignment.last_day),
        )
        for _, assignment, trial in _counted_assignments(session, [member_id])
    ]


def _counted_assignments(
    session: Session, member_ids: Collection[UUID]
) -> list[tuple[UUID, RandomAssignment, Trial]]:
    """Return each member's assignment to an arm, one per trial.

    A member who was merged from duplicates can have several in one trial. One that was opted out of
    is then used, or else the earliest.
    """
    counted: dict[tuple[UUID, UUID], tuple[UUID, RandomAssignment, Trial]] = {}
    query = select_assignments(Member.id, RandomAssignment, Trial).where(Member.id.in_(member_ids))
    for member_id, assignment, trial in session.execute(query):
        key = (member_id, trial.id)
        if key not in counted or assignment.opted_out > counted[key][1].opted_out:
            counted[key] = (member_id, assignment, trial)
    return list(counted.values())


def opt_out(session: Session, member_id: UUID) -> None:
    """Take the member out of A/B tests of the welcome for good. They get the ordinary welcome."""
    ids = session.scalars(
        select_assignments(RandomAssignment.id).where(Member.id == member_id)
    ).all()
    session.execute(
        update(RandomAssignment)
        .where(RandomAssignment.id.in_(ids))
        .values(opted_out=True, has_outcome=False)
    )


def export_trials(session: Session, _: object, member_id: UUID) -> list[Mapping[str, object]]:
    return [vars(each) for each in list_own_trials(session, member_id)]
