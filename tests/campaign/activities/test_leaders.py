"""Who can lead an activity, who learns their name, and what they can read and tick."""

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.contracts.leaders import LeadersRequest, SheetRequest
from infra.core.errors import Conflict, Forbidden, Invalid, NotFound, TooManyRequests
from infra.domain.organisation.units import load_tree
from services.campaign.activities import leader_offers, leader_visibility
from services.campaign.activities.attendance import get_attendees
from services.campaign.activities.leader_offers import OwnOfferRequest
from services.campaign.activities.mail_lookups import queries as mail_lookups
from services.campaign.activities.models import Activity
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.hosting.led_activities.sheets import SheetReport, get_sheet, report_sheet
from services.campaign.hosting.led_activities.use_cases import LeaderAnswerRequest, answer_request
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members
from tests.campaign.activities.boards import appoint, deliver
from tests.campaign.factories.activities import (
    NOW,
    apply_change,
    attend,
    make_activity,
    past_times,
    sign_up,
)
from tests.campaign.factories.organisation import ANNA, BO, CILLA, add_members
from tests.campaign.factories.outbox import published_names
from tests.support.limits import allow_once

pytestmark = pytest.mark.frozen(now=NOW)

CLOSED: dict[str, Any] = {"open": False, "closed_reason": "Bara medlemmar"}


def times(days: int) -> dict[str, datetime]:
    start = NOW + timedelta(days=days)
    return {"starts_at": start, "ends_at": start + timedelta(hours=2)}


def led_by_anna(session: Session, *, is_public: bool = False, **changes: Any) -> Activity:
    activity = make_activity(session, leader_id=ANNA, **changes)
    request = LeaderAnswerRequest(accepts=True, is_public=is_public)
    return answer_request(session, ANNA, activity.id, request)


def sheet(session: Session, activity: Activity, leader_id: UUID = ANNA) -> list[UUID]:
    request = SheetRequest(activity_id=activity.id, leader_id=leader_id)
    return [entry.id for entry in get_sheet(session, request).entries]


def is_named(session: Session, activity: Activity, **reader: Any) -> bool:
    request = LeadersRequest(activity_ids=[activity.id], **reader)
    return bool(leader_visibility.list_leaders(session, load_tree(session), request))


def test_invitation_names_only_a_public_leader_of_all_dates(session: Session) -> None:
    public, again = (led_by_anna(session, is_public=True) for _ in range(2))
    private = led_by_anna(session)
    closed = led_by_anna(session, is_public=True)
    apply_change(session, closed, **CLOSED)
    assert mail_lookups.details_of(public, [again]).leader_id == ANNA
    assert mail_lookups.details_of(public, [private]).leader_id is None
    for unnamed in (private, closed, make_activity(session, leader_id=ANNA)):
        assert mail_lookups.details_of(unnamed).leader_id is None
    cancel_activity(session, private, "weather")
    assert mail_lookups.details_of(private, [public]).leader_id == ANNA


def test_other_units_need_an_offer_and_a_public_office(session: Session) -> None:
    offer = OwnOfferRequest(is_offered=True, topics=["skola"])
    appoint(session, ANNA, "elected_office", sphere="party")
    with pytest.raises(Forbidden):
        leader_offers.set_offer(session, ANNA, offer)
    end = appoint(session, ANNA, "elected_office", sphere="public")
    with pytest.raises(Invalid):
        make_activity(session, unit="0180", leader_id=ANNA)

    leader_offers.set_offer(session, ANNA, offer)
    assert make_activity(session, unit="0180", leader_id=ANNA).leader_answer == "asked"
    assert published_names(session)[-1] == "leader_asked"
    assert [len(leader_offers.list_offers(session, topic)) for topic in ("skola", "arbete")] == [
        1,
        0,
    ]

    deliver(session, "ended", end)
    with pytest.raises(Invalid):
        make_activity(session, unit="0180", leader_id=ANNA)


def test_board_meeting_and_unknown_member_are_refused(session: Session) -> None:
    merge_members(session, BO, CILLA)
    for changes in ({"kind": "board_meeting"}, {"leader_id": uuid4()}, {"leader_id": BO}):
        with pytest.raises(Invalid) as refusal:
            make_activity(session, **{"leader_id": ANNA, **changes})
        assert list(refusal.value.errors) == ["leader_id"]


def test_name_needs_acceptance_and_in_public_agreement(session: Session) -> None:
    add_members(session, far := uuid4(), unit="0180")
    readers: list[dict[str, Any]] = [
        {"officer_unit": "skane"},
        {"reader_id": BO},
        {"reader_id": far, "officer_unit": "0180"},
        {},
    ]
    activities = (
        make_activity(session, leader_id=ANNA),
        led_by_anna(session, is_public=True, **CLOSED),
        led_by_anna(session),
        led_by_anna(session, is_public=True),
        led_by_anna(session, is_public=True, **past_times()),
    )
    counts = [sum(is_named(session, activity, **one) for one in readers) for activity in activities]
    assert counts == [1, 2, 3, 4, 1]


@pytest.mark.parametrize(("days", "is_shown"), [(8, False), (7, True), (-7, True), (-8, False)])
def test_sheet_lasts_a_week_each_way(session: Session, days: int, is_shown: bool) -> None:
    activity = led_by_anna(session)
    sign_up(session, activity, member_id=BO)
    apply_change(session, activity, **times(days))
    assert sheet(session, activity) == ([ANNA, BO] if is_shown else [])


@pytest.mark.parametrize("way", ["replaced", "declined", "cancelled", "merged", "erased"])
def test_former_leader_has_no_sheet(session: Session, way: str) -> None:
    activity = led_by_anna(session, **past_times())
    consent = LeaderAnswerRequest(accepts=True, is_public=True, notice_version=3)
    answer_request(session, ANNA, activity.id, consent)
    match way:
        case "replaced":
            apply_change(session, activity, leader_id=BO)
        case "declined":
            answer_request(session, ANNA, activity.id, LeaderAnswerRequest(accepts=False))
        case "cancelled":
            cancel_activity(session, activity, "weather")
        case "merged":
            merge_members(session, ANNA, BO)
        case "erased":
            erase_members(session, {ANNA})

    assert activity.leader_is_public == (way == "cancelled")
    assert activity.leader_notice_version == (3 if way == "cancelled" else None)
    assert (activity.leader_id == BO) == (way in ("replaced", "merged"))
    for member_id in (ANNA, BO):
        assert sheet(session, activity, member_id) == []
        with pytest.raises((NotFound, Conflict)):
            report_sheet(session, member_id, activity.id, SheetReport(present=[], guests=1))


def test_leader_ticks_only_those_on_the_sheet(session: Session) -> None:
    activity = led_by_anna(session)
    guest = uuid4()
    sign_up(session, activity, member_id=BO)
    sign_up(session, activity, prospect_id=guest)
    report = SheetReport(present=[ANNA, guest], guests=2)
    with pytest.raises(Conflict):
        report_sheet(session, ANNA, activity.id, report)
    apply_change(session, activity, **past_times())
    attend(session, activity, BO, CILLA)
    report = replace(report, version=activity.version)
    with pytest.raises(Invalid):
        report_sheet(session, ANNA, activity.id, replace(report, present=[CILLA]))

    report_sheet(session, ANNA, activity.id, report)

    assert get_attendees(session, activity).member_ids == [ANNA, CILLA]
    assert activity.members == 2
    assert activity.guests == 3
    assert get_sheet(session, SheetRequest(activity_id=activity.id, leader_id=ANNA)).guests == 2


def test_old_sheet_does_not_overwrite_the_officers_report(session: Session) -> None:
    activity = led_by_anna(session)
    sign_up(session, activity, member_id=BO)
    apply_change(session, activity, **past_times())
    report = SheetReport(present=[ANNA], guests=0, version=activity.version)
    attend(session, activity, BO)

    with pytest.raises(Conflict):
        report_sheet(session, ANNA, activity.id, report)

    assert get_attendees(session, activity).member_ids == [BO]


def test_leader_gets_the_participants_mail(session: Session) -> None:
    asked = make_activity(session, leader_id=ANNA)
    accepted = led_by_anna(session)
    seated = [
        mail_lookups.participants_of(session, activity).seated for activity in (asked, accepted)
    ]
    assert seated == [[], [ANNA]]


@pytest.mark.parametrize("is_public", [True, False])
def test_accepting_is_limited_but_withdrawing_is_not(
    session: Session, monkeypatch: pytest.MonkeyPatch, is_public: bool
) -> None:
    allow_once(monkeypatch)
    activity = led_by_anna(session, is_public=True)
    answer_request(session, ANNA, activity.id, LeaderAnswerRequest(accepts=True, is_public=True))
    answer_request(session, ANNA, activity.id, LeaderAnswerRequest(is_public=False))
    answer_request(session, ANNA, activity.id, LeaderAnswerRequest(accepts=False))

    again = LeaderAnswerRequest(accepts=True, is_public=is_public)
    with pytest.raises(TooManyRequests):
        answer_request(session, ANNA, activity.id, again)


def test_choice_of_public_name_does_not_accept_again(session: Session) -> None:
    activity = led_by_anna(session)
    answer_request(session, ANNA, activity.id, LeaderAnswerRequest(accepts=False))

    with pytest.raises(NotFound):
        answer_request(session, ANNA, activity.id, LeaderAnswerRequest(is_public=True))


def test_reporting_attendance_is_limited(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    allow_once(monkeypatch)
    activity = led_by_anna(session, **past_times())
    report_sheet(session, ANNA, activity.id, SheetReport(present=[ANNA], guests=1))
    report_sheet(session, ANNA, activity.id, SheetReport(present=[ANNA], guests=1))

    correction = SheetReport(present=[ANNA], guests=2, version=activity.version)
    with pytest.raises(TooManyRequests):
        report_sheet(session, ANNA, activity.id, correction)
