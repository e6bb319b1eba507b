"""Tests the events that tell participants of their seats, and of a changed activity."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.contracts.occasions import Participants
from services.campaign.activities import use_cases
from services.campaign.activities.mail_lookups.queries import participants_of
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.signups import public_signups
from services.campaign.activities.signups import use_cases as signups
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members, undo_merge
from services.campaign.members.signups import (
    release_signups,
    restore_signups,
    transfer_prospect_signups,
)
from tests.campaign.factories.activities import NOW, apply_change, make_activity, sign_up
from tests.campaign.factories.organisation import ANNA, BO, CILLA
from tests.campaign.factories.outbox import published_data

pytestmark = pytest.mark.frozen(now=NOW)

LINK = "https://example.se/mote"


class RecordedSignup(NamedTuple):
    person_id: str
    is_waiting: bool


def recorded(session: Session) -> list[RecordedSignup]:
    events = published_data(session, "signup_recorded")
    return [
        RecordedSignup(event.get("member_id") or event["prospect_id"], is_waiting=event["waiting"])
        for event in events
    ]


def test_new_signups_are_published_but_replays_are_not(session: Session) -> None:
    activity = make_activity(session, capacity=1)
    prospect_id = uuid4()
    public_id = uuid4()
    first = sign_up(session, activity, member_id=ANNA)
    sign_up(session, activity, member_id=ANNA, id=first.id)
    sign_up(session, activity, member_id=BO)
    for _ in range(2):
        public_signups.sign_up_prospect(session, activity.id, prospect_id, public_id)
    assert recorded(session) == [(str(ANNA), False), (str(BO), True), (str(prospect_id), False)]


WAYS_TO_FREE_A_SEAT: dict[str, Callable[[Session, Activity, Signup], object]] = {
    "cancel": lambda session, activity, seat: signups.cancel_signup(session, activity, seat.id),
    "capacity": lambda session, activity, _: apply_change(session, activity, capacity=3),
    "mode": lambda session, activity, _: apply_change(
        session, activity, mode="hybrid", capacity=None, link=LINK
    ),
    "leave": lambda session, *_: release_signups(session, [ANNA]),
    "erasure": lambda session, *_: erase_members(session, [ANNA]),
    "merge": lambda session, *_: merge_members(session, CILLA, ANNA),
}


@pytest.mark.parametrize("way", WAYS_TO_FREE_A_SEAT)
def test_every_seat_from_the_waiting_list_is_published(session: Session, way: str) -> None:
    activity = make_activity(session, capacity=2)
    seat, _, waiting = (
        sign_up(session, activity, member_id=member_id) for member_id in (ANNA, CILLA, BO)
    )
    WAYS_TO_FREE_A_SEAT[way](session, activity, seat)
    assert published_data(session, "seat_assigned") == [
        {"activity_id": str(activity.id), "signup_id": str(waiting.id), "member_id": str(BO)}
    ]


def released(session: Session) -> list[UUID]:
    return [UUID(event["member_id"]) for event in published_data(session, "seat_released")]


@pytest.mark.parametrize("way", WAYS_TO_FREE_A_SEAT)
def test_only_a_lost_seat_is_published_as_released(session: Session, way: str) -> None:
    activity = make_activity(session, capacity=2)
    seat, _, waiting = (
        sign_up(session, activity, member_id=member_id) for member_id in (ANNA, CILLA, BO)
    )
    signups.cancel_signup(session, activity, waiting.id)
    for _ in range(2):
        WAYS_TO_FREE_A_SEAT[way](session, activity, seat)
    assert released(session) == [ANNA] * (way in ("cancel", "leave"))


def test_merge_keeps_a_seat_before_an_earlier_wait(session: Session) -> None:
    activity = make_activity(session, capacity=1, mode="hybrid", link=LINK)
    sign_up(session, activity, member_id=BO)
    sign_up(session, activity, member_id=ANNA)
    sign_up(session, activity, member_id=CILLA, remote=True)
    merge_members(session, CILLA, ANNA)
    assert participants_of(session, activity) == Participants(seated=[BO, ANNA], waiting=[])


def test_voided_merge_releases_the_survivors_seat_once(session: Session) -> None:
    sign_up(session, make_activity(session), member_id=CILLA)
    merge_members(session, CILLA, ANNA)
    for _ in range(2):
        undo_merge(session, CILLA, ANNA, 1)
    assert released(session) == [ANNA]


def test_public_seat_that_yields_to_a_wait_is_released(session: Session) -> None:
    activity = make_activity(session, capacity=1)
    prospect_id = uuid4()
    for member_id in (BO, ANNA):
        sign_up(session, activity, member_id=member_id)
    public_signups.sign_up_prospect(session, activity.id, prospect_id, uuid4())
    transfer_prospect_signups(session, prospect_id, ANNA)
    assert released(session) == [ANNA]


def test_leaver_stays_a_participant_of_a_cancelled_activity(session: Session) -> None:
    activity = make_activity(session)
    for member_id in (ANNA, BO):
        sign_up(session, activity, member_id=member_id)
    release_signups(session, [BO])
    use_cases.cancel_activity(session, activity, "weather")
    release_signups(session, [ANNA])
    assert released(session) == [BO]
    assert participants_of(session, activity).seated == [ANNA]


def test_restored_signup_is_recorded_again(session: Session) -> None:
    sign_up(session, make_activity(session, capacity=1), member_id=ANNA)
    release_signups(session, [ANNA])
    restore_signups(session, [ANNA])
    assert recorded(session) == [(str(ANNA), False)] * 2
    assert published_data(session, "seat_assigned") == []


@pytest.mark.parametrize(
    ("changes", "is_moved"),
    [
        ({"starts_at": NOW + timedelta(days=1)}, True),
        ({"ends_at": NOW + timedelta(days=2)}, True),
        ({"place": "Biblioteket"}, True),
        ({"link": f"{LINK}2"}, True),
        ({"mode": "remote"}, True),
        ({"title": "Vården", "capacity": 5, "description": "Fika"}, False),
    ],
)
def test_only_time_place_link_and_mode_move_an_activity(
    session: Session, changes: dict[str, Any], is_moved: bool
) -> None:
    activity = make_activity(session, mode="hybrid", link=LINK)
    apply_change(session, activity, **changes)
    moved = [{"activity_id": str(activity.id), "version": 2}]
    assert published_data(session, "activity_moved") == (moved if is_moved else [])


def test_restored_activity_is_published_as_moved(session: Session) -> None:
    activity = make_activity(session)
    use_cases.cancel_activity(session, activity, "weather")
    for _ in range(2):
        use_cases.restore_activity(session, activity)
    restored = {"activity_id": str(activity.id), "version": 3, "restored": True}
    assert published_data(session, "activity_moved") == [restored]
