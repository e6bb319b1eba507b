"""Tracks a new member's onboarding: welcome call, courses, first activity and voluntary task.

The API calls this progress a "journey". Calls and tasks are in this service's own tables, but
courses and attendance belong to other services, whose events keep three tables here current:

- `OwedTraining` copies the training service's obligations, such as "offer Anna member education by
  1 September". `ObligationData` is an obligation in an event, and `Obligation` is one in memory.
- `CompletedTraining` counts each member's completed courses, and attended activities, per day.
- `Journey` has one row per member, with the earliest dates in those two tables.

The counts are needed because events can be voided. For example, Anna attends activities on 3 May
and 10 May, so her first activity is on 3 May. Voiding that attendance makes the day's count zero,
and her first activity is then on 10 May.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import date
from typing import Annotated, Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, String, and_, delete, extract, func, or_, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, increment_all, upsert_all
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.validation.fields import Text, UnitCode, Version
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.roles.held_roles import first_role_day
from services.membership.welcome.calls import TALKED_ANSWERS, WELCOME_WITHIN, calls_since_joining

STEPS = {"digital_introduction": "introduction", "member_education": "education"}
"""Maps each kind of training to its step in a new member's onboarding."""


ACTIVITY = "activity"
"""The `kind` under which `CompletedTraining` counts attendance at activities."""

NEW_MEMBER_MONTHS = 6
OWED_MONTHS = 12
"""For how many months after joining a member is listed as waiting for an offer of training."""


NO_DUE_DAY = date(9999, 12, 31)
"""Stands in for a missing deadline, so that it sorts last."""

SECONDS_PER_MONTH = 2_629_800
"""An average month. Both SQLite and PostgreSQL can compare dates as seconds."""


class Obligation(NamedTuple):
    """Training that the party must offer a member, as reported by the training service."""

    member_id: UUID
    kind: str
    obligation_id: UUID
    opened_on: date
    version: int
    due_on: date | None
    offered_on: date | None

    def order(self) -> tuple[date, str, int]:
        """Return a sort key that is greater for newer obligations of the same kind."""
        return self.opened_on, str(self.obligation_id), self.version


class Journey(Base):
    """A new member's progress since joining.

    `next_due_on` is the next deadline for offering the member training.
    """

    __tablename__ = "journey"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    next_due_on: Mapped[date | None]
    introduction_completed_on: Mapped[date | None]
    education_completed_on: Mapped[date | None]
    first_activity_on: Mapped[date | None]


class OwedTraining(Base):
    """Training that the party must offer a member. Only the latest of each kind is stored."""

    __tablename__ = "journey_owed"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40), primary_key=True)
    obligation_id: Mapped[UUID]
    opened_on: Mapped[date]
    version: Mapped[int]
    due_on: Mapped[date | None]
    offered_on: Mapped[date | None]


class CompletedTraining(Base):
    """The number of course completions per member, course kind and day.

    Attendance at activities has the kind "activity". Voided completions are subtracted.
    `recorded_for` is the member whom the events named. A merge changes only `member_id`.
    """

    __tablename__ = "journey_completion"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    recorded_for: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40), primary_key=True)
    completed_on: Mapped[date] = mapped_column(primary_key=True)
    count: Mapped[int]


COMPLETION_COLUMNS = {
    "digital_introduction": Journey.introduction_completed_on,
    "member_education": Journey.education_completed_on,
    ACTIVITY: Journey.first_activity_on,
}
"""Maps each `kind` in `CompletedTraining` to the journey's column for its first day."""


def new_member_condition() -> ColumnElement[bool]:
    """SQL condition: the member joined in the last six months, or still awaits a course offer.

    Nobody matches after OWED_MONTHS. The query must outer-join `Journey`.
    """
    since = clock.add_months(clock.today(), -NEW_MEMBER_MONTHS)
    owed_since = clock.add_months(clock.today(), -OWED_MONTHS)
    return and_(
        Member.joined_on >= owed_since,
        ~Member.has_code_name,
        or_(Member.joined_on >= since, Journey.next_due_on.is_not(None)),
    )


def unknown_past_condition() -> ColumnElement[bool]:
    """SQL condition: the member was imported long after joining, or their join date is unknown.

    An imported register does not say who was called, took a course or came to an activity.
    """
    imported_condition = Member.imported_on.is_not(None) | (Member.source == "import")
    # A member with the source `import` can lack `imported_on`. Then assume the latest day, today.
    entered_on = func.coalesce(Member.imported_on, clock.today())
    seconds_as_member = extract("epoch", entered_on) - extract("epoch", Member.joined_on)
    long_before_condition = seconds_as_member > NEW_MEMBER_MONTHS * SECONDS_PER_MONTH
    return (Member.joined_precision == "unknown") | (imported_condition & long_before_condition)


@dataclass(frozen=True, kw_only=True)
class CourseData:
    unit: UnitCode
    kind: Annotated[str, Text(1, 40)]
    completed_on: date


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
    is_owed_call = WELCOME_WITHIN and member.joined_precision == "day"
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
    if not members:
        return {}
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
    """Return the dates of one course, or None if it has none or the programme lacks it."""
    column_name = COMPLETION_COLUMNS[kind].key
    step = Step(
        due_on=obligation.due_on if obligation else None,
        offered_on=obligation.offered_on if obligation else None,
        completed_on=getattr(journey, column_name),
    )
    has_any_date = step.due_on or step.offered_on or step.completed_on
    return step if kind in PROGRAMME.obligations and has_any_date else None


def apply_obligations(session: Session, events: Iterable[Event[ObligationData]]) -> None:
    """Copy the obligations that the training service has opened, met or reopened."""
    obligations = [Obligation(**vars(event.data)) for event in events if event.data.kind in STEPS]
    removed = _removed_members(session, {obligation.member_id for obligation in obligations})
    store_owed_training(
        session, [obligation for obligation in obligations if obligation.member_id not in removed]
    )


def apply_completions(
    session: Session, events: Sequence[Event[CompletedData]], change: int = 1
) -> None:
    """Count course completions by day, and store each member's first completion.

    Pass `change=-1` to undo completions. Events about a merged member count for the survivor.
    """
    completions = [event.data for event in events if event.data.kind in STEPS]
    current_ids = _current_ids(session, {completion.member_id for completion in completions})
    counts = Counter(
        (completion.member_id, completion.kind, completion.completed_on)
        for completion in completions
    )
    _count_completions(session, counts, current_ids, change)


def _count_completions(
    session: Session,
    counts: Mapping[tuple[UUID, str, date], int],
    current_ids: Mapping[UUID, UUID],
    change: int,
) -> None:
    """Add `change` times each count, and then recompute the members' first days.

    `counts` is keyed by the member id in the events, the kind and the day. `current_ids` maps that
    id to the member who remains after any merges.
    """
    removed = _removed_members(session, set(current_ids.values()))
    rows: list[dict[str, Any]] = []
    for (recorded_for, kind, day), count in counts.items():
        member_id = current_ids.get(recorded_for, recorded_for)
        if member_id not in removed:
            ids = {"member_id": member_id, "recorded_for": recorded_for}
            rows.append({**ids, "kind": kind, "completed_on": day, "count": count * change})
    _lock_journeys(session, {row["member_id"] for row in rows})
    increment_all(session, CompletedTraining, rows, "count")
    for kind in COMPLETION_COLUMNS:
        members = {row["member_id"] for row in rows if row["kind"] == kind}
        _store_first_days(session, members, kind)


def _store_first_days(session: Session, members: Collection[UUID], kind: str) -> None:
    column = COMPLETION_COLUMNS[kind].key
    days = first_completions(session, members, kind)
    first_days = [{"member_id": member_id, column: days.get(member_id)} for member_id in members]
    upsert_all(session, Journey, first_days, overwrite=[column])


def apply_attendance(
    session: Session, events: Sequence[Event[AttendedData]], change: int = 1
) -> None:
    """Count attendance by day, and store the day of each member's first activity.

    Pass `change=-1` to undo attendance. Unknown member ids are skipped. Events about a merged
    member count for the surviving member.
    """
    current_ids = _current_ids(session, {event.data.member_id for event in events})
    counts = Counter(
        (event.data.member_id, ACTIVITY, event.data.held_on)
        for event in events
        if event.data.member_id in current_ids
    )
    _count_completions(session, counts, current_ids, change)


def _current_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map member ids to their ids after merges, and block further merges until the commit."""
    query = select(Member.id, Member.merged_into).where(Member.id.in_(members)).order_by(Member.id)
    # FOR KEY SHARE is the weakest row lock. A merge, which locks FOR UPDATE, must wait for it.
    rows = session.execute(query.with_for_update(read=True, key_share=True)).all()
    targets = {row.merged_into for row in rows if row.merged_into}
    survivors = _current_ids(session, targets) if targets else {}
    return {row.id: survivors.get(row.merged_into, row.id) for row in rows}


def store_owed_training(session: Session, obligations: Sequence[Obligation]) -> None:
    """Store each member's latest training obligation of each kind.

    Events can arrive out of order, so an obligation replaces only an older one. This also updates
    the member's next deadline for a training offer.
    """
    members = {obligation.member_id for obligation in obligations}
    _lock_journeys(session, members)
    owed = owed_training(session, members)
    changed = {}
    for obligation in obligations:
        key = (obligation.member_id, obligation.kind)
        if key not in owed or obligation.order() > owed[key].order():
            owed[key] = obligation
            changed[key] = obligation
    rows = [obligation._asdict() for obligation in changed.values()]
    columns = [name for name in Obligation._fields if name not in ("member_id", "kind")]
    upsert_all(session, OwedTraining, rows, overwrite=columns)
    _store_next_deadlines(session, owed.values())


def _store_next_deadlines(session: Session, obligations: Collection[Obligation]) -> None:
    """Store each member's earliest deadline for an offer, or None if every offer has been made."""
    deadlines: dict[UUID, list[date]] = {obligation.member_id: [] for obligation in obligations}
    for obligation in obligations:
        if obligation.offered_on is None and obligation.due_on is not None:
            deadlines[obligation.member_id].append(obligation.due_on)
    rows = [
        {"member_id": member_id, "next_due_on": min(days, default=None)}
        for member_id, days in deadlines.items()
    ]
    upsert_all(session, Journey, rows, overwrite=["next_due_on"])


def export_journey(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    steps = asdict(journey_steps(session, [member_id])[member_id])
    return [steps] if any(steps.values()) else []


def erase_journey(session: Session, member_id: UUID) -> None:
    for model in (Journey, OwedTraining, CompletedTraining):
        session.execute(delete(model).where(model.member_id == member_id))


def erase_owed_training(session: Session, member_id: UUID, opened_on: date) -> None:
    """Delete the duties to offer a member training that arose from joining on `opened_on`."""
    same_membership_condition = (OwedTraining.member_id == member_id) & (
        OwedTraining.opened_on == opened_on
    )
    session.execute(delete(OwedTraining).where(same_membership_condition))


def merge_journeys(session: Session, from_id: UUID, into_id: UUID) -> None:
    """Merge one member's onboarding progress into another's.

    The earliest completion dates are kept. Training that is owed to the duplicate is dropped,
    because the training service cancels it and credits any offers to the remaining member.
    """
    _move_completions(session, from_id, into_id)
    erase_journey(session, from_id)


def return_journey(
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


def _lock_journeys(session: Session, members: Collection[UUID]) -> None:
    """Lock the members' onboarding progress rows until the commit, creating any missing rows."""
    rows = [{"member_id": member} for member in members]
    # Overwriting the key with itself changes nothing, but locks an existing row.
    upsert_all(session, Journey, rows, overwrite=["member_id"])


def _removed_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    """Return the ids of the erased or merged members, so their events can be skipped."""
    if not members:
        return set()
    removed_condition = Member.status.in_(("erased", "merged"))
    return set(session.scalars(select(Member.id).where(Member.id.in_(members), removed_condition)))
