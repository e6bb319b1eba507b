"""Answers the mail service's questions about activities."""

from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import OccasionDetails, Participants, SeriesDate
from infra.contracts.weeks import AnnualMeeting, Calendar, Calendars, Group, year_turn_ends_on
from infra.database.queries import subtree_condition
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.signups.use_cases import is_participant

FORMAL_KINDS = {key for key, kind in PROGRAMME.activity_kinds.items() if kind.decides}
ELECTING_KINDS = {key for key, kind in PROGRAMME.activity_kinds.items() if kind.elects}


def details_of(activity: Activity, later: Sequence[Activity] = ()) -> OccasionDetails:
    dates = [series_date for series_date in (activity, *later) if series_date.status != "cancelled"]
    leaders = {
        series_date.leader_id if _names_leader(series_date) else None for series_date in dates
    }
    return from_attributes(
        OccasionDetails,
        activity,
        uid=activity.calendar_uid,
        version=activity.version + activity.seat_changes,
        later_dates=[from_attributes(SeriesDate, series_date) for series_date in later],
        starts_on=clock.day_of(activity.starts_at),
        is_formal=activity.kind in FORMAL_KINDS,
        leader_id=leaders.pop() if len(leaders) == 1 else None,
        is_cancelled=activity.status == "cancelled",
        is_over=activity.status == "held" or activity.ends_at <= clock.now(),
    )


def _names_leader(activity: Activity) -> bool:
    """Whether mail may name the activity's leader. Mail gets forwarded, so it counts as public."""
    return activity.open and activity.has_leader and activity.leader_is_public


def later_dates(session: Session, activity: Activity) -> Sequence[Activity]:
    """Return the later activities in the series that an invitation to `activity` may mention."""
    if activity.series_id is None:
        return []
    query = select(Activity).where(
        Activity.series_id == activity.series_id,
        Activity.starts_at > activity.starts_at,
        Activity.status == "planned",
        Activity.unit == activity.unit,
        Activity.open.in_({True, activity.open}),
    )
    return session.scalars(query.order_by(Activity.starts_at)).all()


def participants_of(session: Session, activity: Activity) -> Participants:
    ids: dict[str, list[UUID]] = {"signed_up": [], "waiting": []}
    is_cancelled = activity.status == "cancelled"
    status = Signup.status_at_cancellation if is_cancelled else Signup.status
    query = select(Signup, status).where(Signup.activity_id == activity.id, status.in_(ids))
    for signup, last_status in session.execute(query.order_by(Signup.number)).all():
        person_id = signup.member_id or signup.prospect_id
        if person_id and (is_cancelled or is_participant(session, activity, signup)):
            ids[str(last_status)].append(person_id)
    # A leader must learn of a move or a cancellation too.
    if activity.leader_id and activity.has_leader and activity.leader_id not in ids["signed_up"]:
        ids["signed_up"].append(activity.leader_id)
    return Participants(seated=ids["signed_up"], waiting=ids["waiting"])


def ids_with_participants(session: Session, day: date) -> list[UUID]:
    """Return the ids of the day's planned activities in which at least one sign-up has a seat."""
    query = select(Activity.id).where(
        Activity.held_on == day,
        Activity.status == "planned",
        exists().where(Signup.activity_id == Activity.id, Signup.status == "signed_up"),
    )
    return list(session.scalars(query.order_by(Activity.id)))


def next_open_activity(session: Session, tree: Tree, unit: str) -> Activity | None:
    """Return the next public activity of the unit or its branch, falling back to its district."""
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
    coming_condition = (Activity.status == "planned") & (Activity.ends_at > clock.now())
    listed_condition = (Activity.status != "cancelled") & ~Activity.board_only
    coming = select(Activity.unit, func.min(Activity.held_on)).group_by(Activity.unit)
    coming = coming.where(
        subtree_condition(Activity.unit, tree, unit), listed_condition, coming_condition
    )
    next_on = dict(session.execute(coming).all())
    # One lookup for each unit, because grouping would read every activity that was ever held.
    past = select(Activity.held_on).where(
        Activity.unit == Unit.code, listed_condition, ~coming_condition
    )
    latest = past.order_by(Activity.held_on.desc()).limit(1).scalar_subquery()
    units = select(Unit.code, latest).where(subtree_condition(Unit.code, tree, unit))
    last_on = {code: day for code, day in session.execute(units) if day}
    unreported = select(func.count(), func.min(Activity.held_on)).where(
        Activity.unit == unit, Activity.status == "planned", listed_condition, ~coming_condition
    )
    count, first_on = session.execute(unreported).one()
    return Calendars(
        items=[
            Calendar(unit=code, last_on=last_on.get(code), next_on=next_on.get(code))
            for code in sorted(last_on.keys() | next_on.keys())
        ],
        unreported=Group(count=count, first_on=first_on) if count else None,
        annual_meeting=find_annual_meeting(session, unit, clock.today()),
    )


def find_annual_meeting(session: Session, unit: str, today: date) -> AnnualMeeting | None:
    """Return the unit's first uncancelled annual meeting from January to April of this year."""
    query = select(Activity).where(
        Activity.unit == unit,
        Activity.kind.in_(ELECTING_KINDS),
        Activity.status != "cancelled",
        Activity.held_on.between(date(today.year, 1, 1), year_turn_ends_on(today)),
    )
    if meeting := session.scalar(query.order_by(Activity.held_on, Activity.id).limit(1)):
        return AnnualMeeting(id=meeting.id, day=meeting.held_on, is_held=meeting.status == "held")
    return None
