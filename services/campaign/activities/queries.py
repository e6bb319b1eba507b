from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.database.queries import get_row, matches
from infra.organisation.tree import Tree
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import ActivitiesQuery, OpenActivitiesQuery
from services.campaign.activities.stages import is_organised_by, stage_conditions
from services.campaign.members.former_members import lock_merges

EXPORT_COLUMNS = (
    "id",
    "unit",
    "kind",
    "title",
    "description",
    "mode",
    "link",
    "starts_at",
    "ends_at",
    "held_on",
    "open",
    "closed_reason",
    "limit",
    "entry_id",
    "leader_group",
    "partners",
    "other_partners",
    "areas",
    "status",
    "cancel_reason",
    "members",
    "guests",
    "signatures",
    "grade",
    "worked",
    "improve",
)


def get_activity(session: Session, activity_id: UUID, *, lock: bool = False) -> Activity:
    """Return the activity.

    If `lock` is true, the activity's row is locked until the transaction ends. Member merges are
    blocked for the same time.
    """
    if lock:
        lock_merges(session)
    return get_row(session, Activity, activity_id, lock=lock)


def list_activities(session: Session, tree: Tree, query: ActivitiesQuery) -> Page[Activity]:
    """Return the activities that match, earliest first. Past stages start with the latest."""
    statement = select(Activity).where(
        is_organised_by(tree, query),
        Activity.held_on.between(query.first_day or date.min, query.last_day or date.max),
        *matches(Activity, query, "kind", "status", "series_id"),
    )
    if query.stage is None:
        return page(session, statement, (Activity.held_on, Activity.id), query, ascending=True)
    statement = statement.where(stage_conditions()[query.stage])
    key = (Activity.starts_at, Activity.id)
    return page(session, statement, key, query, ascending=query.stage == "upcoming")


def list_open_activities(
    session: Session, tree: Tree, query: OpenActivitiesQuery
) -> Page[Activity]:
    """Return upcoming activities that are open to the public, soonest first.

    The result covers the unit, its descendants, its ancestors and its siblings.
    """
    path = tree.path(query.unit)
    siblings = tree.children(path[1]) if len(path) > 1 else []
    statement = select(Activity).where(
        Activity.unit.in_({*tree.subtree(query.unit), *path, *siblings}),
        Activity.open,
        Activity.status == "planned",
        Activity.ends_at > clock.now(),
    )
    return page(session, statement, (Activity.starts_at, Activity.id), query, ascending=True)


def export_rows(session: Session, tree: Tree, query: ActivitiesQuery) -> Page[list[Any]]:
    """Return the same activities as `list_activities`, as rows of `EXPORT_COLUMNS`."""
    activities = list_activities(session, tree, query)
    rows = [[getattr(each, name) for name in EXPORT_COLUMNS] for each in activities.items]
    return Page(rows, activities.next)
