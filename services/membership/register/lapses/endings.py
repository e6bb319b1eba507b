"""Ends all of a unit's lapsed memberships when an officer asks for it, and can undo that.

1. `start_ending` stores the request as a `LapseEnding` with the status `ending`, and lists the
   members whom it concerns, as one `EndedLapse` row each. No membership ends yet.
2. A job calls `advance_endings`, which ends a small batch at a time, so that tens of thousands
   block nobody and a restart loses nothing. When none remain, the status becomes `ended`.
3. Within 30 days, `undo_ending` can set the status to `undoing`. The same job then restores the
   memberships, and sets `undone`.

All three steps hold `lock_identities`, so they never run at the same time. `reinstate` restores a
single membership, when the person pays after all.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Annotated, Literal
from uuid import UUID

from sqlalchemy import ColumnElement, String, Uuid, delete, exists, insert, literal, select, text
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Base, Created, UtcDateTime
from infra.database.change_log import ChangeEntry, on_behalf_of
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.database.job_records import (
    job_has_failed_records,
    not_skipped_condition,
    take_batch,
    take_first,
)
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.validation.fields import NewId, StrictInt, UnitCode
from infra.validation.schema import from_attributes
from services.membership.member_details.audit_log import record
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.fee_status import (
    fees_recorded_on,
    lapsed_condition,
    last_paid_day,
    payment_recorded_condition,
)
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.departure_undo import void_departure
from services.membership.register.lapses.counts import count_by_month
from services.membership.register.lists.fees import count_fees
from services.membership.register.memberships import DepartureRequest, end_membership
from services.membership.register.notices import WITH_ADDRESS_CONDITION, old_lapse_condition
from services.membership.roles.holders import ROLE_HOLDER_CONDITION

BATCH_MEMBERS = 25
UNDO_PERIOD = timedelta(days=30)
STALE_FEES = timedelta(days=60)
"""If no payment has been recorded for this long, members may only appear to have lapsed."""

Status = Literal["ending", "ended", "undoing", "undone"]


class LapseEnding(Replayable):
    """One request to end a unit's lapsed memberships. `EndingResponse` describes the columns."""

    __tablename__ = "lapse_ending"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    count: Mapped[int]
    started_at: Mapped[datetime] = mapped_column(UtcDateTime)
    status: Mapped[Status] = mapped_column(String(10))
    ended: Mapped[int]
    restored: Mapped[int]


_RUNNING_CONDITION = LapseEnding.status.in_(("ending", "undoing"))


class EndedLapse(Base):
    """A member whom a `LapseEnding` concerns. `left_on` is None until the membership has ended."""

    __tablename__ = "ended_lapse"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    ending_id: Mapped[UUID]
    left_on: Mapped[date | None]


@dataclass(frozen=True, kw_only=True)
class EndingRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    count: Annotated[int, StrictInt(1, 1_000_000)]
    """The preview's `to_end`. The request is refused if it would end more memberships."""


@dataclass(frozen=True, kw_only=True)
class EndingResponse:
    """The progress of ending lapsed memberships, and of undoing that.

    `ended` stays below `count` if members have paid, moved, left or been appointed since the
    preview. `restored` stays below `ended` if people have since rejoined, been erased or had their
    departure changed, or if their unit has closed.
    """

    id: UUID
    unit: UnitCode
    started_at: datetime
    status: Status
    count: int
    ended: int
    restored: int


@dataclass(frozen=True, kw_only=True)
class YearOfLapses:
    year: int
    count: int


@dataclass(frozen=True, kw_only=True)
class LapsesPreview:
    """What ending a unit's lapsed memberships would do.

    It would end `to_end` memberships, of which `never_paid` have no payment at all. `years` counts
    them by the year of the departure. It skips `officers` who have lapsed, and members whose fees
    are `unknown`. `are_fees_stale` is true if no payment has been recorded for 60 days.
    `mailed` of the members would be told by mail.

    `endings` are the unit's requests of the last 30 days, newest first. They can still be undone.
    """

    lapse_months: int
    to_end: int
    mailed: int
    never_paid: int
    years: list[YearOfLapses]
    officers: int
    unknown: int
    fees_recorded_on: date | None
    are_fees_stale: bool
    endings: list[EndingResponse]


def _endable_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """SQL condition: the member is in or below the unit, has lapsed, and holds no role."""
    return subtree_condition(Member.unit, tree, unit) & lapsed_condition() & ~ROLE_HOLDER_CONDITION


def _count_to_end(session: Session, condition: ColumnElement[bool]) -> Counter[int]:
    """Count the matching members who have lapsed, by the year of their last paid day."""
    years = Counter[int]()
    for unit_month, unpaid in count_by_month(session, condition).items():
        years[unit_month.month.year] += unpaid.lapsed
    return years


def preview_lapses(session: Session, tree: Tree, unit: str) -> LapsesPreview:
    """Describe what ending the lapsed memberships in the unit and below it would do."""
    years = _count_to_end(session, _endable_condition(tree, unit))
    never_paid = _count_to_end(
        session, _endable_condition(tree, unit) & ~payment_recorded_condition()
    )
    # The scopes affect only a count that is not used here.
    fees = count_fees(session, tree, unit, scopes=())
    recorded_on = fees_recorded_on(session, tree, unit)
    endings = select(LapseEnding).filter_by(unit=unit).order_by(LapseEnding.started_at.desc())
    # A member is told by mail, unless they have no e-mail address or stopped paying long ago.
    mailed_condition = WITH_ADDRESS_CONDITION & ~old_lapse_condition(last_paid_day())
    return LapsesPreview(
        lapse_months=PROGRAMME.fees.lapse_months,
        to_end=years.total(),
        mailed=_count_to_end(session, _endable_condition(tree, unit) & mailed_condition).total(),
        never_paid=never_paid.total(),
        years=[YearOfLapses(year=year, count=count) for year, count in sorted(years.items())],
        officers=fees.lapsed_officers,
        unknown=fees.unknown,
        fees_recorded_on=recorded_on,
        are_fees_stale=recorded_on is None or recorded_on + STALE_FEES <= clock.today(),
        endings=[from_attributes(EndingResponse, ending) for ending in session.scalars(endings)],
    )


def start_ending(session: Session, tree: Tree, request: EndingRequest) -> Created[LapseEnding]:
    """Note whose memberships the job is to end.

    Raises Conflict if more have lapsed than the preview showed, or if the unit's previous ending is
    still running.
    """
    lock_identities(session)
    endable_condition = _endable_condition(tree, request.unit)
    to_end = _count_to_end(session, endable_condition).total()

    def check() -> None:
        check_open_unit(tree, request.unit, KINDS)
        running = select(LapseEnding.id).filter_by(unit=request.unit).where(_RUNNING_CONDITION)
        if session.scalar(running):
            raise Conflict("ending_running", "An earlier request is still running. Wait for it.")
        if to_end > request.count:
            raise Conflict(
                "more_lapsed", "More memberships have lapsed than `count`. Read the preview again."
            )

    status = "ending" if to_end else "ended"
    new = LapseEnding(**vars(request), started_at=clock.now(), status=status, ended=0, restored=0)
    created = create_one(
        session, new, check=check, is_replay=lambda stored: matches_request(stored, request)
    )
    if created.is_new:
        _list_members(session, created.value, endable_condition)
        # The audit entry is about the whole unit, so it has None in place of a member's id.
        record(session, "lapses_ended", created.value.unit, [None])
    return created


def _list_members(
    session: Session, ending: LapseEnding, endable_condition: ColumnElement[bool]
) -> None:
    """Store an `EndedLapse` for each member whose membership the job is to end.

    A member can have only one such row. If the district's ending has listed Eva but not reached her
    yet, her branch's new ending takes her over, and the district's ends one membership fewer.
    """
    members = select(Member.id).where(endable_condition)
    session.execute(delete(EndedLapse).where(EndedLapse.member_id.in_(members)))
    rows = members.add_columns(literal(ending.id, Uuid))
    session.execute(insert(EndedLapse).from_select(["member_id", "ending_id"], rows))


def undo_ending(session: Session, ending: LapseEnding) -> None:
    """Stop the ending, and let the job restore the memberships that it ended.

    The caller must hold `lock_identities` and the row lock on `ending`.
    """
    if ending.status in ("ending", "ended"):
        ending.status = "undoing" if ending.ended else "undone"
        # Forget the members whom the job has not reached yet.
        session.execute(delete(EndedLapse).filter_by(ending_id=ending.id, left_on=None))
        record(session, "lapses_restored", ending.unit, [None])


def find_running(session: Session) -> LapseEnding | None:
    """Return the oldest ending for which the job still has work to do."""
    query = select(LapseEnding).where(_RUNNING_CONDITION).order_by(LapseEnding.started_at)
    if job_has_failed_records():  # Only then can an ending be stuck.
        query = query.where(_not_stuck_condition())
    return take_first(session, query, id_column=LapseEnding.id)


def _not_stuck_condition() -> ColumnElement[bool]:
    """SQL condition: the job can either process one of the ending's members, or finish the ending.

    If a member makes the job fail, `take_batch` skips that member for a while. An ending with only
    such members left is stuck. It must not be marked as finished, nor hold up later endings.
    """
    has_remaining_condition = exists().where(
        EndedLapse.ending_id == LapseEnding.id,
        (LapseEnding.status == "undoing") | EndedLapse.left_on.is_(None),
    )
    has_unskipped_condition = has_remaining_condition.where(
        not_skipped_condition(EndedLapse.member_id)
    )
    return ~has_remaining_condition | has_unskipped_condition


def advance_endings(session: Session, tree: Tree) -> bool:
    """End or restore a batch of memberships. Return False if there was no batch to process."""
    lock_identities(session)
    ending = find_running(session)
    if ending is None:
        return False
    is_ending = ending.status == "ending"
    rows = _take_next_rows(session, ending)
    if not rows:
        ending.status = "ended" if is_ending else "undone"
        return False
    query = select(Member).where(Member.id.in_(rows))
    members = session.scalars(query.order_by(Member.id).with_for_update()).all()
    if is_ending:
        with _logged_for_requester(session, ending, route_name="end_lapses"):
            _end_memberships(session, tree, ending, members, rows)
    else:
        with _logged_for_requester(session, ending, route_name="undo_ended_lapses"):
            _restore_memberships(session, tree, ending, members, rows)
    return True


def _take_next_rows(session: Session, ending: LapseEnding) -> dict[UUID, EndedLapse]:
    """Return the next batch of the ending's rows, by member id."""
    if session.get_bind().dialect.name == "postgresql":
        # PostgreSQL has no statistics yet for rows that were just inserted. It may then choose a
        # bitmap scan, which reads all the ending's remaining rows in order to return one batch.
        session.execute(text("SET LOCAL enable_bitmapscan = off"))
    query = select(EndedLapse).filter_by(ending_id=ending.id).limit(BATCH_MEMBERS)
    if ending.status == "ending":
        query = query.filter_by(left_on=None)
    rows = take_batch(session, query, id_column=EndedLapse.member_id)
    return {row.member_id: row for row in rows}


def _logged_for_requester(
    session: Session, ending: LapseEnding, route_name: str
) -> AbstractContextManager[None]:
    """Make the change log name the officer who called the route, and not the job, as the author."""
    request_entry = select(ChangeEntry).filter_by(operation=route_name, record=str(ending.id))
    return on_behalf_of(session, route_name, session.scalar(request_entry))


def _end_memberships(
    session: Session,
    tree: Tree,
    ending: LapseEnding,
    members: Sequence[Member],
    rows: Mapping[UUID, EndedLapse],
) -> None:
    """End each membership on its last paid day, unless the member no longer counts as lapsed."""
    # The members are locked, so this check sees every payment that has arrived since the preview.
    query = select(Member.id, last_paid_day())
    query = query.where(Member.id.in_(rows), _endable_condition(tree, ending.unit))
    last_paid_days = dict(session.execute(query).all())
    for member in members:
        row = rows[member.id]
        day = last_paid_days.get(member.id)
        if day is None:  # The member has paid, moved, left or been appointed since.
            session.delete(row)
            continue
        if day == member.previous_left_on:
            # Two of a person's memberships cannot end on the same day.
            day += timedelta(days=1)
        row.left_on = day
        end_membership(session, member, DepartureRequest(left_on=day, reason="unpaid"))
        ending.ended += 1


def _restore_memberships(
    session: Session,
    tree: Tree,
    ending: LapseEnding,
    members: Sequence[Member],
    rows: Mapping[UUID, EndedLapse],
) -> None:
    """Void each departure, unless it has been changed since, or the member's unit has closed."""
    for member in members:
        row = rows[member.id]
        left_on = row.left_on
        is_unchanged = (member.status, member.left_on, member.reason) == ("left", left_on, "unpaid")
        if left_on and is_unchanged and tree.check_known(member.unit).open:
            void_departure(session, tree, member, left_on, require_access=lambda _: None)
            ending.restored += 1
        session.delete(row)


def reinstate(session: Session, tree: Tree, member: Member) -> None:
    """Void the departure of a locked member who has paid after all. A repeat changes nothing."""
    if member.status == "member":
        return
    left_on = member.left_on
    if left_on is None or not member.awaits_reinstatement:
        raise Conflict(
            "not_awaiting_reinstatement",
            "The membership must have ended as unpaid, and a payment must cover today. "
            "Record the payment, or ask the person to join again.",
        )
    void_departure(session, tree, member, left_on, require_access=lambda _: None)
    if confirm_member(session, member):
        record(session, "member_confirmed", member.unit, [member.id])


def delete_old_endings(session: Session) -> None:
    """Delete the endings that can no longer be undone, with their lists of members."""
    old_condition = ~_RUNNING_CONDITION & (LapseEnding.started_at < clock.now() - UNDO_PERIOD)
    ids = session.scalars(select(LapseEnding.id).where(old_condition).with_for_update()).all()
    if ids:
        session.execute(delete(EndedLapse).where(EndedLapse.ending_id.in_(ids)))
        session.execute(delete(LapseEnding).where(LapseEnding.id.in_(ids)))


def export_ended_lapse(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(EndedLapse.left_on)
    return [row._asdict() for row in session.execute(query.filter_by(member_id=member_id))]


def erase_ended_lapse(session: Session, member_id: UUID) -> None:
    session.execute(delete(EndedLapse).filter_by(member_id=member_id))
