"""Counts members' completed courses and attended activities, from other services' events.

Both are counted per day in `CompletedTraining`. The first day of each kind is then stored in the
member's `Journey`. A merge moves the counts to the remaining member.

The counts are needed because events can be voided. For example, Anna attends activities on 3 May
and 10 May, so her first activity is on 3 May. Voiding that attendance makes the day's count zero,
and her first activity is then on 10 May.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from infra.database import increment_all, upsert_all
from infra.events.event import Event
from infra.validation.fields import Text, UnitCode
from services.membership.member_details.member import Member
from services.membership.welcome.onboarding import (
    ACTIVITY,
    COMPLETION_COLUMNS,
    STEPS,
    CompletedTraining,
    Journey,
    erase_journey,
)


@dataclass(frozen=True, kw_only=True)
class CourseData:
    unit: UnitCode
    kind: Annotated[str, Text(1, 40)]
    completed_on: date


@dataclass(frozen=True, kw_only=True)
class CompletedData(CourseData):
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class AttendedData:
    member_id: UUID
    held_on: date


def apply_completions(
    session: Session, events: Sequence[Event[CompletedData]], change: int = 1
) -> None:
    """Count course completions by day, and store each member's first completion.

    Pass `change=-1` to undo completions. Events about a merged member count for the survivor.
    """
    completions = [event.data for event in events if event.data.kind in STEPS]
    ids_after_merges = _lock_and_resolve_merges(
        session, {completion.member_id for completion in completions}
    )
    counts = Counter(
        (completion.member_id, completion.kind, completion.completed_on)
        for completion in completions
    )
    _count_completions(session, counts, ids_after_merges, change)


def apply_attendance(
    session: Session, events: Sequence[Event[AttendedData]], change: int = 1
) -> None:
    """Count attendance by day, and store the day of each member's first activity.

    Pass `change=-1` to undo attendance. Unknown member ids are skipped. Events about a merged
    member count for the surviving member.
    """
    ids_after_merges = _lock_and_resolve_merges(session, {event.data.member_id for event in events})
    counts = Counter(
        (event.data.member_id, ACTIVITY, event.data.held_on)
        for event in events
        if event.data.member_id in ids_after_merges
    )
    _count_completions(session, counts, ids_after_merges, change)


def _count_completions(
    session: Session,
    counts: Mapping[tuple[UUID, str, date], int],
    ids_after_merges: Mapping[UUID, UUID],
    change: int,
) -> None:
    """Add `change` times each count, and then recompute the members' first days.

    `counts` is keyed by the member id in the events, the kind and the day. `ids_after_merges` maps
    that id to the member who remains after any merges. An id that it lacks stands for itself.
    """
    removed = erased_or_merged(session, set(ids_after_merges.values()))
    rows: list[dict[str, Any]] = []
    for (recorded_for, kind, day), count in counts.items():
        member_id = ids_after_merges.get(recorded_for, recorded_for)
        if member_id not in removed:
            ids = {"member_id": member_id, "recorded_for": recorded_for}
            rows.append({**ids, "kind": kind, "completed_on": day, "count": count * change})
    lock_journeys(session, {row["member_id"] for row in rows})
    increment_all(session, CompletedTraining, rows, "count")
    for kind in COMPLETION_COLUMNS:
        members = {row["member_id"] for row in rows if row["kind"] == kind}
        _store_first_days(session, members, kind)


def _store_first_days(session: Session, members: Collection[UUID], kind: str) -> None:
    column = COMPLETION_COLUMNS[kind].key
    days = first_completions(session, members, kind)
    first_days = [{"member_id": member_id, column: days.get(member_id)} for member_id in members]
    upsert_all(session, Journey, first_days, overwrite=[column])


def first_completions(session: Session, members: Collection[UUID], kind: str) -> dict[UUID, date]:
    """Return the day on which each member first completed a course of this kind."""
    if not members:
        return {}
    query = (
        select(CompletedTraining.member_id, func.min(CompletedTraining.completed_on))
        .where(CompletedTraining.member_id.in_(members), CompletedTraining.kind == kind)
        .where(CompletedTraining.count > 0)
        .group_by(CompletedTraining.member_id)
    )
    return dict(session.execute(query).all())


def merge_journeys(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Merge one member's onboarding progress into another's.

    The earliest completion dates are kept. Training that is owed to the duplicate is dropped,
    because the training service cancels it and credits any offers to the remaining member.
    """
    _move_completions(session, from_id, into_id)
    erase_journey(session, from_id)


def move_journey_back(
    session: Session, member_id: UUID, into_id: UUID, own_ids: Collection[UUID]
) -> None:
    """Undo a merge's move of courses and attendance, from the survivor `into_id` to `member_id`.

    `own_ids` has `member_id`, and the ids of the duplicates that remain merged into that member.
    """
    _move_completions(session, into_id, member_id, CompletedTraining.recorded_for.in_(own_ids))


def _move_completions(
    session: Session, from_id: UUID, to_id: UUID, *conditions: ColumnElement[bool]
) -> None:
    moved = update(CompletedTraining).where(CompletedTraining.member_id == from_id, *conditions)
    kinds = session.scalars(moved.values(member_id=to_id).returning(CompletedTraining.kind)).all()
    for kind in sorted(set(kinds)):
        _store_first_days(session, [from_id, to_id], kind)


def _lock_and_resolve_merges(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map member ids to their ids after merges, and block further merges until the commit."""
    session.flush()
    ids = set(members)
    while True:
        query = select(Member.id, Member.merged_into).where(Member.id.in_(ids)).order_by(Member.id)
        # FOR KEY SHARE is the weakest row lock. A merge, which locks FOR UPDATE, must wait for it.
        locking = query.with_for_update(read=True, key_share=True)
        with session.connection().begin_nested() as savepoint:
            merged_into = dict(session.connection().execute(locking).all())
            targets = set(filter(None, merged_into.values()))
            if targets <= ids:
                break
            # The remaining members must be locked too. Take all locks again, to keep the id order.
            savepoint.rollback()
        ids |= targets

    def follow(member_id: UUID) -> UUID:
        target = merged_into[member_id]
        return follow(target) if target else member_id

    return {member_id: follow(member_id) for member_id in members if member_id in merged_into}


def erased_or_merged(session: Session, members: Collection[UUID]) -> set[UUID]:
    """Return the ids of the erased or merged members, so their events can be skipped."""
    if not members:
        return set()
    removed_condition = Member.status.in_(("erased", "merged"))
    return set(session.scalars(select(Member.id).where(Member.id.in_(members), removed_condition)))


def lock_journeys(session: Session, members: Collection[UUID]) -> None:
    """Lock the members' onboarding progress rows until the commit, creating any missing rows."""
    rows = [{"member_id": member} for member in members]
    # Overwriting the key with itself changes nothing, but locks an existing row.
    upsert_all(session, Journey, rows, overwrite=["member_id"])
