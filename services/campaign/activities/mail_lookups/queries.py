"""Answers the mail service's questions about an activity's details and participants.

Mail asks when it writes an invitation, a reminder or a cancellation. Each date of a series is a
separate activity.
"""

from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import OccasionDetails, Participants, SeriesDate
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.signups.seats import holder_may_see

DECISION_MEETING_KINDS = {key for key, kind in PROGRAMME.activity_kinds.items() if kind.decides}


def details_of(activity: Activity, later: Sequence[Activity] = ()) -> OccasionDetails:
    """Describe an activity for a mail, with the `later` dates that the same mail covers."""
    return from_attributes(
        OccasionDetails,
        activity,
        uid=activity.calendar_uid,
        # A calendar replaces an entry only if its version rises, so sign-up changes count too.
        version=activity.version + activity.seat_changes,
        later_dates=[from_attributes(SeriesDate, series_date) for series_date in later],
        starts_on=clock.day_of(activity.starts_at),
        is_formal=activity.kind in DECISION_MEETING_KINDS,
        leader_id=_leader_to_name([activity, *later]),
        is_cancelled=activity.status == "cancelled",
        is_over=activity.status == "held" or activity.ends_at <= clock.now(),
    )


def _leader_to_name(dates: Sequence[Activity]) -> UUID | None:
    """Return the leader whom a mail about these dates may name, if they all have the same one.

    Mail gets forwarded, so it names only a leader who may be named on the public page.
    """
    leader_ids = set()
    for activity in dates:
        if activity.status == "cancelled":
            continue
        is_named_publicly = activity.open and activity.has_leader and activity.leader_is_public
        if not is_named_publicly:
            return None
        leader_ids.add(activity.leader_id)
    return leader_ids.pop() if len(leader_ids) == 1 else None


def later_dates(session: Session, activity: Activity) -> Sequence[Activity]:
    """Return the later activities in the series that an invitation to `activity` may mention."""
    if activity.series_id is None:
        return []
    # An invitation to an open activity can reach non-members, so it mentions only open dates.
    allowed_open_values = [True] if activity.open else [False, True]
    query = select(Activity).where(
        Activity.series_id == activity.series_id,
        Activity.starts_at > activity.starts_at,
        Activity.status == "planned",
        Activity.unit == activity.unit,
        Activity.open.in_(allowed_open_values),
    )
    return session.scalars(query.order_by(Activity.starts_at)).all()


def earlier_ids(session: Session, activity: Activity) -> list[UUID]:
    """Return the dates that were planned before this one in its series, wherever it is now."""
    if activity.series_id is None:
        return []
    query = select(Activity.id).where(
        Activity.series_id == activity.series_id, Activity.series_number < activity.series_number
    )
    return list(session.scalars(query.order_by(Activity.series_number)))


def participants_of(session: Session, activity: Activity) -> Participants:
    """Return whom to tell about the activity. If it is cancelled, those who were signed up then."""
    is_cancelled = activity.status == "cancelled"
    status_column = Signup.status_at_cancellation if is_cancelled else Signup.status
    query = select(Signup, status_column).where(
        Signup.activity_id == activity.id, status_column.in_(["signed_up", "waiting"])
    )
    seated: list[UUID] = []
    waiting: list[UUID] = []
    for signup, status in session.execute(query.order_by(Signup.number)).all():
        person_id = signup.member_id or signup.prospect_id
        if person_id is None:  # The person was erased.
            continue
        # `status_at_cancellation` is only set for those who could see the activity at that time.
        if not is_cancelled and not holder_may_see(session, activity, signup):
            continue
        if status == "signed_up":
            seated.append(person_id)
        else:
            waiting.append(person_id)
    # A leader must learn of a move or a cancellation too.
    if activity.leader_id and activity.has_leader and activity.leader_id not in seated:
        seated.append(activity.leader_id)
    return Participants(seated=seated, waiting=waiting)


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
