"""Answers the mail service's questions about activities.

Mail asks for an activity's details and participants when it writes an invitation, a reminder or a
cancellation. It asks for the units' calendars for the officers' weekly overview.
"""

from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, select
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
from services.campaign.activities.signups.use_cases import holder_may_see

FORMAL_KINDS = {key for key, kind in PROGRAMME.activity_kinds.items() if kind.decides}
ELECTING_KINDS = {key for key, kind in PROGRAMME.activity_kinds.items() if kind.elects}
IN_OVERVIEW_CONDITION = (Activity.status != "cancelled") & ~Activity.board_only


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
        is_formal=activity.kind in FORMAL_KINDS,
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


def calendars_of(session: Session, tree: Tree, unit: str) -> Calendars:
    """Return the day of the latest and the next activity in the unit and in each unit below it.

    For the unit itself, also return its annual meeting and the activities that await a report.
    """
    upcoming_condition = (Activity.status == "planned") & (Activity.ends_at > clock.now())
    next_days = _next_days(session, tree, unit, upcoming_condition)
    last_days = _last_days(session, tree, unit, ~upcoming_condition)
    return Calendars(
        items=[
            Calendar(unit=code, last_on=last_days.get(code), next_on=next_days.get(code))
            for code in sorted(last_days.keys() | next_days.keys())
        ],
        unreported=_count_unreported(session, unit, ~upcoming_condition),
        annual_meeting=find_annual_meeting(session, unit, clock.today()),
    )


def _next_days(
    session: Session, tree: Tree, unit: str, upcoming_condition: ColumnElement[bool]
) -> dict[str, date]:
    query = select(Activity.unit, func.min(Activity.held_on)).where(
        subtree_condition(Activity.unit, tree, unit), IN_OVERVIEW_CONDITION, upcoming_condition
    )
    return dict(session.execute(query.group_by(Activity.unit)).all())


def _last_days(
    session: Session, tree: Tree, unit: str, past_condition: ColumnElement[bool]
) -> dict[str, date]:
    # One lookup for each unit, because grouping would read every activity that was ever held.
    past_days = select(Activity.held_on).where(
        Activity.unit == Unit.code, IN_OVERVIEW_CONDITION, past_condition
    )
    last_day = past_days.order_by(Activity.held_on.desc()).limit(1).scalar_subquery()
    query = select(Unit.code, last_day).where(subtree_condition(Unit.code, tree, unit))
    return {code: day for code, day in session.execute(query) if day}


def _count_unreported(
    session: Session, unit: str, past_condition: ColumnElement[bool]
) -> Group | None:
    """Count the unit's past activities without recorded attendance, and find the earliest day."""
    query = select(func.count(), func.min(Activity.held_on)).where(
        Activity.unit == unit, Activity.status == "planned", IN_OVERVIEW_CONDITION, past_condition
    )
    count, first_on = session.execute(query).one()
    return Group(count=count, first_on=first_on) if count else None


def find_annual_meeting(session: Session, unit: str, today: date) -> AnnualMeeting | None:
    """Return the unit's first uncancelled annual meeting from January to April of this year."""
    end_of_april = year_turn_ends_on(today)
    query = select(Activity).where(
        Activity.unit == unit,
        Activity.kind.in_(ELECTING_KINDS),
        Activity.status != "cancelled",
        Activity.held_on.between(date(today.year, 1, 1), end_of_april),
    )
    meeting = session.scalar(query.order_by(Activity.held_on, Activity.id).limit(1))
    if meeting is not None:
        return AnnualMeeting(id=meeting.id, day=meeting.held_on, is_held=meeting.status == "held")
    return None
