"""Answers the mail service's questions about activities."""

from datetime import date
from uuid import UUID

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.occasions import OccasionDetails, Participants
from infra.correspondence.weeks import Calendar, Calendars
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.meetings.boards import is_hidden_from_member
from services.campaign.meetings.models import Activity, Signup


def details_of(activity: Activity) -> OccasionDetails:
    return from_attributes(
        OccasionDetails,
        activity,
        uid=activity.calendar_uid,
        starts_on=clock.day_of(activity.starts_at),
        is_cancelled=activity.status == "cancelled",
        is_over=activity.status == "held" or activity.ends_at <= clock.now(),
    )


def participants_of(session: Session, activity: Activity) -> Participants:
    ids: dict[str, list[UUID]] = {"signed_up": [], "waiting": []}
    query = select(Signup).where(Signup.activity_id == activity.id, Signup.status.in_(ids))
    for signup in session.scalars(query.order_by(Signup.number)):
        person_id = signup.member_id or signup.prospect_id
        if person_id and not is_hidden_from_member(session, activity, person_id):
            ids[signup.status].append(person_id)
    return Participants(seated=ids["signed_up"], waiting=ids["waiting"])


def ids_with_participants(session: Session, day: date) -> list[UUID]:
    """Return the planned activities that start on the day, and in which somebody has a seat."""
    query = select(Activity.id).where(
        Activity.held_on == day,
        Activity.status == "planned",
        exists().where(Signup.activity_id == Activity.id, Signup.status == "signed_up"),
    )
    return list(session.scalars(query.order_by(Activity.id)))


def next_open_activity(session: Session, tree: Tree, unit: str) -> Activity | None:
    """Return the next open activity of the unit or its branch, or else of its district."""
    upcoming = (
        select(Activity)
        .where(Activity.open, Activity.status == "planned", Activity.starts_at > clock.now())
        .order_by(Activity.starts_at, Activity.id)
        .limit(1)
    )
    path = [node for code in tree.path(unit) if (node := tree.get(code))]
    local = [node.code for node in path if node.kind not in ("district", "party")]
    district = [node.code for node in path if node.kind == "district"]
    nearest = session.scalar(upcoming.where(Activity.unit.in_(local)))
    return nearest or session.scalar(upcoming.where(Activity.unit.in_(district)))


def calendars_of(session: Session, tree: Tree, unit: str) -> Calendars:
    is_coming = (Activity.status == "planned") & (Activity.ends_at > clock.now())
    query = select(
        Activity.unit,
        func.max(Activity.held_on).filter(~is_coming),
        func.min(Activity.held_on).filter(is_coming),
    ).where(
        is_within(Activity.unit, tree, unit), Activity.status != "cancelled", ~Activity.board_only
    )
    rows = session.execute(query.group_by(Activity.unit))
    return Calendars(
        items=[Calendar(unit=code, last_on=last, next_on=coming) for code, last, coming in rows]
    )
