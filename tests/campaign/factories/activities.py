"""Sample data and helpers for the activity tests."""

from dataclasses import replace
from datetime import UTC, datetime
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.domain.organisation import units
from services.campaign.activities.attendance import record_attendance
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.schemas import ActivityChange, ActivityRequest, AttendanceRequest
from services.campaign.activities.signups import use_cases as activities_signups
from services.campaign.activities.signups.schemas import SignupRequest
from services.campaign.activities.use_cases import change_activity, plan_activity
from tests.campaign.factories.organisation import add_members

Row = dict[str, Any]

NOW = datetime(2026, 6, 1, 10, tzinfo=UTC)


def activity_request(**changes: Any) -> ActivityRequest:
    """Build a request to plan an activity for tomorrow evening."""
    request = ActivityRequest(
        id=uuid4(),
        unit="1280",
        kind="theme_meeting",
        title="Skolan i Malmö",
        description=None,
        mode="physical",
        place=None,
        link=None,
        starts_at=datetime(2026, 6, 2, 16, tzinfo=UTC),
        ends_at=datetime(2026, 6, 2, 18, tzinfo=UTC),
        open=None,
        closed_reason=None,
        capacity=None,
        entry_id=None,
        partners=[],
        other_partners=[],
        areas=[],
        campaign_id=None,
    )
    return replace(request, **changes)


def make_activity(
    session: Session, request: ActivityRequest | None = None, **changes: Any
) -> Activity:
    """Plan an activity and return its stored row."""
    tree = units.load_tree(session)
    activity = plan_activity(session, tree, request or activity_request(**changes)).value
    return session.get_one(Activity, activity.id)


def past_times(**changes: Any) -> Row:
    """Return the start and end times of an activity held yesterday evening."""
    times = {
        "starts_at": datetime(2026, 5, 31, 16, tzinfo=UTC),
        "ends_at": datetime(2026, 5, 31, 18, tzinfo=UTC),
    }
    return {**times, **changes}


def sign_up(session: Session, activity: Activity, **changes: Any) -> Signup:
    """Sign up a person for the activity. The default is a new member."""
    person = {"member_id": None if changes.get("prospect_id") else uuid4(), "prospect_id": None}
    request = SignupRequest(**{"id": uuid4(), "remote": None, **person, **changes})
    if request.member_id is not None:
        add_members(session, request.member_id)
    signup = activities_signups.sign_up(session, activity, request).value
    return session.get_one(Signup, signup.id)


def attend(session: Session, activity: Activity, *members: UUID, **changes: Any) -> None:
    """Record that these members attended the activity."""
    add_members(session, *members)
    request = AttendanceRequest(
        member_ids=list(members), prospect_ids=[], guests=None, signatures=None, held_on=None
    )
    record_attendance(session, activity, replace(request, **changes))


def apply_change(session: Session, activity: Activity, **changes: Any) -> None:
    """Apply the changes as the route does."""
    change_activity(session, units.load_tree(session), activity, ActivityChange(**changes))
