"""Tests for sign-ups, activity limits and the waiting list."""

from dataclasses import replace
from datetime import timedelta
from functools import partial
from itertools import permutations
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.localisation import clock
from infra.validation.schema import load
from services.campaign.activities.models import Activity
from services.campaign.activities.signups import use_cases as activities_signups
from services.campaign.activities.signups.public_signups import (
    sign_up_prospect,
    withdraw_public_signup,
)
from services.campaign.activities.signups.schemas import SignupRequest, SignupsQuery
from services.campaign.activities.signups.use_cases import (
    cancel_signup,
    count_signups,
    count_waiting,
    list_signups,
)
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.members.changes import erase_members
from tests.campaign.factories.activities import NOW, attend, make_activity, past_times, sign_up
from tests.campaign.factories.organisation import ANNA, BO

LINK = "https://mote.example.se"

pytestmark = pytest.mark.frozen(now=NOW)


def statuses(session: Session, activity: Activity, **query: Any) -> list[str]:
    """Return the statuses of the activity's sign-ups, in sign-up order."""
    full_query = replace(SignupsQuery(status=None, limit=100, cursor=None), **query)
    return [signup.status for signup in list_signups(session, activity, full_query).items]


def test_replay_returns_stored_signup(session: Session) -> None:
    activity = make_activity(session)
    signup_id = uuid4()
    request = SignupRequest(id=signup_id, member_id=ANNA, prospect_id=None, remote=None)

    first = activities_signups.sign_up(session, activity, request)
    again = activities_signups.sign_up(session, activity, request)

    assert first.is_new is True
    assert again.is_new is False
    assert again.value.id == signup_id
    assert first.value.number == 1
    with pytest.raises(Conflict):
        activities_signups.sign_up(session, activity, replace(request, member_id=BO))
    with pytest.raises(Conflict):
        activities_signups.sign_up(session, make_activity(session), request)


def test_signup_request_names_exactly_one_person() -> None:
    person = str(uuid4())

    for people in ({}, {"member_id": person, "prospect_id": person}):
        with pytest.raises(Invalid) as refused:
            load(SignupRequest, people)
        assert set(refused.value.errors) == {"member_id"}
    assert load(SignupRequest, {"member_id": person}).prospect_id is None
    assert load(SignupRequest, {"prospect_id": person}).member_id is None


def test_member_cannot_sign_up_twice_for_same_activity(session: Session) -> None:
    activity = make_activity(session)
    signup = sign_up(session, activity, member_id=ANNA)
    sign_up(session, make_activity(session), member_id=ANNA)

    with pytest.raises(Conflict):
        sign_up(session, activity, member_id=ANNA)

    cancel_signup(session, activity, signup.id)
    assert sign_up(session, activity, member_id=ANNA).status == "signed_up"


def test_waiting_list_is_promoted_in_signup_order(session: Session) -> None:
    activity = make_activity(session, capacity=2)
    first, second, third, _ = (sign_up(session, activity) for _ in range(4))
    assert statuses(session, activity) == ["signed_up", "signed_up", "waiting", "waiting"]
    assert count_waiting(session, activity) == 2

    cancel_signup(session, activity, first.id)
    cancel_signup(session, activity, first.id)

    assert third.status == "signed_up"
    assert statuses(session, activity) == ["cancelled", "signed_up", "signed_up", "waiting"]
    assert statuses(session, activity, status="waiting") == ["waiting"]
    cancel_signup(session, activity, second.id)
    assert statuses(session, activity)[3] == "signed_up"


def test_leaving_waiting_list_does_not_affect_other_signups(session: Session) -> None:
    activity = make_activity(session, capacity=1)
    _, waiting, _ = (sign_up(session, activity) for _ in range(3))

    cancel_signup(session, activity, waiting.id)

    assert statuses(session, activity) == ["signed_up", "cancelled", "waiting"]


def test_remote_signup_takes_no_seat_at_hybrid_activity(session: Session) -> None:
    activity = make_activity(session, mode="hybrid", link=LINK, capacity=1)

    at_home = [sign_up(session, activity, remote=True) for _ in range(2)]
    there, waiting = (sign_up(session, activity) for _ in range(2))

    assert {signup.status for signup in at_home} == {"signed_up"}
    assert there.status == "signed_up"
    assert there.remote is False
    assert waiting.status == "waiting"
    cancel_signup(session, activity, at_home[0].id)
    assert waiting.status == "waiting"


def test_public_signup_is_remote_at_a_remote_activity(session: Session) -> None:
    activity = make_activity(session, mode="remote", link=LINK)
    signup_id = uuid4()
    sign_up_prospect(session, activity.id, uuid4(), signup_id)
    assert session.get_one(activities_signups.Signup, signup_id).remote


def test_remote_field_is_rejected_unless_activity_is_hybrid(session: Session) -> None:
    remote = make_activity(session, mode="remote", link=LINK, capacity=1)

    assert sign_up(session, remote).remote
    assert sign_up(session, remote).status == "waiting"
    for activity in (remote, make_activity(session)):
        with pytest.raises(Invalid) as caught:
            sign_up(session, activity, remote=True)
        assert set(caught.value.errors) == {"remote"}


def test_prospect_can_sign_up_only_for_open_activities(session: Session) -> None:
    prospect_id = uuid4()
    closed = make_activity(session, kind="decision_meeting")

    assert (
        sign_up(session, make_activity(session), prospect_id=prospect_id).prospect_id == prospect_id
    )
    with pytest.raises(Invalid) as caught:
        sign_up(session, closed, prospect_id=prospect_id)
    assert set(caught.value.errors) == {"prospect_id"}
    assert sign_up(session, closed, member_id=ANNA).status == "signed_up"


def test_signup_is_rejected_for_ended_or_cancelled_activity(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    activity = make_activity(session)
    cancelled = make_activity(session)
    held = make_activity(session, **past_times())
    cancel_activity(session, cancelled, "weather")
    attend(session, held)
    monkeypatch.setattr(clock, "now", lambda: NOW + timedelta(days=2))

    for over in (activity, cancelled, held):
        with pytest.raises(Conflict):
            sign_up(session, over)


def test_cancelling_unknown_or_unrelated_signup_raises_not_found(session: Session) -> None:
    activity = make_activity(session)
    elsewhere = sign_up(session, make_activity(session))

    for signup_id in (uuid4(), elsewhere.id):
        with pytest.raises(NotFound):
            cancel_signup(session, activity, signup_id)


def test_nobody_gets_a_seat_once_the_activity_has_begun(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    activity = make_activity(session, capacity=1)
    seated = sign_up(session, activity)
    waiting = sign_up(session, activity)
    monkeypatch.setattr(clock, "now", lambda: activity.starts_at)

    cancel_signup(session, activity, seated.id)

    assert waiting.status == "waiting"


def test_nobody_gets_a_seat_after_local_midnight_on_the_last_day(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    activity = make_activity(session, capacity=1)
    seated = sign_up(session, activity)
    waiting = sign_up(session, activity)
    midnight = clock.local_midnight(clock.day_of(activity.starts_at) + timedelta(days=1))
    activity.ends_at = midnight + timedelta(minutes=30)
    monkeypatch.setattr(clock, "now", lambda: midnight)

    cancel_signup(session, activity, seated.id)

    assert waiting.status == "waiting"


def test_signup_cannot_be_cancelled_after_activity_is_cancelled(session: Session) -> None:
    activity = make_activity(session)
    signup = sign_up(session, activity)
    cancel_activity(session, activity, "weather")

    with pytest.raises(Conflict):
        cancel_signup(session, activity, signup.id)


def test_public_signup_does_not_count_towards_limit(session: Session) -> None:
    activity = make_activity(session, capacity=1)

    for _ in range(3):
        sign_up_prospect(session, activity.id, uuid4(), uuid4())

    assert sign_up(session, activity).status == "signed_up"
    assert sign_up(session, activity).status == "waiting"
    assert count_signups(session, [activity.id]) == {activity.id: (1, 3)}


def test_invalid_public_signup_is_ignored(session: Session) -> None:
    prospect_id = uuid4()
    activity = make_activity(session)
    over = make_activity(session, **past_times())
    closed = make_activity(session, kind="decision_meeting")
    cancelled = make_activity(session)
    cancel_activity(session, cancelled, "weather")

    for activity_id in (activity.id, activity.id, over.id, closed.id, cancelled.id, uuid4()):
        sign_up_prospect(session, activity_id, prospect_id, uuid4())

    counts = count_signups(session, [activity.id, over.id, closed.id, cancelled.id])
    assert [count.prospects for count in counts.values()] == [1, 0, 0, 0]


@pytest.mark.slow
@pytest.mark.parametrize(("events", "coming"), [(2, 0), (3, 1), (4, 0)])
def test_public_signup_count_is_independent_of_event_order(
    session: Session, events: int, coming: int
) -> None:
    for order in permutations(range(events)):
        activity = make_activity(session)
        prospect_id = uuid4()
        steps = []
        for signup_id in sorted((uuid4(), uuid4())):
            steps.append(partial(sign_up_prospect, session, activity.id, prospect_id, signup_id))
            steps.append(partial(withdraw_public_signup, session, activity.id, signup_id))
        for index in order * 2:
            steps[index]()

        assert count_signups(session, [activity.id])[activity.id].prospects == coming, order


def test_new_public_signup_survives_late_withdrawal_of_older_one(session: Session) -> None:
    activity = make_activity(session)
    prospect_id = uuid4()
    older_id, newer_id = sorted((uuid4(), uuid4()))

    sign_up_prospect(session, activity.id, prospect_id, older_id)
    sign_up_prospect(session, activity.id, prospect_id, newer_id)
    withdraw_public_signup(session, activity.id, older_id)

    assert statuses(session, activity) == ["cancelled", "signed_up"]


def test_erasing_prospect_before_or_after_signup_leaves_no_signup(session: Session) -> None:
    activity = make_activity(session)
    first = uuid4()
    second = uuid4()

    sign_up_prospect(session, activity.id, first, uuid4())
    erase_members(session, {first, second})
    sign_up_prospect(session, activity.id, second, uuid4())

    assert count_signups(session, [activity.id]) == {activity.id: (0, 0)}
