"""Tests for recording the attendance of members and guests at activities."""

from datetime import UTC, date, datetime
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from services.campaign.activities.attendance import void_attendance
from services.campaign.activities.regulars import list_regulars
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.known_members import MemberDeparture
from services.campaign.members.changes import move_prospect_records
from tests.campaign.factories.activities import NOW, Row, attend, make_activity, past_times
from tests.campaign.factories.organisation import ANNA, BO, CILLA
from tests.campaign.factories.outbox import published_events

WEEK: Row = {
    "kind": "campaign_week",
    "starts_at": datetime(2026, 5, 28, 6, tzinfo=UTC),
    "ends_at": datetime(2026, 6, 4, 18, tzinfo=UTC),
}

pytestmark = pytest.mark.frozen(now=NOW)


def held_counts(session: Session) -> list[Any]:
    """Return (version, members, guests) for each `activity_held` event."""
    held = [data for name, data in published_events(session) if name == "activity_held"]
    return [(data["version"], data["members"], data["guests"]) for data in held]


def published_attendees(session: Session) -> list[str]:
    """Return the member ids from the `activity_attended` events, in order."""
    return [
        data["member_id"] for name, data in published_events(session) if name == "activity_attended"
    ]


def test_recording_attendance_marks_activity_as_held(session: Session) -> None:
    activity = make_activity(session, **past_times())

    attend(session, activity, ANNA, guests=3)

    (_, planned), (first, held), (second, attendance) = published_events(session)
    assert first == "activity_held"
    assert second == "activity_attended"
    assert held == {**planned, "members": 1, "guests": 3, "version": 2}
    assert attendance == {
        "activity_id": str(activity.id),
        "member_id": str(ANNA),
        "unit": "1280",
        "held_on": "2026-05-31",
    }


def test_guest_who_joins_has_attended_but_stays_a_guest(session: Session) -> None:
    before, after = (make_activity(session, **past_times()) for _ in range(2))
    prospect_id = uuid4()

    attend(session, before, prospect_ids=[prospect_id], guests=1)
    for _ in range(2):
        move_prospect_records(session, [(prospect_id, ANNA)])
        attend(session, after, prospect_ids=[prospect_id], guests=1)

    assert published_attendees(session) == [str(ANNA)] * 2
    assert held_counts(session) == [(2, 0, 1)] * 2

    attend(session, before, absent=[prospect_id])
    void_attendance(session, after)

    voided = [data for name, data in published_events(session) if name == "attendance_voided"]
    assert [event["member_id"] for event in voided] == [str(ANNA)] * 2


def test_guest_who_has_joined_is_not_counted_as_a_member_too(session):
    activity = make_activity(session, **past_times())
    prospect_id = uuid4()
    attend(session, activity, prospect_ids=[prospect_id], guests=1)
    move_prospect_records(session, [(prospect_id, ANNA)])

    attend(session, activity, ANNA)
    assert held_counts(session) == [(2, 0, 1)]

    attend(session, activity, ANNA, absent=[prospect_id], guests=0)
    assert held_counts(session)[-1] == (3, 1, 0)


def test_report_from_an_old_page_is_refused_but_its_repetition_is_not(session: Session) -> None:
    activity = make_activity(session, **past_times())
    for _ in range(2):
        attend(session, activity, ANNA, guests=3, version=1)

    with pytest.raises(Conflict) as refused:
        attend(session, activity, BO, guests=0, version=1)
    attend(session, activity, BO, version=2)

    assert refused.value.code == "stale_revision"
    assert held_counts(session) == [(2, 1, 3), (3, 2, 3)]


def test_activity_can_be_held_without_attendees(session: Session) -> None:
    activity = make_activity(session, **past_times())

    attend(session, activity)
    attend(session, activity)

    assert activity.status == "held"
    assert held_counts(session) == [(2, 0, 0)]


def test_recording_attendance_again_adds_members_but_replaces_guest_count(session: Session) -> None:
    activity = make_activity(session, **past_times())

    attend(session, activity, ANNA, ANNA, BO, guests=5)
    attend(session, activity, BO, CILLA, guests=4)
    attend(session, activity, ANNA)
    attend(session, activity, CILLA, BO, guests=4)

    assert held_counts(session) == [(2, 2, 5), (3, 3, 4)]
    assert published_attendees(session) == [str(member) for member in (ANNA, BO, CILLA)]


def test_attendance_date_cannot_be_in_future_or_outside_activity(session: Session) -> None:
    activity = make_activity(session, **WEEK)

    for day in (date(2026, 5, 27), date(2026, 6, 5), date(2026, 6, 2)):
        with pytest.raises(Invalid) as caught:
            attend(session, activity, ANNA, held_on=day)
        assert set(caught.value.errors) == {"held_on"}

    attend(session, activity, ANNA, held_on=date(2026, 5, 30))
    assert [data["held_on"] for _, data in published_events(session)] == [
        "2026-05-28",
        "2026-05-30",
        "2026-05-30",
    ]


def test_activity_date_cannot_change_once_attendance_is_recorded(session: Session) -> None:
    activity = make_activity(session, **WEEK)
    attend(session, activity, ANNA, held_on=date(2026, 5, 30))

    with pytest.raises(Conflict):
        attend(session, activity, BO, held_on=date(2026, 5, 31))

    attend(session, activity, BO)
    assert held_counts(session) == [(2, 1, 0), (3, 2, 0)]


def test_attendance_for_future_activity_is_refused(session: Session) -> None:
    with pytest.raises(Invalid) as caught:
        attend(session, make_activity(session), ANNA)
    assert set(caught.value.errors) == {"held_on"}


def test_attendance_for_cancelled_activity_is_refused(session: Session) -> None:
    activity = make_activity(session, **past_times())
    cancel_activity(session, activity, "weather")

    with pytest.raises(Conflict):
        attend(session, activity, ANNA)


def test_one_request_can_record_a_thousand_attendees(session: Session) -> None:
    activity = make_activity(session, **past_times())

    attend(session, activity, *(uuid4() for _ in range(1000)))

    assert held_counts(session) == [(2, 1000, 0)]
    assert len(set(published_attendees(session))) == 1000


def test_regulars_are_ranked_by_series_then_by_frequency(session: Session) -> None:
    earlier_date = make_activity(session, **past_times())
    coming = make_activity(session)
    attend(session, earlier_date, CILLA)
    for members in ((ANNA, BO, CILLA), (ANNA, BO), (BO,), (BO,), (ANNA,)):
        attend(session, make_activity(session, **past_times()), *members)
    assert list_regulars(session, coming).members == [BO, ANNA, CILLA]

    series_id = uuid4()
    earlier_date.series_id = series_id
    coming.series_id = series_id

    assert list_regulars(session, coming).members == [CILLA, BO, ANNA]


@pytest.mark.parametrize(
    "change", [{"unit": "0180"}, {"board_only": True}, {"held_on": date(2025, 6, 1)}]
)
def test_regulars_ignore_other_units_boards_and_old_activities(
    session: Session, change: Row
) -> None:
    held = make_activity(session, **past_times())
    attend(session, held, ANNA)
    for name, value in change.items():
        setattr(held, name, value)

    assert list_regulars(session, make_activity(session)).members == []


def test_regulars_leave_out_former_members(session: Session) -> None:
    attend(session, make_activity(session, **past_times()), ANNA, BO)
    session.add(
        MemberDeparture(member_id=BO, revision=1, left_on=NOW.date(), rejoined_after=date.min)
    )

    assert list_regulars(session, make_activity(session)).members == [ANNA]
