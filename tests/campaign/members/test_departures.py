"""Tests that a member who leaves the party loses their sign-ups and assigned areas.

The membership events can arrive in any order.
"""

from datetime import timedelta
from itertools import permutations
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.departures import JoinedData, LeftData
from infra.events.event import Event
from infra.localisation import clock
from services.campaign.activities.attendance import get_attendees
from services.campaign.activities.models import Signup
from services.campaign.members.changes import apply_membership_changes, erase_members
from services.campaign.members.merges import merge_members, undo_merge
from services.campaign.members.not_restored import list_not_restored
from services.campaign.members.privacy import history_of
from tests.campaign.factories import areas as areas_factory
from tests.campaign.factories.activities import NOW, attend, make_activity, sign_up
from tests.campaign.factories.areas import find_assignment, in_transaction, make_area
from tests.campaign.factories.organisation import ANNA, BO, CILLA
from tests.campaign.members.member_events import DAY, LEFT, deliver, event

pytestmark = pytest.mark.frozen(now=NOW)


REJOINED = event("member_joined", previous_left_on=DAY)
DEPARTURE_VOIDED = event("member_joined", revision=1)


@pytest.fixture
def three_signups(session: Session) -> list[Signup]:
    """Return three sign-ups: Anna has the only place, and Bo and Cilla are waiting."""
    activity = make_activity(session, capacity=1)
    return [sign_up(session, activity, member_id=member_id) for member_id in (ANNA, BO, CILLA)]


def statuses(signups: list[Signup]) -> list[str]:
    return [signup.status for signup in signups]


def test_departure_delivered_twice_does_not_free_two_seats(
    session: Session, three_signups: list[Signup]
) -> None:
    deliver(session, LEFT, LEFT)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_history_tells_a_seat_from_a_place_in_line(
    session: Session, three_signups: list[Signup]
) -> None:
    deliver(session, LEFT)
    kinds = [
        [entry.kind for entry in history_of(session, [member_id])]
        for member_id in (ANNA, BO, CILLA)
    ]
    assert kinds == [[], ["signed_up"], ["waiting"]]


def test_waiting_list_skips_former_members(session: Session, three_signups: list[Signup]) -> None:
    apply_membership_changes(session, [LEFT, event("member_left", BO, left_on=DAY)])
    assert statuses(three_signups) == ["cancelled", "cancelled", "signed_up"]


@pytest.mark.parametrize("join_is_late", [False, True])
def test_signup_made_as_prospect_is_cancelled_when_member_leaves(
    session: Session, join_is_late: bool
) -> None:
    activity = make_activity(session, capacity=1)
    prospect_id = uuid4()
    line = [sign_up(session, activity, prospect_id=prospect_id)]
    line.append(sign_up(session, activity, member_id=BO))
    joined = event("member_joined", prospect_id=prospect_id)

    deliver(session, *((LEFT, joined) if join_is_late else (joined, LEFT)), joined)

    assert statuses(line) == ["cancelled", "signed_up"]


def test_prospect_who_becomes_member_keeps_only_one_signup(session: Session) -> None:
    activity = make_activity(session, capacity=2)
    prospect_id = uuid4()
    line = [sign_up(session, activity, prospect_id=prospect_id)]
    line += [sign_up(session, activity, member_id=member_id) for member_id in (ANNA, BO)]

    deliver(session, event("member_joined", prospect_id=prospect_id))

    assert statuses(line) == ["signed_up", "cancelled", "signed_up"]
    assert line[0].member_id == ANNA
    assert line[0].prospect_id is None


def test_former_member_cannot_sign_up_until_rejoining(session: Session) -> None:
    activity = make_activity(session)
    deliver(session, LEFT)
    with pytest.raises(Invalid) as refused:
        sign_up(session, activity, member_id=ANNA)
    assert set(refused.value.errors) == {"member_id"}

    deliver(session, REJOINED)
    assert sign_up(session, activity, member_id=ANNA).status == "signed_up"


def test_backdated_departure_does_not_cancel_past_signups(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    activity = make_activity(session)
    signup = sign_up(session, activity, member_id=ANNA)
    monkeypatch.setattr(clock, "now", lambda: activity.ends_at + timedelta(days=1))
    deliver(session, LEFT)
    attend(session, activity, ANNA)
    assert signup.status == "signed_up"
    assert get_attendees(session, activity).member_ids == [ANNA]


def test_signups_are_restored_when_departure_is_voided(
    session: Session, three_signups: list[Signup]
) -> None:
    free = sign_up(session, make_activity(session), member_id=ANNA)
    deliver(session, LEFT, DEPARTURE_VOIDED, LEFT)
    assert statuses([free, *three_signups]) == ["signed_up", "waiting", "signed_up", "waiting"]


def test_signups_cancelled_in_earlier_membership_are_never_restored(
    session: Session, three_signups: list[Signup]
) -> None:
    second_departure = event("member_left", left_on=DAY + timedelta(days=9))
    deliver(session, LEFT, REJOINED, second_departure, DEPARTURE_VOIDED)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


@pytest.mark.parametrize("later", [REJOINED, DEPARTURE_VOIDED])
def test_outdated_departure_does_not_cancel_signup(
    session: Session, three_signups: list[Signup], later: Event[JoinedData | LeftData]
) -> None:
    deliver(session, later, LEFT)
    assert statuses(three_signups) == ["signed_up", "waiting", "waiting"]


def test_correcting_earlier_membership_does_not_cancel_current_signup(
    session: Session, three_signups: list[Signup]
) -> None:
    old_departure = event("member_left", revision=1, left_on=DAY, rejoined=True)
    deliver(session, event("member_joined", revision=1), old_departure)
    assert statuses(three_signups) == ["signed_up", "waiting", "waiting"]


@pytest.mark.parametrize(
    "events",
    list(permutations([LEFT, DEPARTURE_VOIDED, event("member_left", revision=1, left_on=DAY)])),
)
def test_corrected_departure_cancels_signup_regardless_of_delivery_order(
    session: Session, three_signups: list[Signup], events: tuple[Event[JoinedData | LeftData], ...]
) -> None:
    deliver(session, *events)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_signup_is_cancelled_when_member_merges_into_former_member(
    session: Session, three_signups: list[Signup]
) -> None:
    former = uuid4()
    deliver(session, event("member_left", former, left_on=DAY))
    merge_members(session, ANNA, former)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_signup_is_cancelled_when_member_is_erased(
    session: Session, three_signups: list[Signup]
) -> None:
    erase_members(session, {ANNA})
    deliver(session, LEFT)
    assert three_signups[0].member_id is None
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_erasing_prospect_cancels_their_signup(session: Session) -> None:
    activity = make_activity(session, capacity=1, open=True)
    prospect_id = uuid4()
    signups = [sign_up(session, activity, prospect_id=prospect_id), sign_up(session, activity)]
    erase_members(session, {prospect_id})
    assert statuses(signups) == ["cancelled", "signed_up"]


@pytest.mark.frozen(now=areas_factory.NOW)
def test_former_member_cannot_keep_or_receive_an_area(database: Database) -> None:
    area_id = make_area(database)
    areas_factory.assign(database, area_id, assignee=str(ANNA))
    in_transaction(database, lambda session: deliver(session, LEFT))

    assert find_assignment(database, area_id) is None
    with pytest.raises(Invalid) as refused:
        areas_factory.assign(database, area_id, assignee=str(ANNA))
    assert set(refused.value.errors) == {"assignee"}


@pytest.mark.parametrize("action", ["departure", "merge", "departure while merged"])
def test_undo_names_only_the_seat_that_the_action_took(session: Session, action: str) -> None:
    seated, queued = (make_activity(session, capacity=2) for _ in range(2))
    holder = (ANNA, BO) if action == "departure while merged" else (BO, ANNA)
    for activity, line in ((seated, (*holder, CILLA, uuid4())), (queued, (CILLA, uuid4(), ANNA))):
        for member_id in line:
            sign_up(session, activity, member_id=member_id)

    if action == "departure":
        deliver(session, LEFT, LEFT, DEPARTURE_VOIDED)
    else:
        merge_members(session, ANNA, BO)
        if action == "departure while merged":
            deliver(session, event("member_left", BO, left_on=DAY))
        undo_merge(session, ANNA, BO, revision=1)

    [entry] = list_not_restored(session, [ANNA])
    assert entry.kind == "seat"
    assert entry.about_id == seated.id


def test_leader_who_was_asked_meanwhile_stays_and_the_undo_says_so(session: Session) -> None:
    activity = make_activity(session)
    activity.leader_id = ANNA
    deliver(session, LEFT)
    activity.leader_id = BO
    deliver(session, DEPARTURE_VOIDED)

    assert activity.leader_id == BO
    assert [entry.kind for entry in list_not_restored(session, [ANNA])] == ["leader"]


@pytest.mark.frozen(now=areas_factory.NOW)
def test_area_that_was_handed_out_again_stays_and_the_undo_says_so(database: Database) -> None:
    area_id = make_area(database)
    areas_factory.assign(database, area_id, assignee=str(ANNA))
    in_transaction(database, lambda session: deliver(session, LEFT))
    areas_factory.assign(database, area_id, assignee=str(BO))

    with database.transaction() as session:
        deliver(session, DEPARTURE_VOIDED)
        assert [entry.kind for entry in list_not_restored(session, [ANNA])] == ["area"]

    assignment = find_assignment(database, area_id)
    assert assignment is not None
    assert assignment.assignee == str(BO)
