"""Ends all of a unit's lapsed memberships when an officer asks for it, and can undo that.

1. `start_ending` stores the request as a `LapseEnding` with the status `ending`, and lists the
   members whom it concerns, as one `EndedLapse` row each. No membership ends yet.
2. The job in `ending_job.py` ends a small batch at a time, so that tens of thousands
   block nobody and a restart loses nothing. When none remain, the status becomes `ended`.
3. Within 30 days, `undo_ending` can set the status to `undoing`. The same job then restores the
   memberships, and sets `undone`.

All three steps hold `lock_identities`, so they never run at the same time.
"""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Annotated, Literal
from uuid import UUID

from sqlalchemy import ColumnElement, String, Uuid, delete, insert, literal, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Base, Created, UtcDateTime
from infra.database.idempotent_create import Replayable, create_one, matches_request
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import KINDS, Tree, check_open_unit
from infra.validation.fields import NewId, StrictInt, UnitCode
from services.membership.member_details.audit_log import record
from services.membership.member_details.fee_status import (
    lapsed_condition,
)
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.lapses.counts import count_by_month
from services.membership.roles.holders import ROLE_HOLDER_CONDITION

UNDO_PERIOD = timedelta(days=30)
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


RUNNING_CONDITION = LapseEnding.status.in_(("ending", "undoing"))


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


def endable_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    """SQL condition: the member is in or below the unit, has lapsed, and holds no role."""
    return subtree_condition(Member.unit, tree, unit) & lapsed_condition() & ~ROLE_HOLDER_CONDITION


def count_to_end(session: Session, condition: ColumnElement[bool]) -> Counter[int]:
    """Count the matching members who have lapsed, by the year of their last paid day."""
    years = Counter[int]()
    for unit_month, unpaid in count_by_month(session, condition).items():
        years[unit_month.month.year] += unpaid.lapsed
    return years


def start_ending(session: Session, tree: Tree, request: EndingRequest) -> Created[LapseEnding]:
    """Note whose memberships the job is to end.

    Raises Conflict if more have lapsed than the preview showed, or if the unit's previous ending is
    still running.
    """
    lock_identities(session)
    listed_condition = endable_condition(tree, request.unit)
    to_end = count_to_end(session, listed_condition).total()

    def check() -> None:
        check_open_unit(tree, request.unit, KINDS)
        running = select(LapseEnding.id).filter_by(unit=request.unit).where(RUNNING_CONDITION)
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
        _list_members(session, created.value, listed_condition)
        # The audit entry is about the whole unit, so it has None in place of a member's id.
        record(session, "lapses_ended", created.value.unit, [None])
    return created


def _list_members(
    session: Session, ending: LapseEnding, listed_condition: ColumnElement[bool]
) -> None:
    """Store an `EndedLapse` for each member whose membership the job is to end.

    A member can have only one such row. If the district's ending has listed Eva but not reached her
    yet, her branch's new ending takes her over, and the district's ends one membership fewer.
    """
    members = select(Member.id).where(listed_condition)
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


def delete_old_endings(session: Session) -> None:
    """Delete the endings that can no longer be undone, with their lists of members."""
    old_condition = ~RUNNING_CONDITION & (LapseEnding.started_at < clock.now() - UNDO_PERIOD)
    ids = session.scalars(select(LapseEnding.id).where(old_condition).with_for_update()).all()
    if ids:
        session.execute(delete(EndedLapse).where(EndedLapse.ending_id.in_(ids)))
        session.execute(delete(LapseEnding).where(LapseEnding.id.in_(ids)))


def export_ended_lapse(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(EndedLapse.left_on)
    return [row._asdict() for row in session.execute(query.filter_by(member_id=member_id))]


def erase_ended_lapse(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(EndedLapse).where(EndedLapse.member_id.in_(member_ids)))
