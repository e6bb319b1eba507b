"""Starts, ends and describes trials, which are A/B tests of ways to welcome new members.

Every change calls `lock_identities`, so that no member is enrolled while a trial is changing.
"""

from dataclasses import asdict, replace
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.database.job_records import take_batch
from infra.database.queries import get_row
from infra.domain.privacy.cell_suppression import MIN_PEOPLE
from infra.domain.programme.current import PROGRAMME
from infra.errors import Conflict, invalid
from infra.validation.schema import from_attributes
from services.membership.member_details.identities import lock_identities
from services.membership.welcome.calls import WELCOME_WITHIN
from services.membership.welcome.trials.comparison import compare_shares
from services.membership.welcome.trials.counting import count_groups, note_payments
from services.membership.welcome.trials.models import RUNNING, RandomAssignment, Status, Trial
from services.membership.welcome.trials.schemas import Group, TrialArm, TrialRequest, TrialResponse


def start_trial(session: Session, request: TrialRequest) -> tuple[Trial, bool]:
    """Start an A/B test, whose settings cannot be changed afterwards. Returns (trial, created)."""

    def check() -> None:
        if request.outcome == "did_introduction" and not PROGRAMME.introduction:
            raise invalid("outcome", "The programme has no introduction. Choose another outcome.")
        if not WELCOME_WITHIN and any(arm.instruction for arm in request.arms):
            raise invalid("arms", "The programme has no welcome call. Leave out `instruction`.")
        if session.scalar(select(Trial.id).filter_by(status="enrolling")):
            raise Conflict(
                "other_trial_enrolling",
                "Another trial is enrolling members. Wait until it is full, or stop it.",
            )

    def is_replay(stored: Trial) -> bool:
        return all(getattr(stored, name) == value for name, value in plan.items())

    lock_identities(session)
    plan = asdict(request)
    trial = Trial(**plan, started_at=clock.now(), status="enrolling", enrolled=0, groups=[])
    return create_one(session, trial, check=check, is_replay=is_replay)


def stop_trial(session: Session, trial_id: UUID) -> Trial:
    """End an A/B test early. It gets no result, so that nobody can stop it when it looks good."""
    lock_identities(session)
    trial = get_row(session, Trial, trial_id, lock=True)
    if trial.status != "stopped":
        if trial.ends_on is not None and trial.ends_on <= clock.today():
            raise Conflict(
                "already_ended", "The trial has reached its end, and can no longer be stopped."
            )
        trial.ends_on = clock.today()
        _freeze(session, trial, "stopped", count_groups(session, trial))
    return trial


def advance_trials(session: Session) -> None:
    """Record fee payments in running A/B tests, and finalise the tests that have ended."""
    if session.scalar(select(Trial.id).where(Trial.status.in_(RUNNING)).limit(1)) is None:
        return
    lock_identities(session)
    note_payments(session)
    due = select(Trial).where(Trial.status == "waiting", Trial.ends_on <= clock.today())
    for trial in take_batch(session, due, Trial.id):
        groups = count_groups(session, trial, with_outcomes=True)
        if any(group.counted < MIN_PEOPLE for group in groups):
            groups = [replace(group, with_outcome=None) for group in groups]
        _freeze(session, trial, "finished", groups)


def _freeze(session: Session, trial: Trial, status: Status, groups: list[Group]) -> None:
    """Store the trial's final counts, and delete the record of who was in which arm."""
    trial.status, trial.groups = status, [asdict(group) for group in groups]
    session.execute(delete(RandomAssignment).filter_by(trial_id=trial.id))


def describe_trial(session: Session, trial: Trial) -> TrialResponse:
    if trial.status in RUNNING:
        groups = [replace(group, erased=None) for group in count_groups(session, trial)]
    else:
        groups = [Group(**group) for group in trial.groups]
    shares = [(each.with_outcome, each.counted) for each in groups if each.with_outcome is not None]
    return from_attributes(
        TrialResponse,
        trial,
        arms=[TrialArm(**arm) for arm in trial.arms],
        started_on=clock.day_of(trial.started_at),
        groups=groups,
        difference=compare_shares(*shares, hoped=trial.hoped_points / 100) if shares else None,
    )
