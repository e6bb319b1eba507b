"""Shows the progress of door-knocking by round, for one area or for all areas in and below a unit.

A round's `share` is the doors knocked on, out of the round's size. That size can differ from the
area's present `door_count`, because officers correct the doors (see `progress.py`). An area is
*uncounted* if its `door_count` is NULL.
"""

from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, Row, func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas import schemas
from services.campaign.areas.models import STATUSES, Area
from services.campaign.areas.progress import (
    COUNTS,
    CURRENT_ROUND_CONDITION,
    AreaRound,
    area_status,
    door_balance,
    round_size,
    share_knocked,
)


def rounds_of_area(session: Session, area_id: UUID) -> list[schemas.RoundResponse]:
    """Return the area's rounds that have recorded progress, in round order."""
    query = select(AreaRound, round_size()).join(Area).where(Area.id == area_id)
    return [
        _round_response(area_round, size)
        for area_round, size in session.execute(query.order_by(AreaRound.round))
    ]


def unit_progress(session: Session, tree: Tree, unit: str) -> schemas.UnitProgressResponse:
    """Return the combined progress per round of all areas in the unit's subtree."""
    unit_condition = subtree_condition(Area.unit, tree, unit)
    totals = _sum_areas(session, unit_condition)
    # If any area is uncounted, the total is too low to compute a round's share from.
    total_door_count = None if totals.uncounted else totals.door_count
    return schemas.UnitProgressResponse(
        unit=unit,
        areas=totals.free + totals.assigned + totals.done,
        free=totals.free,
        assigned=totals.assigned,
        done=totals.done,
        uncounted=totals.uncounted,
        door_count=totals.door_count,
        doors_left=totals.doors_left,
        share=share_knocked(totals.knocked, totals.size),
        rounds=_sum_rounds(session, unit_condition, total_door_count),
    )


def _sum_areas(session: Session, unit_condition: ColumnElement[bool]) -> Row[*tuple[Any, ...]]:
    """Sum the areas' doors, and count the areas by status. Each status names a column."""
    status = area_status(clock.now()).label("status")
    balance = door_balance().label("balance")
    areas = (
        select(status, Area.door_count, balance, AreaRound.doors, round_size().label("size"))
        .outerjoin(AreaRound, CURRENT_ROUND_CONDITION)
        .where(unit_condition)
        .cte()
        # Otherwise the database computes an area's status and balance again for each use below.
        .prefix_with("MATERIALIZED")
    )
    doors_left = func.sum(areas.c.balance).filter(areas.c.balance > 0)
    knocked = func.sum(areas.c.doors).filter(areas.c.door_count.is_not(None))
    query = select(
        func.coalesce(knocked, 0).label("knocked"),
        func.sum(areas.c.size).label("size"),
        func.coalesce(func.sum(areas.c.door_count), 0).label("door_count"),
        func.coalesce(doors_left, 0).label("doors_left"),
        func.count().filter(areas.c.door_count.is_(None)).label("uncounted"),
        *(func.count().filter(areas.c.status == name).label(name) for name in STATUSES),
    )
    return session.execute(query).one()


def _sum_rounds(
    session: Session, unit_condition: ColumnElement[bool], total_door_count: int | None
) -> list[schemas.RoundResponse]:
    """Sum the progress of the areas by round.

    A round's size covers all areas, also those that have no `AreaRound` row for it. For example,
    area A has 16 doors today, but had 17 in round 1. Area B has 30 doors, and no reports. The size
    of round 1 is `total_door_count`, which is 46, plus A's correction of 17 - 16, so 47.
    """
    size_correction = func.sum(round_size() - Area.door_count).label("size_correction")
    sums = [func.sum(getattr(AreaRound, name)).label(name) for name in COUNTS]
    query = (
        select(AreaRound.round, size_correction, *sums)
        .join(Area, Area.id == AreaRound.area_id)
        .where(unit_condition)
        .group_by(AreaRound.round)
        .order_by(AreaRound.round)
    )
    rounds = []
    for row in session.execute(query):
        size = None if total_door_count is None else total_door_count + row.size_correction
        rounds.append(_round_response(row, size))
    return rounds


def _round_response(
    totals: AreaRound | Row[*tuple[Any, ...]], size: int | None
) -> schemas.RoundResponse:
    return schemas.RoundResponse(
        round=totals.round,
        doors=totals.doors,
        reached=totals.reached,
        conversations=totals.conversations,
        share=share_knocked(totals.doors, size),
    )
