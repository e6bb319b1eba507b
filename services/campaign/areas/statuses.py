"""SQL expressions for an area's status in its current round.

Officers' lists and the hand-out to volunteers use the same rule, so they always agree.
"""

from datetime import datetime

from sqlalchemy import ColumnElement, case, exists, func

from services.campaign.areas.models import Area, AreaAssignment

IN_CURRENT_ROUND = (AreaAssignment.area_id == Area.id) & (AreaAssignment.round == Area.round)


def area_status(since: datetime) -> ColumnElement[str]:
    """Return the SQL expression for an area's status: `assigned`, `done` or `free`.

    An area is `assigned` if it has an assignment after the given time.
    """
    end = func.coalesce(AreaAssignment.ended_at, AreaAssignment.until)
    is_assigned = exists().where(AreaAssignment.area_id == Area.id, end > since).correlate(Area)
    is_done = exists().where(IN_CURRENT_ROUND, AreaAssignment.release_reason == "done")
    return case((is_assigned, "assigned"), (is_done.correlate(Area), "done"), else_="free")
