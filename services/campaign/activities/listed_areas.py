"""Keeps the areas that a door-knocking activity lists in step with the areas that exist.

`Activity.areas` is a JSON list of ids, so no foreign key does this.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.programme.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.areas.models import Area


def lock_and_check_areas(session: Session, tree: Tree, activity: Activity) -> None:
    query = select(Area.id).where(
        Area.id.in_([UUID(area_id) for area_id in activity.areas]),
        Area.unit.in_(tree.subtree(activity.unit)),
    )
    # The lock keeps the areas from being deleted before the activity is stored.
    query = query.order_by(Area.id).with_for_update(read=True, key_share=True)
    if len(session.scalars(query).all()) < len(activity.areas):
        raise invalid("areas", "The unit, with those below it, has no such area. Check the ids.")


def unlist_areas_unless_planned(session: Session, area_ids: Collection[UUID]) -> None:
    """Remove areas from the `areas` of held and cancelled activities. The areas must be locked.

    Raises Conflict if a planned activity lists one of them.
    """
    removed = {str(area_id) for area_id in area_ids}
    lists = select(Activity.id, Activity.areas).where(func.json_array_length(Activity.areas) > 0)
    listing_ids = [row.id for row in session.execute(lists) if removed.intersection(row.areas)]
    lists_area_condition = Activity.id.in_(listing_ids)
    query = select(Activity).where(lists_area_condition, Activity.status != "planned")
    for activity in session.scalars(query.order_by(Activity.id).with_for_update()).all():
        activity.areas = [listed_id for listed_id in activity.areas if listed_id not in removed]
    if session.scalar(select(exists().where(lists_area_condition, Activity.status == "planned"))):
        raise Conflict(
            "area_in_use", "An activity lists the area. Remove the area from the activity first."
        )
