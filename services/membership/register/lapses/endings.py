"""Ends all of a unit's lapsed memberships when an officer asks for it, and can undo that.

The request only notes whom it concerns. A job then ends the memberships in small batches, so that
tens of thousands block nobody, and a restart loses nothing. Every change calls `lock_identities`.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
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
from services.membership.register.corrections import void_departure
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
    return subtree_condition(Member.unit, tree, unit) & lapsed_condition() & ~ROLE_HOLDER_CONDITION


def _count_to_end(session: Session, condition: ColumnElement[bool]) -> Counter[int]:
    years = Counter[int]()
    for (_, month), (_, lapsed) in count_by_month(session, condition).items():
        years[month.year] += lapsed
    return years


def preview_lapses(session: Session, tree: Tree, unit: str) -> LapsesPreview:
    """Describe what ending the lapsed memberships in the unit and below it would do."""
    years = _count_to_end(session, _endable_condition(tree, unit))
    never_paid = _count_to_end(
        session, _endable_condition(tree, unit) & ~payment_recorded_condition()
    )
    fees = count_fees(session, tree, unit, ())
    recorded_on = fees_recorded_on(session, tree, unit)
    endings = select(LapseEnding).filter_by(unit=unit).order_by(LapseEnding.started_at.desc())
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
        if session.scalar(
            select(LapseEnding.id).filter_by(unit=request.unit).where(_RUNNING_CONDITION)
        ):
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
        ending = created.value
        members = select(Member.id).where(endable_condition)
        session.execute(delete(EndedLapse).where(EndedLapse.member_id.in_(members)))
        rows = members.add_columns(literal(ending.id, Uuid))
        session.execute(insert(EndedLapse).from_select(["member_id", "ending_id"], rows))
        record(session, "lapses_ended", ending.unit, [None])
    return created


def undo_ending(session: Session, ending: LapseEnding) -> None:
    """Stop the ending, and let the job restore the memberships that it ended. Lock it first."""
    if ending.status in ("ending", "ended"):
        ending.status = "undoing" if ending.ended else "undone"
        session.execute(delete(EndedLapse).filter_by(ending_id=ending.id, left_on=None))
        record(session, "lapses_restored", ending.unit, [None])


def find_running(session: Session) -> LapseEnding | None:
    """Return the oldest ending for which the job still has work to do.

    An ending whose remaining members are all skipped stays unfinished, and lets later endings pass.
    """
    query = select(LapseEnding).where(_RUNNING_CONDITION).order_by(LapseEnding.started_at)
    if job_has_failed_records():
        remaining_condition = exists().where(
            EndedLapse.ending_id == LapseEnding.id,
            (LapseEnding.status == "undoing") | EndedLapse.left_on.is_(None),
        )
        query = query.where(
            ~remaining_condition
            | remaining_condition.where(not_skipped_condition(EndedLapse.member_id))
        )
    return take_first(session, query, id_column=LapseEnding.id)


def advance_endings(session: Session, tree: Tree) -> bool:
    """End or restore a batch of memberships. Return False if there was no batch to process."""
    lock_identities(session)
    if (ending := find_running(session)) is None:
        return False
    is_ending = ending.status == "ending"
    if session.get_bind().dialect.name == "postgresql":
        # Until the new rows are analysed, a bitmap scan looks cheap, but it reads all that wait.
        session.execute(text("SET LOCAL enable_bitmapscan = off"))
    query = select(EndedLapse).filter_by(ending_id=ending.id).limit(BATCH_MEMBERS)
    rows = take_batch(
        session,
        query.filter_by(left_on=None) if is_ending else query,
        id_column=EndedLapse.member_id,
    )
    if not rows:
        ending.status = "ended" if is_ending else "undone"
        return False
    by_member = {row.member_id: row for row in rows}
    members = select(Member).where(Member.id.in_(by_member))
    locked = session.scalars(members.order_by(Member.id).with_for_update()).all()
    operation = "end_lapses" if is_ending else "undo_ended_lapses"
    order = select(ChangeEntry).filter_by(operation=operation, record=str(ending.id))
    with on_behalf_of(session, operation, session.scalar(order)):
        (_end if is_ending else _restore)(session, tree, ending, locked, by_member)
    return True


def _end(
    session: Session,
    tree: Tree,
    ending: LapseEnding,
    members: Sequence[Member],
    rows: Mapping[UUID, EndedLapse],
) -> None:
    # The members are locked, so this check sees every payment that has arrived since the preview.
    query = select(Member.id, last_paid_day())
    days = dict(
        session.execute(
            query.where(Member.id.in_(rows), _endable_condition(tree, ending.unit))
        ).all()
    )
    for member in members:
        row = rows[member.id]
        if (day := days.get(member.id)) is None:
            session.delete(row)
            continue
        if day == member.previous_left_on:
            # Two of a person's memberships cannot end on the same day.
            day += timedelta(days=1)
        row.left_on = day
        end_membership(session, member, DepartureRequest(left_on=day, reason="unpaid"))
        ending.ended += 1


def _restore(
    session: Session,
    tree: Tree,
    ending: LapseEnding,
    members: Sequence[Member],
    rows: Mapping[UUID, EndedLapse],
) -> None:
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
    if not (member.awaits_reinstatement and (left_on := member.left_on)):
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
    if ids := session.scalars(select(LapseEnding.id).where(old_condition).with_for_update()).all():
        session.execute(delete(EndedLapse).where(EndedLapse.ending_id.in_(ids)))
        session.execute(delete(LapseEnding).where(LapseEnding.id.in_(ids)))


def export_ended_lapse(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(EndedLapse.left_on)
    return [row._asdict() for row in session.execute(query.filter_by(member_id=member_id))]


def erase_ended_lapse(session: Session, member_id: UUID) -> None:
    session.execute(delete(EndedLapse).filter_by(member_id=member_id))
