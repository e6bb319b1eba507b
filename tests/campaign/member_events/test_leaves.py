"""Tests that leaving frees a member's sign-ups and areas, in any event order."""

from datetime import date, timedelta
from itertools import permutations
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.errors import Invalid
from infra.events.event import Event
from services.campaign.activities.attendance import attended_ids
from services.campaign.activities.models import Signup
from services.campaign.member_events.use_cases import (
    erase_members,
    follow_memberships,
    merge_members,
)
from tests.campaign.factories import areas as areas_factory
from tests.campaign.factories.activities import NOW, attend, make_activity, sign_up
from tests.campaign.factories.areas import find_assignment, in_transaction, make_area
from tests.campaign.factories.organisation import ANNA, BO, CILLA

DAY = date(2026, 5, 1)

pytestmark = pytest.mark.frozen(now=NOW)


def event(name: str, member_id: UUID = ANNA, revision: int = 0, **data: Any) -> Event:
    data |= {"member_id": member_id, "revision": revision}
    return Event(uuid4(), "membership", f"membership.{name}.v1", "", data, 1, "one")


LEFT = event("member_left", left_on=DAY)
REJOINED = event("member_joined", previous_left_on=DAY)
LEAVE_VOIDED = event("member_joined", revision=1)


@pytest.fixture
def three_signups(session: Session) -> list[Signup]:
    """Return three sign-ups: Anna has the only place, and Bo and Cilla are waiting."""
    activity = make_activity(session, limit=1)
    return [sign_up(session, activity, member_id=each) for each in (ANNA, BO, CILLA)]


def deliver(session: Session, *events: Event) -> None:
    for each in events:
        follow_memberships(session, [each])


def statuses(signups: list[Signup]) -> list[str]:
    return [each.status for each in signups]


def test_duplicate_leave_event_promotes_only_one_waiting_member(
    session: Session, three_signups: list[Signup]
) -> None:
    deliver(session, LEFT, LEFT)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_freed_place_skips_waiting_member_who_left(
    session: Session, three_signups: list[Signup]
) -> None:
    follow_memberships(session, [LEFT, event("member_left", BO, left_on=DAY)])
    assert statuses(three_signups) == ["cancelled", "cancelled", "signed_up"]


@pytest.mark.parametrize("join_is_late", [False, True])
def test_leave_frees_place_taken_as_a_prospect(session: Session, join_is_late: bool) -> None:
    activity, prospect_id = make_activity(session, limit=1), uuid4()
    line = [sign_up(session, activity, prospect_id=prospect_id)]
    line.append(sign_up(session, activity, member_id=BO))
    joined = event("member_joined", prospect_id=prospect_id)

    deliver(session, *((LEFT, joined) if join_is_late else (joined, LEFT)), joined)

    assert statuses(line) == ["cancelled", "signed_up"]


def test_prospect_who_joins_holds_one_place(session: Session) -> None:
    activity, prospect_id = make_activity(session, limit=2), uuid4()
    line = [sign_up(session, activity, prospect_id=prospect_id)]
    line += [sign_up(session, activity, member_id=each) for each in (ANNA, BO)]

    deliver(session, event("member_joined", prospect_id=prospect_id))

    assert statuses(line) == ["signed_up", "cancelled", "signed_up"]
    assert (line[0].member_id, line[0].prospect_id) == (ANNA, None)


def test_former_member_signs_up_only_after_rejoining(session: Session) -> None:
    activity = make_activity(session)
    deliver(session, LEFT)
    with pytest.raises(Invalid) as refused:
        sign_up(session, activity, member_id=ANNA)
    assert set(refused.value.errors) == {"member_id"}

    deliver(session, REJOINED)
    assert sign_up(session, activity, member_id=ANNA).status == "signed_up"


def test_backdated_leave_keeps_past_signups_and_attendance(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    activity = make_activity(session)
    signup = sign_up(session, activity, member_id=ANNA)
    monkeypatch.setattr(clock, "now", lambda: activity.ends_at + timedelta(days=1))
    deliver(session, LEFT)
    attend(session, activity, ANNA)
    assert (signup.status, attended_ids(session, activity)) == ("signed_up", {ANNA})


def test_voided_leave_restores_signups_without_displacing_others(
    session: Session, three_signups: list[Signup]
) -> None:
    free = sign_up(session, make_activity(session), member_id=ANNA)
    deliver(session, LEFT, LEAVE_VOIDED, LEFT)
    assert statuses([free, *three_signups]) == ["signed_up", "waiting", "signed_up", "waiting"]


def test_rejoining_makes_cancelled_signups_permanent(
    session: Session, three_signups: list[Signup]
) -> None:
    second_leave = event("member_left", left_on=DAY + timedelta(days=9))
    deliver(session, LEFT, REJOINED, second_leave, LEAVE_VOIDED)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


@pytest.mark.parametrize("later", [REJOINED, LEAVE_VOIDED])
def test_outdated_leave_event_does_not_cancel_signup(
    session: Session, three_signups: list[Signup], later: Event
) -> None:
    deliver(session, later, LEFT)
    assert statuses(three_signups) == ["signed_up", "waiting", "waiting"]


def test_rejoined_member_keeps_place_when_history_is_corrected(
    session: Session, three_signups: list[Signup]
) -> None:
    old_leave = event("member_left", revision=1, left_on=DAY, rejoined=True)
    deliver(session, event("member_joined", revision=1), old_leave)
    assert statuses(three_signups) == ["signed_up", "waiting", "waiting"]


@pytest.mark.parametrize(
    "events",
    list(permutations([LEFT, LEAVE_VOIDED, event("member_left", revision=1, left_on=DAY)])),
)
def test_corrected_leave_frees_place_in_any_event_order(
    session: Session, three_signups: list[Signup], events: tuple[Event, ...]
) -> None:
    deliver(session, *events)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_merge_into_former_member_frees_place(
    session: Session, three_signups: list[Signup]
) -> None:
    former = uuid4()
    deliver(session, event("member_left", former, left_on=DAY))
    merge_members(session, ANNA, former)
    assert statuses(three_signups) == ["cancelled", "signed_up", "waiting"]


def test_erasure_arriving_before_leave_event_frees_place(
    session: Session, three_signups: list[Signup]
) -> None:
    erase_members(session, {ANNA})
    deliver(session, LEFT)
    assert (three_signups[0].member_id, statuses(three_signups)) == (
        None,
        ["cancelled", "signed_up", "waiting"],
    )


def test_erasing_prospect_frees_their_place(session: Session) -> None:
    activity, prospect_id = make_activity(session, limit=1, open=True), uuid4()
    signups = [sign_up(session, activity, prospect_id=prospect_id), sign_up(session, activity)]
    erase_members(session, {prospect_id})
    assert statuses(signups) == ["cancelled", "signed_up"]


@pytest.mark.frozen(now=areas_factory.NOW)
def test_former_member_loses_area_and_cannot_be_assigned_again(database: Database) -> None:
    area_id = make_area(database)
    areas_factory.assign(database, area_id, assignee=str(ANNA))
    in_transaction(database, lambda session: deliver(session, LEFT))

    assert find_assignment(database, area_id) is None
    with pytest.raises(Invalid) as refused:
        areas_factory.assign(database, area_id, assignee=str(ANNA))
    assert set(refused.value.errors) == {"assignee"}
