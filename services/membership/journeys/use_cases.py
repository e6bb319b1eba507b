from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.database import increment_all, upsert_all
from infra.events.event import Event
from services.membership.journeys.models import (
    COMPLETION_COLUMNS,
    STEPS,
    CompletedTraining,
    Journey,
    Obligation,
    OwedTraining,
)
from services.membership.journeys.queries import (
    first_completions,
    journey_steps,
    owed_training,
)
from services.membership.journeys.schemas import AttendedData, CompletedData, ObligationData
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault


def apply_obligations(session: Session, events: Iterable[Event[ObligationData]]) -> None:
    obligations = [Obligation(**vars(event.data)) for event in events if event.data.kind in STEPS]
    removed = _removed_members(session, {each.member_id for each in obligations})
    store_owed_training(session, [each for each in obligations if each.member_id not in removed])


def apply_completions(
    session: Session, events: Iterable[Event[CompletedData]], change: int = 1
) -> None:
    """Count course completions by day, and store each member's first completion.

    Pass `change=-1` to undo completions. Events may arrive in any order.
    """
    counts = Counter(
        (event.data.member_id, event.data.kind, event.data.completed_on)
        for event in events
        if event.data.kind in STEPS
    )
    _count_completions(session, counts, change)


def _count_completions(
    session: Session, counts: Mapping[tuple[UUID, str, date], int], change: int
) -> None:
    removed = _removed_members(session, {member_id for member_id, _, _ in counts})
    rows: list[dict[str, Any]] = [
        {"member_id": member_id, "kind": kind, "completed_on": day, "count": count * change}
        for (member_id, kind, day), count in counts.items()
        if member_id not in removed
    ]
    _lock_journeys(session, {row["member_id"] for row in rows})
    increment_all(session, CompletedTraining, rows, "count")
    for kind, column in COMPLETION_COLUMNS.items():
        members = {row["member_id"] for row in rows if row["kind"] == kind}
        days = first_completions(session, members, kind)
        first_days = [{"member_id": each, column.key: days.get(each)} for each in members]
        upsert_all(session, Journey, first_days, column.key)


def apply_attendance(
    session: Session, events: Sequence[Event[AttendedData]], change: int = 1
) -> None:
    """Count attendance by day, and store the day of each member's first activity.

    Pass `change=-1` to undo attendance. Unknown member ids are skipped. Events about a merged
    member count for the surviving member.
    """
    current_ids = _current_ids(session, {event.data.member_id for event in events})
    counts = Counter(
        (current_ids[event.data.member_id], "activity", event.data.held_on)
        for event in events
        if event.data.member_id in current_ids
    )
    _count_completions(session, counts, change)


def _current_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map the known members to their ids after merges. Merging them waits for the commit."""
    query = select(Member.id, Member.merged_into).where(Member.id.in_(members)).order_by(Member.id)
    rows = session.execute(query.with_for_update(read=True, key_share=True)).all()
    targets = {row.merged_into for row in rows if row.merged_into}
    survivors = _current_ids(session, targets) if targets else {}
    return {row.id: survivors.get(row.merged_into, row.id) for row in rows}


def store_owed_training(session: Session, obligations: Sequence[Obligation]) -> None:
    """Store each member's latest training obligation of each kind.

    This also updates the member's next deadline for a training offer.
    """
    members = {each.member_id for each in obligations}
    _lock_journeys(session, members)
    owed = owed_training(session, members)
    changed = {}
    for obligation in obligations:
        key = (obligation.member_id, obligation.kind)
        if key not in owed or obligation.order() > owed[key].order():
            owed[key] = changed[key] = obligation
    rows = [obligation._asdict() for obligation in changed.values()]
    upsert_all(session, OwedTraining, rows, *Obligation._fields[2:])
    due_days: dict[UUID, list[date]] = defaultdict(list)
    for obligation in owed.values():
        days = due_days[obligation.member_id]
        if obligation.offered_on is None and obligation.due_on is not None:
            days.append(obligation.due_on)
    next_days = [
        {"member_id": member, "next_due_on": min(days, default=None)}
        for member, days in due_days.items()
    ]
    upsert_all(session, Journey, next_days, "next_due_on")


def store_first_days(
    session: Session, column: InstrumentedAttribute[date | None], days: Iterable[tuple[UUID, date]]
) -> None:
    """Store each member's earliest date in the given `Journey` column.

    A date that is already stored is replaced only by an earlier date.
    """
    first_days: dict[UUID, date] = {}
    for member, day in days:
        first_days[member] = min(day, first_days.get(member, day))
    for member in _removed_members(session, first_days):
        del first_days[member]
    _lock_journeys(session, first_days)
    query = select(Journey.member_id, column).where(Journey.member_id.in_(first_days))
    for member, stored_day in session.execute(query):
        if stored_day is not None and stored_day <= first_days[member]:
            del first_days[member]
    rows = [{"member_id": member, column.key: day} for member, day in first_days.items()]
    upsert_all(session, Journey, rows, column.key)


def export_journey(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    steps = asdict(journey_steps(session, [member_id])[member_id])
    return [steps] if any(steps.values()) else []


def erase_journey(session: Session, member_id: UUID) -> None:
    for model in (Journey, OwedTraining, CompletedTraining):
        session.execute(delete(model).where(model.member_id == member_id))


def erase_owed_training(session: Session, member_id: UUID, opened_on: date) -> None:
    """Delete the training obligations created when the member joined on `opened_on`."""
    of_join = (OwedTraining.member_id == member_id) & (OwedTraining.opened_on == opened_on)
    session.execute(delete(OwedTraining).where(of_join))


def merge_journeys(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Merge one member's onboarding progress into another's.

    The earliest completion dates and the newest training obligations are kept.
    """
    owed = owed_training(session, [from_id]).values()
    store_owed_training(session, [each._replace(member_id=into_id) for each in owed])
    names = ("kind", "completed_on", "count")
    query = select(CompletedTraining).where(CompletedTraining.member_id == from_id)
    completed = [
        {"member_id": into_id, **{name: getattr(row, name) for name in names}}
        for row in session.scalars(query)
    ]
    increment_all(session, CompletedTraining, completed, "count")
    for column in COMPLETION_COLUMNS.values():
        day = session.scalar(select(column).where(Journey.member_id == from_id))
        if day is not None:
            store_first_days(session, column, [(into_id, day)])
    erase_journey(session, from_id)


def _lock_journeys(session: Session, members: Collection[UUID]) -> None:
    """Lock the members' `Journey` rows until the commit, creating any that are missing."""
    upsert_all(session, Journey, [{"member_id": member} for member in members], "member_id")


def _removed_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    """Return the ids of the erased or merged members, so their events can be skipped."""
    if not members:
        return set()
    removed = Member.status.in_(("erased", "merged"))
    return set(session.scalars(select(Member.id).where(Member.id.in_(members), removed)))
