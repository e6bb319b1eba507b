"""The open activities that the public pages show."""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.public_pages import PublicActivitiesRequest, PublicActivity, PublicDate
from infra.domain.pictures import PublicPicture, find_pictures
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import open_near_unit_condition

MAX_LISTED = 50


def list_public_activities(
    session: Session, tree: Tree, request: PublicActivitiesRequest
) -> list[PublicActivity]:
    """Return a unit's upcoming open activities, or the one activity that the request names.

    A named activity is returned also if it is over or cancelled, but not if it isn't public.
    """
    if request.activity_id:
        series = _find_with_later_dates(session, tree, request.activity_id)
    else:
        series = _group_by_series(session, tree, request.unit)
    pictures = find_pictures(session, (dates[0].picture_owner for dates in series))
    return [_describe(dates, pictures.get(dates[0].picture_owner)) for dates in series]


def _group_by_series(session: Session, tree: Tree, unit: str) -> list[list[Activity]]:
    query = select(Activity).where(open_near_unit_condition(tree, unit))
    series: dict[tuple[UUID, str], list[Activity]] = {}
    for activity in session.scalars(query.order_by(Activity.starts_at, Activity.id)):
        series.setdefault((activity.series_id or activity.id, activity.unit), []).append(activity)
    own_first = sorted(series.values(), key=lambda dates: not tree.within(dates[0].unit, unit))
    return own_first[:MAX_LISTED]


def _find_with_later_dates(session: Session, tree: Tree, activity_id: UUID) -> list[list[Activity]]:
    activity = session.get(Activity, activity_id)
    if activity is None or not activity.is_public:
        return []
    later = select(Activity).where(
        open_near_unit_condition(tree, activity.unit),
        Activity.unit == activity.unit,
        Activity.series_id == (activity.series_id or activity.id),
        Activity.starts_at > activity.starts_at,
    )
    return [[activity, *session.scalars(later.order_by(Activity.starts_at))]]


def _describe(dates: Sequence[Activity], picture: PublicPicture | None) -> PublicActivity:
    first, *later = dates
    is_upcoming = first.public_stage == "upcoming"
    names_leader = is_upcoming and first.has_leader and first.leader_is_public
    return from_attributes(
        PublicActivity,
        first,
        stage=first.public_stage,
        later_dates=[from_attributes(PublicDate, activity) for activity in later],
        leader_id=first.leader_id if names_leader else None,
        # A host who has stepped down can return, and then sees who signed up meanwhile.
        has_leader=first.has_leader or first.is_hosted,
        picture=picture,
    )
