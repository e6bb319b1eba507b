"""Keeps the totals of an area's rounds, and computes whether the area is free, assigned or done.

A round's progress is the doors knocked on, out of the round's size. The size is normally the area's
`door_count`, but an officer can correct an area's doors, and visits that were made must still fit:

1. An area has 20 doors, and volunteers knock on 15 in round 1. The round's size is 20.
2. An officer removes 4 doors, of which 1 was visited. The area now has 16 doors, but the visited
   door still belongs to the round, so the size is 17, and 2 doors are left.
3. Round 2 begins, with the size 16. Round 1 stores its size of 17, which no longer changes.

If nobody has counted an area's doors, its `door_count` is NULL, and so are the size of its current
round and the number of doors left.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, ForeignKey, Integer, case, column, exists, func, select, table
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, increment_all
from services.campaign.areas.doors import list_next_doors
from services.campaign.areas.models import RETURN_LATER, Area, AreaAssignment, Door

ASSIGNMENT_IN_ROUND_CONDITION = (AreaAssignment.area_id == Area.id) & (
    AreaAssignment.round == Area.round
)
COUNTS = ("doors", "reached", "conversations")
# The model cannot be imported, because its module needs this one.
TALLIES = table("tally", column("assignment_id"), column(RETURN_LATER), column("voided_at"))


def area_status(since: datetime) -> ColumnElement[str]:
    """Return the SQL expression for an area's status: `assigned`, `done` or `free`.

    An area is `assigned` if any of its assignments ends after `since`. That is normally now, but a
    backdated hand-out passes its start, because the area must have been free ever since.
    """
    end = func.coalesce(AreaAssignment.ended_at, AreaAssignment.until)
    assigned_condition = (
        exists().where(AreaAssignment.area_id == Area.id, end > since).correlate(Area)
    )
    done_condition = exists().where(
        ASSIGNMENT_IN_ROUND_CONDITION, AreaAssignment.release_reason == "done"
    )
    return case(
        (assigned_condition, "assigned"), (done_condition.correlate(Area), "done"), else_="free"
    )


class AreaRound(Base):
    """The totals of one door-knocking round in an area.

    `doors` counts the doors knocked on, and `reached` counts the doors that were answered. When
    volunteers report only totals, a door that is knocked on twice counts twice.

    `door_count` is the number of doors that the round had. It is set when the next round begins.

    `outcomes_deleted` is set once the per-door outcomes have been deleted. The round then accepts
    no more visits.
    """

    __tablename__ = "area_round"

    area_id: Mapped[UUID] = mapped_column(ForeignKey(Area.id), primary_key=True)
    round: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    doors: Mapped[int]
    reached: Mapped[int]
    conversations: Mapped[int]
    door_count: Mapped[int | None]
    outcomes_deleted: Mapped[bool]


CURRENT_ROUND_CONDITION = (AreaRound.area_id == Area.id) & (AreaRound.round == Area.round)


def round_size() -> ColumnElement[int | None]:
    """SQL for a round's size, in a query that joins `Area` and `AreaRound`.

    An ended round has stored its size. The current round's size is the area's doors, plus those
    that were visited in the round and then removed.
    """
    removed_condition = Door.ordinal.is_(None)
    removed_visited_doors = (
        # Cast the count, or PostgreSQL would return a sum of such counts as a decimal.
        select(func.count().cast(Integer))
        .where(Door.area_id == AreaRound.area_id, Door.round == AreaRound.round, removed_condition)
        .correlate(AreaRound)
        .scalar_subquery()
    )
    return func.coalesce(AreaRound.door_count, Area.door_count + removed_visited_doors)


def share_knocked(doors: int, size: int | None) -> float | None:
    """Return the share of a round's doors that are knocked on, or None if its size is unknown."""
    # A tally may count a door twice, and the number of doors may have been lowered.
    return round(min(1.0, doors / size), 4) if size else None


def doors_left_in_round() -> ColumnElement[int]:
    """SQL for the doors that are unvisited, or that a volunteer is to come back to.

    Outer join `AreaRound` on CURRENT_ROUND_CONDITION. A round has no `AreaRound` row until its
    first report, and all the area's doors are then left.
    """
    left = door_balance()
    return case((left < 0, 0), else_=left)


def door_balance() -> ColumnElement[int | None]:
    """SQL for `doors_left_in_round`, but negative if tallies have counted too many doors twice."""
    knocked = func.coalesce(AreaRound.doors, 0)
    return round_size() - knocked + _doors_to_return_to()


def _doors_to_return_to() -> ColumnElement[int]:
    """SQL for the doors with the outcome `return_later` in an area's current round.

    A tally names no door, so its door stays in this number. The second visit instead adds to the
    doors knocked on, which has the same effect on the doors left.
    """
    listed = select(func.count().cast(Integer)).where(
        Door.area_id == Area.id,
        Door.round == Area.round,
        Door.ordinal.is_not(None),
        Door.outcome == RETURN_LATER,
    )
    return listed.correlate(Area).scalar_subquery() + _tallied_to_return_to()


def _tallied_to_return_to(*conditions: ColumnElement[bool]) -> ColumnElement[int]:
    tallied = select(func.coalesce(func.sum(TALLIES.c.return_later), 0).cast(Integer)).where(
        ASSIGNMENT_IN_ROUND_CONDITION,
        TALLIES.c.assignment_id == AreaAssignment.id,
        TALLIES.c.voided_at.is_(None),
        *conditions,
    )
    return tallied.correlate(Area).scalar_subquery()


def has_waiting_doors(session: Session, area: Area, assignment: AreaAssignment) -> bool:
    """Return whether a door is known to need a visit when the area's current assignment ends.

    A tally that is merely short of `door_count` does not show that, since the count may be a guess.
    """
    if assignment.mode == "visits":
        return bool(list_next_doors(session, area, 1))
    if area.door_count is None:
        # Nothing shows whether anybody has come back, so only this volunteer's doors count.
        waiting_condition = _tallied_to_return_to(AreaAssignment.id == assignment.id) > 0
    else:
        waiting_condition = (_doors_to_return_to() > 0) & (doors_left_in_round() > 0)
    query = select(Area.id).outerjoin(AreaRound, CURRENT_ROUND_CONDITION)
    return session.scalar(query.where(Area.id == area.id, waiting_condition)) is not None


class RoundProgress(NamedTuple):
    """The amounts to add to the totals of an area's door-knocking round."""

    area_id: UUID
    round: int
    doors: int
    reached: int
    conversations: int


def add_progress(session: Session, increments: Iterable[RoundProgress]) -> None:
    """Add the amounts to their rounds' totals. A round's first amounts create its row."""
    sums: defaultdict[tuple[UUID, int], Counter[str]] = defaultdict(Counter)
    for increment in increments:
        counts = {name: getattr(increment, name) for name in COUNTS}
        sums[increment.area_id, increment.round].update(counts)
    rows = [
        {"area_id": area_id, "round": number, **counts}
        for (area_id, number), counts in sums.items()
    ]
    increment_all(session, AreaRound, rows, *COUNTS)


def advance_round(session: Session, area: Area) -> None:
    """Store the current round's size, and begin the next round of the locked area."""
    query = (
        select(AreaRound, round_size())
        .join(Area, CURRENT_ROUND_CONDITION)
        .where(Area.id == area.id)
    )
    row = session.execute(query).one_or_none()
    # A round without reports has no row in which to store the size.
    if row is not None:
        ending_round, size = row
        ending_round.door_count = size
    area.round += 1
