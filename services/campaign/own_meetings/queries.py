from datetime import timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.formats.ical import Occasion, period
from infra.organisation.tree import Tree
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.schemas import Organiser
from services.campaign.activities.signups import free_places
from services.campaign.members.signed_in import SignedInMember
from services.campaign.own_meetings.schemas import OwnMeeting, OwnSignup

HISTORY_PERIOD = timedelta(days=365)


def is_own(member_id: UUID) -> ColumnElement[bool]:
    return (Signup.member_id == member_id) & (Signup.status != "cancelled")


def list_meetings(
    session: Session, tree: Tree, member: SignedInMember, query: Paging
) -> Page[OwnMeeting]:
    """Return the upcoming activities of the member's units, and those they have signed up for.

    The open activities of the branch's associations count too. A cancelled activity stays listed
    for those who had signed up.
    """
    if member.unit is None:
        return Page([], None)
    is_in_branch = Activity.open & Activity.unit.in_(tree.branch_units(member.unit))
    is_near = (Activity.unit.in_(tree.path(member.unit)) | is_in_branch) & (
        Activity.status == "planned"
    )
    is_signed_up = Activity.id.in_(select(Signup.activity_id).where(is_own(member.id)))
    statement = select(Activity).where(
        is_near | is_signed_up, Activity.status != "held", Activity.ends_at > clock.now()
    )
    activities = page(session, statement, (Activity.starts_at, Activity.id), query, ascending=True)
    own = select(Signup).where(
        is_own(member.id), Signup.activity_id.in_([each.id for each in activities.items])
    )
    signups = {signup.activity_id: signup for signup in session.scalars(own)}
    items = [
        _describe(session, tree, member.unit, activity, signups.get(activity.id))
        for activity in activities.items
    ]
    return Page(items, activities.next)


def _describe(
    session: Session, tree: Tree, unit: str, activity: Activity, signup: Signup | None
) -> OwnMeeting:
    organiser = tree.get(activity.unit) if activity.unit != unit else None
    has_seat = signup is not None and signup.status == "signed_up"
    return from_attributes(
        OwnMeeting,
        activity,
        link=activity.link if has_seat else None,
        is_cancelled=activity.status == "cancelled",
        organiser=organiser and from_attributes(Organiser, organiser),
        free_seats=free_places(session, activity),
        signup=signup and from_attributes(OwnSignup, signup),
        waiting_position=_position(session, signup) if signup and not has_seat else None,
    )


def _position(session: Session, signup: Signup) -> int:
    ahead = select(func.count()).where(
        Signup.activity_id == signup.activity_id,
        Signup.status == "waiting",
        Signup.number < signup.number,
    )
    return (session.scalar(ahead) or 0) + 1


def calendar_entries(session: Session, member_id: UUID) -> tuple[Occasion, ...]:
    """Return the activities in which the member has a seat, oldest first."""
    query = (
        select(Activity)
        .join(Signup, Signup.activity_id == Activity.id)
        .where(Signup.member_id == member_id, Signup.status == "signed_up")
        .where(Activity.starts_at >= clock.now() - HISTORY_PERIOD)
        .order_by(Activity.starts_at, Activity.id)
    )
    return tuple(map(_calendar_entry, session.scalars(query)))


def _calendar_entry(activity: Activity) -> Occasion:
    starts, ends = period(activity.starts_at, activity.ends_at)
    return Occasion(
        uid=activity.calendar_uid,
        title=activity.title,
        starts=starts,
        ends=ends,
        sequence=activity.version,
        cancelled=activity.status == "cancelled",
        about="\n\n".join(filter(None, [activity.link, activity.description])) or None,
        place=activity.place,
    )
