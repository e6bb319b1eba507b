"""Computes whether an area is free, assigned or done, and how many doors have been visited."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, ForeignKey, Integer, case, exists, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, increment_all
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas import schemas
from services.campaign.areas.models import STATUSES, Area, AreaAssignment, Door

ASSIGNMENT_IN_ROUND_CONDITION = (AreaAssignment.area_id == Area.id) & (
    AreaAssignment.round == Area.round
)
COUNTS = ("doors", "reached", "conversations")


def area_status(since: datetime) -> ColumnElement[str]:
    """Return the SQL expression for an area's status: `assigned`, `done` or `free`.

    An area is `assigned` if any of its assignments ends after `since`.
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
_REMOVED_AFTER_VISIT = (
    # PostgreSQL would return the sum of uncast counts as a decimal.
    select(func.count().cast(Integer))
    .where(Door.area_id == AreaRound.area_id, Door.round == AreaRound.round, Door.ordinal.is_(None))
    .correlate(AreaRound)
    .scalar_subquery()
)
_ROUND_DOORS = func.coalesce(AreaRound.door_count, Area.door_count + _REMOVED_AFTER_VISIT)
_UNVISITED = _ROUND_DOORS - func.coalesce(AreaRound.doors, 0)
DOORS_LEFT = case((_UNVISITED < 0, 0), else_=_UNVISITED)
"""SQL for an area's unvisited doors.

The query must outer join `AreaRound` on CURRENT_ROUND_CONDITION.
"""


class RoundProgress(NamedTuple):
    """The amounts to add to the totals of an area's door-knocking round."""

    area_id: UUID
    round: int
    doors: int
    reached: int
    conversations: int


def add_progress(session: Session, increments: Iterable[RoundProgress]) -> None:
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
    """Store the current round's number of doors, and begin the next round of the locked area."""
    query = (
        select(AreaRound, _ROUND_DOORS)
        .join(Area, CURRENT_ROUND_CONDITION)
        .where(Area.id == area.id)
    )
    for ended, door_count in session.execute(query).all():
        ended.door_count = door_count
    area.round += 1


def rounds_of_area(session: Session, area_id: UUID) -> list[schemas.RoundResponse]:
    """Return the area's rounds that have recorded progress, in round order."""
    query = select(AreaRound, _ROUND_DOORS).join(Area).where(Area.id == area_id)
    return [
        _response(
            area_round.round,
            door_count,
            area_round.doors,
            area_round.reached,
            area_round.conversations,
        )
        for area_round, door_count in session.execute(query.order_by(AreaRound.round))
    ]


def unit_progress(session: Session, tree: Tree, unit: str) -> schemas.UnitProgressResponse:
    """Return the combined progress per round of all areas in the unit's subtree."""
    unit_condition = subtree_condition(Area.unit, tree, unit)
    status = area_status(clock.now()).label("status")
    areas = (
        select(status, Area.door_count, DOORS_LEFT.label("doors_left"))
        .outerjoin(AreaRound, CURRENT_ROUND_CONDITION)
        .where(unit_condition)
        .subquery()
    )
    totals = select(
        func.coalesce(func.sum(areas.c.door_count), 0),
        func.coalesce(func.sum(areas.c.doors_left), 0),
        func.count().filter(areas.c.door_count.is_(None)),
        *(func.count().filter(areas.c.status == counted_status) for counted_status in STATUSES),
    )
    sums = [func.sum(getattr(AreaRound, name)) for name in COUNTS]
    rounds = (
        select(AreaRound.round, func.sum(_ROUND_DOORS - Area.door_count), *sums)
        .join(Area, Area.id == AreaRound.area_id)
        .where(unit_condition)
        .group_by(AreaRound.round)
        .order_by(AreaRound.round)
    )
    door_count, doors_left, uncounted, free, assigned, done = session.execute(totals).one()
    return schemas.UnitProgressResponse(
        unit=unit,
        areas=free + assigned + done,
        free=free,
        assigned=assigned,
        done=done,
        uncounted=uncounted,
        door_count=door_count,
        doors_left=doors_left,
        rounds=[
            _response(number, None if uncounted else door_count + difference, *counts)
            for number, difference, *counts in session.execute(rounds)
        ],
    )


def _response(
    number: int, door_count: int | None, doors: int, reached: int, conversations: int
) -> schemas.RoundResponse:
    return schemas.RoundResponse(
        round=number,
        doors=doors,
        reached=reached,
        conversations=conversations,
        # A tally may count a door twice, and the number of doors may have been lowered.
        share=round(min(1.0, doors / door_count), 4) if door_count else None,
    )
