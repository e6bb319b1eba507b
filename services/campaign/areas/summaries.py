"""Loads and locks areas without their polygons, for the requests that phones send most often."""

from collections.abc import Collection
from dataclasses import dataclass
from typing import cast
from uuid import UUID

from sqlalchemy import Table, bindparam, select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import MAX_DOOR_COUNT
from services.campaign.member_merges import lock_merges

# Phones run this query constantly, and Core tables are faster than ORM classes.
AREA_COLUMNS = cast("Table", Area.__table__).c
SUMMARIES_QUERY = (
    select(AREA_COLUMNS.id, AREA_COLUMNS.unit, AREA_COLUMNS.door_count, AREA_COLUMNS.round)
    .where(AREA_COLUMNS.id.in_(bindparam("area_ids", expanding=True)))
    # Lock rows in a fixed order to avoid deadlocks.
    .order_by(AREA_COLUMNS.id)
)


@dataclass(frozen=True, slots=True)
class AreaSummary:
    """An area without its polygon, which is large."""

    id: UUID
    unit: str
    door_count: int | None
    round: int

    @property
    def max_door_count(self) -> int:
        return self.door_count or MAX_DOOR_COUNT


def area_summaries(
    session: Session, area_ids: Collection[UUID], *, lock: bool = False
) -> dict[UUID, AreaSummary]:
    """Return a summary of each area, by area id.

    If `lock` is true, the area rows are locked until the transaction ends. Until it ends, no visits
    can be logged in those areas, and no members can be merged.
    """
    if lock:
        lock_merges(session)
    query = SUMMARIES_QUERY.with_for_update() if lock else SUMMARIES_QUERY
    rows = session.execute(query, {"area_ids": area_ids})
    return {row.id: AreaSummary(*row) for row in rows}


def get_area_summary(session: Session, area_id: UUID, *, lock: bool = False) -> AreaSummary:
    area = area_summaries(session, [area_id], lock=lock).get(area_id)
    if area is None:
        raise NotFound("There is no such area.")
    return area
