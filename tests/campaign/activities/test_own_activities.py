"""Tests the activities that a member sees, and their own sign-ups."""

from concurrent.futures import ThreadPoolExecutor
from threading import Barrier
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound, TooManyRequests
from infra.database import Database
from services.campaign.activities import own_signups
from services.campaign.activities.models import Activity
from services.campaign.members.changes import erase_members
from tests.campaign.activities.participants import CLOSED, activities, member, sign_up
from tests.campaign.factories.activities import NOW, make_activity, past_times
from tests.campaign.factories.organisation import ANNA, BO, CILLA
from tests.support.limits import allow_once

pytestmark = pytest.mark.frozen(now=NOW)

LINK = "https://mote.example.se/skolan"


def test_member_sees_activities_of_own_units_and_own_signups(session: Session) -> None:
    make_activity(session, title="own", **CLOSED)
    make_activity(session, title="district", unit="skane")
    make_activity(session, title="association", unit="1280-rosengard")
    make_activity(session, title="association, closed", unit="1280-rosengard", **CLOSED)
    make_activity(session, title="neighbour", unit="1281")
    make_activity(session, title="over", **past_times())
    sign_up(session, ANNA, make_activity(session, title="far away", unit="0180"))

    titles = {activity.title for activity in activities(session, ANNA)}
    assert titles == {"own", "district", "association", "far away"}


def test_member_is_leader_only_after_accepting(session: Session) -> None:
    for title, leader_id, answer in (
        ("own", ANNA, "accepted"),
        ("asked", ANNA, "asked"),
        ("another's", BO, "accepted"),
    ):
        activity = make_activity(session, title=title)
        activity.leader_id = leader_id
        activity.leader_answer = answer
    assert [
        listed_activity.title
        for listed_activity in activities(session, ANNA)
        if listed_activity.is_leader
    ] == ["own"]


def test_only_open_activities_have_a_page_to_share(session: Session) -> None:
    closed = make_activity(session, **CLOSED)
    local, district = (make_activity(session, unit=unit) for unit in ("1280-rosengard", "skane"))
    assert {activity.id: activity.public_path for activity in activities(session, ANNA)} == {
        closed.id: None,
        local.id: f"/mot-oss/1280/{local.id}",
        district.id: f"/mot-oss/skane/{district.id}",
    }


def test_closed_activity_of_another_unit_is_not_found(session: Session) -> None:
    with pytest.raises(NotFound):
        sign_up(session, ANNA, make_activity(session, unit="1281", **CLOSED))


def test_link_needs_a_seat(session: Session) -> None:
    activity = make_activity(session, mode="remote", link=LINK, capacity=1)
    assert activities(session, ANNA)[0].link is None
    first, *_ = (sign_up(session, member_id, activity) for member_id in (ANNA, BO, CILLA))
    seen = [activities(session, member_id)[0] for member_id in (ANNA, BO, CILLA)]
    assert [(seen_activity.link, seen_activity.waiting_position) for seen_activity in seen] == [
        (LINK, None),
        (None, 1),
        (None, 2),
    ]

    own_signups.cancel_signup(session, member(session, ANNA), first.id)
    assert [activities(session, member_id)[0].link for member_id in (ANNA, BO)] == [None, LINK]


def test_cancelled_activity_stays_only_for_those_signed_up(session: Session) -> None:
    activity = make_activity(session)
    sign_up(session, ANNA, activity)
    activity.status = "cancelled"

    assert [listed_activity.is_cancelled for listed_activity in activities(session, ANNA)] == [True]
    assert activities(session, BO) == []


def test_member_cannot_cancel_signup_of_another(session: Session) -> None:
    signup = sign_up(session, ANNA, make_activity(session))
    with pytest.raises(NotFound):
        own_signups.cancel_signup(session, member(session, BO), signup.id)


def test_seat_is_not_passed_on_after_the_activity(session: Session) -> None:
    activity = make_activity(session)
    signup = sign_up(session, ANNA, activity)
    session.get_one(Activity, activity.id).ends_at = NOW
    session.flush()
    with pytest.raises(Conflict, match="over"):
        own_signups.cancel_signup(session, member(session, ANNA), signup.id)


def test_unknown_member_sees_nothing_and_cannot_sign_up(session: Session) -> None:
    activity = make_activity(session)
    assert activities(session, uuid4()) == []
    with pytest.raises(Invalid) as refusal:
        sign_up(session, uuid4(), activity)
    assert refusal.value.code == "unknown_member"
    assert refusal.value.owner == "membership"


def test_erased_member_is_refused(session: Session) -> None:
    erase_members(session, {ANNA})
    with pytest.raises(Forbidden):
        member(session, ANNA)


def test_last_seat_goes_to_one_of_simultaneous_members(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        activity = make_activity(session, capacity=1)
    requests = (ANNA, ANNA, BO, CILLA)
    together = Barrier(len(requests))

    def take_seat(member_id: UUID) -> tuple[UUID, str]:
        with postgresql.transaction() as session:
            together.wait(60)
            signup = sign_up(session, member_id, activity)
            return signup.id, signup.status

    with ThreadPoolExecutor(len(requests)) as pool:
        signups = set(pool.map(take_seat, requests))
    assert sorted(status for _, status in signups) == ["signed_up", "waiting", "waiting"]


def test_signing_up_is_limited_but_cancelling_is_not(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    activity = make_activity(session)
    signup = sign_up(session, ANNA, activity)
    assert sign_up(session, ANNA, activity).id == signup.id
    own_signups.cancel_signup(session, member(session, ANNA), signup.id)

    with pytest.raises(TooManyRequests):
        sign_up(session, ANNA, activity)
