from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Conflict, NotFound
from infra.organisation.tree import Tree
from services.campaign.activities import signups
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.activities.signup_schemas import SignupRequest
from services.campaign.members.signed_in import SignedInMember
from services.campaign.own_meetings.queries import is_own
from services.campaign.own_meetings.schemas import OwnSignupRequest

NO_MEETING = "There is no such meeting for you. Choose one from your list."


def sign_up(
    session: Session, tree: Tree, member: SignedInMember, request: OwnSignupRequest
) -> Signup:
    """Sign a member up for an open activity, or one of their units. A repeat changes nothing."""
    units = tree.path(member.require_unit())
    if session.get(Activity, request.activity_id) is None:
        raise NotFound(NO_MEETING)
    activity = get_activity(session, request.activity_id, lock=True)
    if not activity.open and activity.unit not in units:
        raise NotFound(NO_MEETING)
    earlier = select(Signup).where(Signup.activity_id == activity.id, is_own(member.id))
    if signup := session.scalars(earlier).first():
        return signup
    own_request = SignupRequest(member_id=member.id, remote=request.remote)
    return signups.sign_up(session, activity, own_request)[0]


def cancel_signup(session: Session, member: SignedInMember, signup_id: UUID) -> Signup:
    own = select(Signup.activity_id).filter_by(id=signup_id, member_id=member.id)
    activity_id = session.scalar(own)
    if activity_id is None:
        raise NotFound("You have no such sign-up. Choose one from your list.")
    activity = get_activity(session, activity_id, lock=True)
    if activity.ends_at <= clock.now():
        raise Conflict("The meeting is over. Ask its organiser to correct the participants.")
    return signups.cancel_signup(session, activity, signup_id)
