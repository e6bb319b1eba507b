from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.contracts.occasions import Participants
from infra.contracts.weeks import AnnualMeeting
from infra.programme.tree import Tree
from services.campaign.activities.mail_lookups import queries as mail_lookups
from services.campaign.activities.mail_lookups import weekly_overview
from services.campaign.activities.models import Activity
from services.campaign.activities.signups.use_cases import cancel_signup
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.annual_plans.calendars.content import calendar_entries
from tests.campaign.factories.activities import NOW, make_activity, past_times, sign_up
from tests.campaign.factories.organisation import ANNA, BO, CILLA

pytestmark = pytest.mark.frozen(now=NOW)


def test_details_agree_with_the_subscribed_calendar(session: Session, tree: Tree) -> None:
    details = mail_lookups.details_of(make_activity(session))
    (entry,) = calendar_entries(session, tree, "1280")
    assert details.uid == entry.uid
    assert details.version == entry.sequence
    assert details.starts_on == date(2026, 6, 2)
    assert details.is_over is False
    assert mail_lookups.details_of(make_activity(session, **past_times())).is_over


def test_cancelled_activity_keeps_its_participants(session: Session) -> None:
    activity = make_activity(session, capacity=2)
    prospect_id = uuid4()
    cancel_signup(session, activity, sign_up(session, activity, member_id=CILLA).id)
    for person in ({"member_id": ANNA}, {"prospect_id": prospect_id}, {"member_id": BO}):
        sign_up(session, activity, **person)
    cancel_activity(session, activity, "weather")
    participants = Participants(seated=[ANNA, prospect_id], waiting=[BO])
    assert mail_lookups.participants_of(session, activity) == participants
    assert mail_lookups.details_of(activity).is_cancelled


def test_annual_meeting_is_the_units_own_and_in_spring(session: Session) -> None:
    def plan(month: int, kind: str = "annual_meeting", **changes: Any) -> Activity:
        starts_at = NOW.replace(year=NOW.year + 1, month=month)
        ends_at = starts_at + timedelta(hours=2)
        return make_activity(session, kind=kind, starts_at=starts_at, ends_at=ends_at, **changes)

    new_year = date(NOW.year + 1, 1, 2)
    plan(2, "decision_meeting")
    plan(2, unit="1281")
    plan(5)
    cancel_activity(session, plan(2), "weather")
    assert weekly_overview.find_annual_meeting(session, "1280", new_year) is None
    meeting = plan(3)
    expected = AnnualMeeting(id=meeting.id, day=meeting.held_on, is_held=False)
    assert weekly_overview.find_annual_meeting(session, "1280", new_year) == expected


def test_day_lists_planned_activities_with_participants(session: Session) -> None:
    planned, cancelled, _empty = (make_activity(session) for _ in range(3))
    sign_up(session, planned)
    sign_up(session, cancelled)
    cancel_activity(session, cancelled, "weather")
    assert mail_lookups.ids_with_participants(session, planned.held_on) == [planned.id]
    assert mail_lookups.ids_with_participants(session, NOW.date()) == []


def test_welcome_prefers_unit_and_branch_to_district(session: Session, tree: Tree) -> None:
    def plan(unit: str, days: int, **changes: Any) -> Activity:
        starts_at = NOW + timedelta(days=days)
        ends_at = starts_at + timedelta(hours=2)
        return make_activity(session, unit=unit, starts_at=starts_at, ends_at=ends_at, **changes)

    def welcome() -> Activity | None:
        return mail_lookups.next_open_activity(session, tree, "1280-rosengard")

    for unit, days in (("SE", 1), ("1281", 1), ("1280", -1)):
        plan(unit, days)
    plan("1280", 1, kind="decision_meeting")
    cancel_activity(session, plan("1280", 1), "weather")
    assert welcome() is None
    for unit, days in (("skane", 2), ("1280-rosengard", 9), ("1280", 8)):
        assert plan(unit, days) is welcome()
