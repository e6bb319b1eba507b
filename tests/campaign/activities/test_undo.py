"""Tests for undoing and correcting activities, and for listing them by stage."""

from datetime import UTC, date, datetime, timedelta
from typing import Any, NamedTuple
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.campaign.activities.attendance import Attendees, get_attendees, void_attendance
from services.campaign.activities.attendance_merges import reassign_attendance
from services.campaign.activities.models import ConferenceYear
from services.campaign.activities.queries import StageCounts, count_stages, list_activities
from services.campaign.activities.schemas import ActivitiesQuery, OrganiserQuery
from services.campaign.activities.signups.public_signups import withdraw_public_signup
from services.campaign.activities.signups.use_cases import count_signups
from services.campaign.activities.use_cases import cancel_activity, restore_activity
from services.campaign.hosting.queries import get_hosting
from services.campaign.member_merges import store_merge
from services.campaign.members.merged_signups import reassign_signups
from tests.campaign.factories.activities import NOW, attend, make_activity, past_times, sign_up
from tests.campaign.factories.organisation import ANNA, BO
from tests.campaign.factories.outbox import published_events
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.process import eventually

frozen = pytest.mark.frozen(now=NOW)


@frozen
def test_voided_attendance_is_published_once_with_its_day(session: Session) -> None:
    activity = make_activity(session, **past_times(starts_at=datetime(2026, 5, 29, tzinfo=UTC)))
    attend(session, activity, ANNA, guests=3, prospect_ids=[uuid4()], held_on=date(2026, 5, 31))
    activity.evaluate(4, "Fikat.", None)

    void_attendance(session, activity)
    void_attendance(session, activity)

    events = [(name, data["held_on"]) for name, data in published_events(session)[3:]]
    assert events == [("activity_reopened", "2026-05-31"), ("attendance_voided", "2026-05-31")]
    assert activity.status == "planned"
    assert activity.held_on == date(2026, 5, 29)
    assert activity.members == 0
    assert activity.guests == 0
    assert activity.grade is None
    assert get_attendees(session, activity) == Attendees([], [])


@frozen
def test_absent_people_are_removed_and_voided_once(session: Session) -> None:
    activity = make_activity(session, **past_times())
    guest = uuid4()
    attend(session, activity, ANNA, BO, guests=3, prospect_ids=[guest])
    earlier = len(published_events(session))

    for _ in range(2):
        attend(session, activity, absent=[ANNA, guest, uuid4()])

    (held, counts), (voided, person) = published_events(session)[earlier:]
    assert held == "activity_held"
    assert counts["members"] == 1
    assert counts["corrected"] is True
    assert voided == "attendance_voided"
    assert person["member_id"] == str(ANNA)
    assert get_attendees(session, activity) == Attendees([BO], [])
    with pytest.raises(Invalid) as error:
        attend(session, activity, BO, absent=[BO])
    assert list(error.value.errors) == ["absent"]


@frozen
def test_absent_duplicate_does_not_void_present_survivor(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA)
    store_merge(session, BO, ANNA)
    earlier = published_events(session)
    attend(session, activity, ANNA, absent=[BO])
    assert published_events(session) == earlier


@frozen
def test_restored_activity_keeps_signups_that_were_not_withdrawn(session: Session) -> None:
    activity = make_activity(session)
    sign_up(session, activity)
    withdrawn = sign_up(session, activity, prospect_id=uuid4())
    cancel_activity(session, activity, "weather")
    withdraw_public_signup(session, activity.id, withdrawn.id)

    restore_activity(session, activity)
    restore_activity(session, activity)

    events = [(name, data["version"]) for name, data in published_events(session)[3:]]
    assert events == [("activity_cancelled", 2), ("activity_planned", 3), ("activity_moved", 3)]
    assert activity.status == "planned"
    assert activity.cancel_reason is None
    assert count_signups(session, [activity.id]) == {activity.id: (1, 0)}


@frozen
def test_conference_cannot_be_restored_into_a_taken_year(session: Session) -> None:
    first = make_activity(session, unit="SE", kind="conference")
    cancel_activity(session, first, "other")
    make_activity(session, unit="SE", kind="conference")

    with pytest.raises(Conflict, match="another conference"):
        restore_activity(session, first)


@frozen
def test_stages_list_and_count_the_same_activities(session: Session) -> None:
    def plan(days: int, unit: str = "skane") -> Any:
        start = NOW + timedelta(days=days, hours=-1)
        return make_activity(
            session, unit=unit, starts_at=start, ends_at=start + timedelta(hours=2)
        )

    def listed(stage: str, *, own: bool = True) -> list[Any]:
        query = ActivitiesQuery(unit="skane", stage=stage, own=own)
        return list(list_activities(session, load_tree(session), query).items)

    later = plan(5)
    ongoing = plan(0)
    below = plan(1, "1280")
    old = plan(-300)
    recent = plan(-1)
    held = plan(-2)
    cancelled = plan(2)
    taken_back = plan(3)
    attend(session, held)
    cancel_activity(session, cancelled, "weather")
    cancel_activity(session, taken_back, "mistake")

    assert listed("upcoming", own=False) == [ongoing, below, later]
    assert listed("upcoming") == [ongoing, later]
    assert listed("unreported") == [recent, old]
    assert get_hosting(session, load_tree(session), "skane").unreported == 2
    assert listed("held") == [held]
    assert listed("cancelled") == [cancelled]
    assert count_stages(session, load_tree(session), OrganiserQuery(unit="skane", own=True)) == [
        StageCounts(year=2026, upcoming=2, unreported=1, held=1, cancelled=1),
        StageCounts(year=2025, upcoming=0, unreported=1, held=0, cancelled=0),
    ]


class Figures(NamedTuple):
    """What the other services have counted for a unit and its one member."""

    activities: int
    commitments: int
    participants: int
    guests: int
    has_come: bool


def test_corrections_and_undo_leave_every_counter_exact(embedded: System) -> None:
    unit = unused_branch()
    now = clock.now()

    def call(service: str, path: str, body: object = None) -> Any:
        response = embedded.call("GET" if body is None else "POST", service, path, body)
        assert response.ok, response.text
        return response.json()

    def figures() -> Figures:
        embedded.settle()
        board = call("metrics", f"/goals?unit={unit}")
        goals = {goal["key"]: goal["value"] for goal in board["goals"]}
        has_come = call("membership", f"/members/{member}/journey")["first_activity_on"] is not None
        return Figures(
            activities=goals["local_activities"],
            commitments=goals["commitments_fulfilled"],
            participants=board["counters"]["participants"],
            guests=board["counters"]["guests"],
            has_come=has_come,
        )

    person = {"unit": unit, "joined_on": str(clock.today()), "source": "digital", "name": "Li Sund"}
    member = call("membership", "/members", person)["id"]
    times = {"starts_at": clock.rfc3339(now), "ends_at": clock.rfc3339(now + timedelta(hours=1))}
    activity = {"unit": unit, "kind": "social", "title": "Fika", "mode": "physical", **times}
    path = f"/activities/{call('campaign', '/activities', activity)['id']}/attendance"
    uncounted = Figures(activities=0, commitments=0, participants=0, guests=0, has_come=False)
    counted = Figures(activities=1, commitments=1, participants=1, guests=12, has_come=True)
    assert figures() == uncounted

    for _ in range(2):
        call("campaign", path, {"member_ids": [member], "guests": 120})
        call("campaign", path, {"guests": 12})
        eventually(lambda: figures() == counted, "the activity counts once")
        call("campaign", f"{path}/void", {})
        eventually(lambda: figures() == uncounted, "the activity no longer counts")


@frozen
def test_merge_voids_one_of_two_attendances(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA, BO)

    reassign_attendance(session, BO, ANNA)
    void_attendance(session, activity)

    names = [name for name, _ in published_events(session)]
    assert names.count("attendance_voided") == names.count("activity_attended") == 2


@frozen
def test_seat_freed_by_merge_is_filled_while_cancelled(session: Session) -> None:
    activity = make_activity(session, capacity=2)
    for member_id in (ANNA, BO):
        sign_up(session, activity, member_id=member_id)
    waiting = sign_up(session, activity, prospect_id=uuid4())
    cancel_activity(session, activity, "weather")

    reassign_signups(session, BO, ANNA)
    restore_activity(session, activity)

    assert waiting.status == "signed_up"


@frozen
def test_voided_conference_returns_to_its_planned_year(session: Session) -> None:
    start = datetime(2025, 12, 31, 12, tzinfo=UTC)
    times = {"starts_at": start, "ends_at": start + timedelta(days=1)}
    conference = make_activity(session, unit="SE", kind="conference", **times)
    attend(session, conference, held_on=date(2026, 1, 1))

    void_attendance(session, conference)

    assert session.scalars(select(ConferenceYear.year)).all() == [2025]
