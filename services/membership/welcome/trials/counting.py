"""Counts the members and outcomes in each arm of an A/B trial of how new members are welcomed."""

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, Row, delete, exists, false, func, or_, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.chunks import in_chunks
from services.membership.member_details.contact_flags import has_bounced
from services.membership.member_details.fee_status import is_overdue, last_paid_day
from services.membership.member_details.member import Member, PastMembership
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import TALKED_ANSWERS, MemberCall
from services.membership.welcome.onboarding import CompletedTraining
from services.membership.welcome.trials.models import RandomAssignment, Trial
from services.membership.welcome.trials.random_assignments import select_assignments
from services.membership.welcome.trials.schemas import Group

FLAGS = ("opted_out", "was_called", "was_reached", "has_address", "has_outcome")
UPDATE_BATCH_SIZE = 1000

Person = Row[*tuple[Any, ...]]


def count_groups(session: Session, trial: Trial, *, with_outcomes: bool = False) -> list[Group]:
    """Count each trial arm's members and outcomes by assignment, whatever treatment they got."""
    outcome = _has_outcome(trial.outcome) if with_outcomes else false()
    people = _read_people(session, outcome, RandomAssignment.trial_id == trial.id)
    stored = select(RandomAssignment.arm, *(getattr(RandomAssignment, name) for name in FLAGS))
    erased = session.execute(stored.filter_by(trial_id=trial.id, member_id=None)).all()
    groups = []
    for arm in range(len(trial.arms)):
        enrolled = [each for each in (*people, *erased) if each.arm == arm]
        counted = [each for each in enrolled if not each.opted_out]
        group = Group(
            enrolled=len(enrolled),
            opted_out=len(enrolled) - len(counted),
            counted=len(counted),
            called=sum(each.was_called for each in counted),
            reached=sum(each.was_reached for each in counted),
            with_address=sum(each.has_address for each in counted),
            erased=sum(each.arm == arm for each in erased),
            with_outcome=sum(each.has_outcome for each in counted) if with_outcomes else None,
        )
        groups.append(group)
    return groups


def note_payments(session: Session) -> None:
    """In trials whose outcome is paying the fee, mark the members who paid in time."""
    is_new = (
        Trial.outcome == "paid",
        ~RandomAssignment.has_outcome,
        ~RandomAssignment.opted_out,
        _has_outcome("paid"),
    )
    paid = session.scalars(select_assignments(RandomAssignment.id).where(*is_new)).all()
    for ids in in_chunks(paid, UPDATE_BATCH_SIZE):
        session.execute(
            update(RandomAssignment).where(RandomAssignment.id.in_(ids)).values(has_outcome=True)
        )


def erase_random_assignments(session: Session, member_id: UUID) -> None:
    """Anonymise an erased member's place in a trial, but keep them in their trial arm's counts.

    Dropping them would favour an arm that makes people leave. Call this before the member's calls,
    courses and roles are erased, because their outcome is computed from those.
    """
    is_own = Member.id == member_id
    assignments = session.execute(
        select_assignments(RandomAssignment.id, Trial).where(is_own)
    ).all()
    for trial in {trial for _, trial in assignments}:
        outcome = _has_outcome(trial.outcome) & ~RandomAssignment.opted_out
        [person] = _read_people(session, outcome, is_own, RandomAssignment.trial_id == trial.id)
        flags = {name: getattr(person, name) for name in FLAGS}
        cleared = dict.fromkeys(("member_id", "number", "enrolled_on", "last_day"))
        session.execute(update(RandomAssignment).filter_by(id=person.id).values(**flags, **cleared))
    if assignments:
        extra_from_merges = (
            RandomAssignment.id.in_([assignment_id for assignment_id, _ in assignments]),
            RandomAssignment.member_id.is_not(None),
        )
        session.execute(delete(RandomAssignment).where(*extra_from_merges))


def _read_people(
    session: Session, outcome: ColumnElement[bool], *conditions: ColumnElement[bool]
) -> Sequence[Person]:
    """Return one row per enrolled person, with their trial arm, calls and outcome."""
    call = (MemberCall.member_id, MemberCall.called_on, ~MemberCall.voided)
    has_address = Member.email_index.is_not(None) & ~has_bounced(Member.id, Member.email_index)
    query = select_assignments(
        RandomAssignment.id,
        RandomAssignment.arm,
        RandomAssignment.opted_out,
        Member.id.label("member_id"),
        _in_time(*call).label("was_called"),
        _in_time(*call, MemberCall.answer.in_(TALKED_ANSWERS)).label("was_reached"),
        has_address.label("has_address"),
        outcome.label("has_outcome"),
    )
    people: dict[UUID, Person] = {}
    for row in session.execute(query.where(*conditions)):
        # A merge can give a person several assignments. An opt-out wins, or else the earliest.
        if row.member_id not in people or row.opted_out > people[row.member_id].opted_out:
            people[row.member_id] = row
    return list(people.values())


def _has_outcome(outcome: str) -> ColumnElement[bool]:
    done = CompletedTraining
    completion = (done.member_id, done.completed_on, done.count > 0)
    is_running = RandomAssignment.last_day >= clock.today()
    is_paid = Member.paid_until.is_not(None) & (Member.paid_until >= RandomAssignment.enrolled_on)
    # Earlier versions cleared `paid_until` on rejoining, but the earlier payment still counts.
    has_rejoined = Member.previous_left_on.is_not(None) & (
        Member.previous_left_on >= RandomAssignment.enrolled_on
    )
    # An activity on the day of enrolment is usually the one at which the member joined.
    is_later_activity = (done.kind == "activity") & (
        done.completed_on > RandomAssignment.enrolled_on
    )
    was_member = exists().where(PastMembership.member_id == Member.id, _covers(PastMembership))
    # A result is final, so it cannot wait for the lapse period or for an officer to end the
    # membership. An overdue fee therefore counts as the departure that it will become.
    stopped_paying = func.coalesce(
        is_overdue() & (last_paid_day() <= RandomAssignment.last_day), False
    )
    return {
        "did_introduction": _in_time(*completion, done.kind == "digital_introduction"),
        "attended": _in_time(*completion, is_later_activity),
        "took_task": _in_time(HeldRole.member_id, HeldRole.started_on, ~HeldRole.voided),
        "paid": or_(is_paid & is_running, RandomAssignment.has_outcome & (is_paid | has_rejoined)),
        "stayed": (_covers(Member) & ~stopped_paying) | was_member,
    }[outcome]


def _in_time(member_id: Any, day: Any, *rules: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: the member has a row whose `day` is in their trial observation period.

    The period starts on enrolment in the trial, so correcting the joining date cannot move it.
    """
    return exists().where(
        member_id == Member.id,
        day.between(RandomAssignment.enrolled_on, RandomAssignment.last_day),
        *rules,
    )


def _covers(membership: type[Member | PastMembership]) -> ColumnElement[bool]:
    is_open = or_(membership.left_on.is_(None), membership.left_on > RandomAssignment.last_day)
    return (membership.joined_on <= RandomAssignment.last_day) & is_open
