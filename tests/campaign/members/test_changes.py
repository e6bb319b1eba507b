"""Tests for member erasures and merges, whose events can arrive in any order."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.domain.organisation.departures import LeftData
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from services.campaign.activities.attendance import Attendance
from services.campaign.activities.leader_offers import LeaderOffer, list_offers
from services.campaign.known_members import units_of_members
from services.campaign.member_merges import void_merge
from services.campaign.members.changes import apply_membership_changes, erase_members
from services.campaign.members.entrypoints import MemberEntrypoints
from services.campaign.members.event_data import MemberJoinedData
from services.campaign.members.merges import merge_members, undo_merge
from tests.campaign.factories.activities import NOW, attend, make_activity, past_times, sign_up
from tests.campaign.factories.organisation import ANNA, BO, CILLA
from tests.campaign.factories.outbox import published_names

pytestmark = pytest.mark.frozen(now=NOW)


def attendee_ids(session: Session) -> set[object]:
    """Return the member ids in the attendance table."""
    return set(session.scalars(select(Attendance.member_id)))


def test_erased_attendee_is_still_counted_anonymously(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA, BO)
    events_before = published_names(session)

    erase_members(session, {ANNA})

    assert attendee_ids(session) == {BO}
    assert activity.members == 2
    assert published_names(session) == events_before


def test_late_attendance_list_does_not_restore_erased_member(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA, BO)
    erase_members(session, {ANNA})

    attend(session, activity, ANNA, CILLA)

    assert attendee_ids(session) == {BO, CILLA}
    assert activity.members == 3
    with pytest.raises(Invalid) as caught:
        sign_up(session, make_activity(session), member_id=ANNA)
    assert set(caught.value.errors) == {"member_id"}


def test_two_merged_members_are_counted_as_one_attendee(session: Session) -> None:
    both = make_activity(session, **past_times())
    one = make_activity(session, **past_times())
    attend(session, both, ANNA, BO)
    attend(session, one, ANNA)
    events_before = len(published_names(session))

    merge_members(session, ANNA, BO)
    merge_members(session, ANNA, BO)

    assert attendee_ids(session) == {BO}
    assert both.members == 1
    assert both.version == 3
    assert one.members == 1
    assert one.version == 2
    assert published_names(session)[events_before:] == ["activity_held", "attendance_voided"]


def test_attendance_reported_after_merge_is_credited_to_surviving_member(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, BO)
    merge_members(session, ANNA, BO)

    attend(session, activity, ANNA)

    assert attendee_ids(session) == {BO}
    assert activity.members == 1
    assert sign_up(session, make_activity(session), member_id=ANNA).member_id == BO


def test_duplicate_signup_is_cancelled_when_members_are_merged(session: Session) -> None:
    activity = make_activity(session, capacity=2)
    first = sign_up(session, activity, member_id=BO)
    second = sign_up(session, activity, member_id=ANNA)
    waiting = sign_up(session, activity, member_id=CILLA)

    merge_members(session, ANNA, BO)

    session.refresh(second)
    assert [signup.status for signup in (first, second, waiting)] == [
        "signed_up",
        "cancelled",
        "signed_up",
    ]
    assert first.member_id == BO
    assert second.member_id == BO


@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_merge_chain_resolves_to_final_target(session: Session, order: tuple[int, int]) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA)
    merges = ((ANNA, BO), (BO, CILLA))

    for index in order:
        merge_members(session, *merges[index])
    attend(session, activity, BO)

    assert attendee_ids(session) == {CILLA}
    assert activity.members == 1


@pytest.mark.parametrize("erased_first", [True, False])
def test_erasing_merge_target_also_erases_merged_member(
    session: Session, erased_first: bool
) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA)

    if erased_first:
        erase_members(session, {BO})
    merge_members(session, ANNA, BO)
    erase_members(session, {BO})
    attend(session, activity, ANNA)

    assert attendee_ids(session) == set()
    assert activity.members == 1


@pytest.mark.parametrize("voided_first", [True, False])
def test_voiding_merge_restores_original_member_id(session: Session, voided_first: bool) -> None:
    activity = make_activity(session, **past_times())
    steps = [lambda: merge_members(session, ANNA, BO), lambda: void_merge(session, ANNA, 1)]
    for step in reversed(steps) if voided_first else steps:
        step()

    attend(session, activity, ANNA, BO)

    assert attendee_ids(session) == {ANNA, BO}
    merge_members(session, ANNA, BO, revision=1)
    assert attendee_ids(session) == {BO}


def test_voiding_second_merge_in_chain_keeps_first_merge(session: Session) -> None:
    activity = make_activity(session, **past_times())
    merge_members(session, ANNA, BO)
    merge_members(session, BO, CILLA)
    void_merge(session, BO, 1)

    attend(session, activity, ANNA)

    assert attendee_ids(session) == {BO}


def test_unit_of_member_is_taken_from_highest_event_revision(session: Session) -> None:
    member_id = uuid4()
    for unit, since, revision in (("1281", "2026-03-01", 1), ("1280", "2026-05-01", 0)):
        data = MemberJoinedData(
            member_id=member_id, unit=unit, revision=revision, joined_on=date.fromisoformat(since)
        )
        time = f"{since}T12:00:00Z"
        event = Event(uuid4(), "membership", "membership.member_joined.v1", time, data, 1, "one")
        MemberEntrypoints().store_new_memberships(session, [event])

    assert units_of_members(session, [member_id]) == {member_id: "1281"}


def unmerge(session: Session, member_id: UUID, into_id: UUID) -> None:
    data = MergeData(member_id=member_id, into_id=into_id, revision=1)
    event = Event(
        uuid4(), "membership", "membership.merge_voided.v1", NOW.isoformat(), data, 1, "one"
    )
    MemberEntrypoints().void_merges(session, [event])


def test_voiding_a_chain_of_merges_returns_each_attendance(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, ANNA, CILLA)
    merge_members(session, ANNA, BO)
    merge_members(session, BO, CILLA)

    unmerge(session, BO, CILLA)
    assert attendee_ids(session) == {BO, CILLA}
    unmerge(session, ANNA, BO)

    assert attendee_ids(session) == {ANNA, CILLA}
    assert activity.members == 2
    names = published_names(session)
    assert names.count("activity_attended") - names.count("attendance_voided") == 2


def test_attendance_follows_a_new_merge_that_overtakes_the_void(session: Session) -> None:
    attend(session, make_activity(session, **past_times()), ANNA)
    merge_members(session, ANNA, BO)

    merge_members(session, ANNA, CILLA, revision=1)
    unmerge(session, ANNA, BO)

    assert attendee_ids(session) == {CILLA}


@pytest.mark.parametrize(("capacity", "status"), [(3, "signed_up"), (2, "waiting")])
@pytest.mark.parametrize(("duplicate", "kept"), [(ANNA, BO), (BO, ANNA)])
def test_voided_merge_restores_both_signups(
    session: Session, duplicate: UUID, kept: UUID, capacity: int, status: str
) -> None:
    activity = make_activity(session, capacity=capacity)
    signups = [sign_up(session, activity, member_id=member_id) for member_id in (ANNA, BO, CILLA)]
    merge_members(session, duplicate, kept)

    unmerge(session, duplicate, kept)

    statuses = {signup.member_id: signup.status for signup in signups}
    assert statuses == {ANNA: "signed_up", BO: status, CILLA: "signed_up"}
    assert ("seat_released" in published_names(session)) == (status == "waiting")


def test_voided_merge_into_a_former_member_restores_the_signup(session: Session) -> None:
    signup = sign_up(session, make_activity(session), member_id=ANNA)
    data = LeftData(member_id=BO, left_on=NOW.date())
    left = Event(
        uuid4(), "membership", "membership.member_left.v1", NOW.isoformat(), data, 1, "one"
    )
    apply_membership_changes(session, [left])
    merge_members(session, ANNA, BO)

    unmerge(session, ANNA, BO)

    assert signup.member_id == ANNA
    assert signup.status == "signed_up"


def test_merged_members_have_one_offer_to_lead_until_the_void(session: Session) -> None:
    def topics() -> dict[UUID, list[str]]:
        return {offer.member_id: offer.topics for offer in list_offers(session, None)}

    session.add(LeaderOffer(member_id=ANNA, topics=["skola"]))
    session.add(LeaderOffer(member_id=BO, topics=["arbete"]))

    merge_members(session, ANNA, BO)
    assert topics() == {BO: ["arbete"]}

    unmerge(session, ANNA, BO)
    assert topics() == {ANNA: ["skola"], BO: ["arbete"]}


@pytest.mark.parametrize(
    ("before", "while_merged", "expected"),
    [
        ([], [BO], {BO}),
        ([], [ANNA, BO], {ANNA, BO}),
        ([ANNA], [BO], {ANNA, BO}),
        ([BO], [ANNA], {BO}),  # The list shows Anna, so sending it again says nothing new.
    ],
)
def test_attendance_returns_to_the_record_that_it_was_sent_for(
    session: Session, before: list[UUID], while_merged: list[UUID], expected: set[UUID]
) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity, CILLA, *before)
    merge_members(session, BO, ANNA)
    attend(session, activity, *while_merged)
    assert activity.members == 2

    undo_merge(session, BO, ANNA, revision=1)

    assert attendee_ids(session) == {CILLA, *expected}
    assert activity.members == 1 + len(expected)
    names = published_names(session)
    assert names.count("activity_attended") - names.count("attendance_voided") == activity.members
