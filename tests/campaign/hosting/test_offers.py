"""A member offers to host an activity, and an officer answers."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from inspect import unwrap
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.contracts.public_pages import PublicActivitiesRequest
from infra.core.errors import Conflict, Forbidden, Invalid, NotFound
from infra.domain.organisation.departures import LeftData
from infra.domain.organisation.units import UnitMergeData, load_tree
from infra.events.event import Event
from infra.validation.schema import not_none
from services.campaign.activities.mail_lookups.queries import participants_of
from services.campaign.activities.models import Activity
from services.campaign.activities.public_pages import list_public_activities
from services.campaign.activities.signups.public_signups import sign_up_prospect
from services.campaign.activities.use_cases import restore_activity
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.schemas import TemplateRequest
from services.campaign.annual_plans.templates.use_cases import add_template
from services.campaign.hosting import offers
from services.campaign.hosting.entrypoints import HostAnswerRequest
from services.campaign.hosting.led_activities import use_cases as leading
from services.campaign.hosting.offers import HostOffer, HostOfferRequest
from services.campaign.hosting.queries import Hosting, get_hosting
from services.campaign.known_members import MemberConfirmation, find_current_member
from services.campaign.members.changes import apply_membership_changes, erase_members
from services.campaign.members.merges import merge_members
from services.campaign.members.unit_merges import hand_over
from services.campaign.service import CampaignService
from tests.campaign.activities.boards import appoint, deliver
from tests.campaign.factories.activities import NOW, apply_change
from tests.campaign.factories.organisation import ANNA, BO, CONFIRMED_AT, add_members
from tests.campaign.factories.outbox import published_data, published_names

pytestmark = pytest.mark.frozen(now=NOW)


def template(session: Session, **changes: Any) -> UUID:
    request = TemplateRequest(unit="SE", kind="social", title="Fika", members_may_host=True)
    return add_template(session, load_tree(session), replace(request, **changes)).value.id


def offer(session: Session, member_id: UUID = ANNA, days: int = 7, **changes: Any) -> HostOffer:
    start = NOW + timedelta(days=days)
    request = HostOfferRequest(
        template_id=template(session),
        starts_at=start,
        ends_at=start + timedelta(hours=1),
        place="Torget",
    )
    member = not_none(find_current_member(session, member_id))
    offers.make_offer(session, load_tree(session), member, replace(request, **changes))
    return session.get_one(HostOffer, request.id)


def accept(session: Session, waiting: HostOffer) -> Activity:
    offers.answer_offer(session, load_tree(session), waiting, "accepted")
    return session.scalars(select(Activity)).one()


def waiting_for(session: Session, unit: str = "1280") -> Hosting:
    return get_hosting(session, load_tree(session), unit)


@pytest.mark.parametrize("is_public", [True, False])
def test_branch_gets_an_activity_only_by_accepting(session: Session, *, is_public: bool) -> None:
    add_members(session, host := uuid4(), unit="1280-rosengard")
    waiting = offer(session, host, leader_is_public=is_public)
    assert session.scalar(select(Activity)) is None
    assert published_names(session) == []
    accept(session, waiting)
    activity = accept(session, waiting)
    assert activity.unit == "1280"
    assert activity.leader_id == host
    assert activity.has_leader is True
    assert activity.leader_is_public == is_public
    assert published_names(session) == ["activity_planned", "mail_requested"]
    assert requested_kinds(session) == ["host_accepted"]


def test_offer_needs_a_marked_template_a_weeks_notice_and_one_venue(session: Session) -> None:
    faults: list[dict[str, Any]] = [
        {"template_id": template(session, members_may_host=False)},
        {"template_id": template(session, unit="1281")},
        {"days": -1},
        {"days": 6},
        {"ends_at": NOW},
        {"place": None},
        {"link": "https://meet.example/fika"},
    ]
    for fault in faults:
        with pytest.raises(Invalid):
            offer(session, **fault)


@pytest.mark.parametrize("kind", [None, "decision_meeting", "conference"])
def test_only_open_local_kinds_can_be_marked(session: Session, kind: str | None) -> None:
    with pytest.raises(Invalid):
        template(session, kind=kind)


def test_unconfirmed_member_cannot_offer(session: Session) -> None:
    session.delete(session.get_one(MemberConfirmation, (ANNA, CONFIRMED_AT)))
    with pytest.raises(Forbidden):
        offer(session)


def test_fourth_offer_must_wait_for_an_answer(session: Session) -> None:
    first, *_ = (offer(session) for _ in range(3))
    with pytest.raises(Conflict):
        offer(session)
    offers.answer_offer(session, load_tree(session), first, "declined")
    offer(session)


@pytest.mark.parametrize(("days", "expiry"), [(7, 7), (60, 30)])
def test_offer_expires_at_its_start_or_after_30_days(
    session: Session, days: int, expiry: int
) -> None:
    waiting = offer(session, days=days)
    accept(session, offer(session, days=days))
    assert waiting.expires_at == NOW + timedelta(days=expiry)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("infra.localisation.clock.now", lambda: NOW + timedelta(days=expiry))
        with pytest.raises(Conflict):
            accept(session, waiting)
        offers.expire_offers(session)
    assert session.scalar(select(HostOffer)) is None
    assert requested_kinds(session).count("host_declined") == 1


def test_district_answers_only_if_nobody_in_the_branch_can(session: Session) -> None:
    offer(session)
    appoint(session, BO, "treasurer")
    end = appoint(session, BO, "chair")
    assert not waiting_for(session, "skane").offers
    deliver(session, "ended", end)
    assert waiting_for(session, "skane").offers
    assert not waiting_for(session, "1281").offers


def leave(session: Session) -> None:
    left = LeftData(member_id=ANNA, left_on=NOW.date())
    apply_membership_changes(
        session, [Event(uuid4(), "membership", "membership.member_left.v1", "", left, 1, "one")]
    )


def erase(session: Session) -> None:
    erase_members(session, {ANNA})


def step_down(session: Session) -> None:
    activity_id = session.scalars(select(Activity.id)).one()
    leading.answer_request(session, ANNA, activity_id, leading.LeaderAnswerRequest(accepts=False))


def test_departure_deletes_offers(session: Session) -> None:
    offer(session)
    leave(session)
    assert waiting_for(session).offers == []


@pytest.mark.parametrize("lose_host", [leave, erase, step_down])
def test_activity_that_loses_its_host_is_cancelled_until_restored(
    session: Session, lose_host: Callable[[Session], None]
) -> None:
    activity = accept(session, offer(session))
    guest_id = uuid4()
    sign_up_prospect(session, activity.id, guest_id, uuid4())
    lose_host(session)
    assert activity.status == "cancelled"
    assert activity.cancel_reason == "no_leader"
    assert published_names(session).count("activity_cancelled") == 1
    assert participants_of(session, activity).seated == [guest_id]
    restore_activity(session, activity)
    lose_host(session)
    assert activity.status == "planned"
    assert activity.has_leader is False


@pytest.mark.parametrize("lose_leader", [leave, step_down])
@pytest.mark.parametrize("change", [{"is_hosted": False}, {"ends_at": NOW}])
def test_only_an_upcoming_hosted_activity_is_cancelled(
    session: Session, lose_leader: Callable[[Session], None], change: dict[str, Any]
) -> None:
    activity = accept(session, offer(session))
    session.execute(update(Activity).values(change))
    lose_leader(session)
    assert activity.status == "planned"


def test_offer_follows_merges_without_the_consent_to_be_named(session: Session) -> None:
    offer(session, leader_is_public=True)
    merge_members(session, ANNA, BO)
    hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=NOW.date()))
    [moved] = waiting_for(session, "1281").offers
    assert moved.member_id == BO
    assert moved.leader_is_public is False


def test_neither_a_replaced_host_nor_the_new_leader_can_cancel(session: Session) -> None:
    activity = accept(session, offer(session))
    apply_change(session, activity, leader_id=BO)
    leading.answer_request(session, BO, activity.id, leading.LeaderAnswerRequest(accepts=True))
    for member_id, refusal in ((ANNA, NotFound), (BO, Forbidden)):
        with pytest.raises(refusal):
            leading.cancel_hosted(session, member_id, activity.id)


def test_offer_cannot_be_swapped_while_the_officer_reads_it(
    session: Session, service: CampaignService
) -> None:
    waiting = offer(session)
    answer = HostAnswerRequest(answer="accepted", digest=waiting_for(session).offers[0].digest)
    waiting.place = "Hemma hos mig"
    with pytest.raises(Invalid):
        unwrap(CampaignService.answer_host_offer)(
            service, session, load_tree(session), waiting, answer
        )


def test_unmarking_stops_waiting_offers_but_a_host_keeps_the_plan(session: Session) -> None:
    waiting = offer(session)
    activity = accept(session, offer(session, template_id=waiting.template_id))
    session.get_one(Template, waiting.template_id).set_hosting(is_allowed=False)
    assert leading.describe_led(session, load_tree(session), activity).plan
    with pytest.raises(Invalid):
        accept(session, waiting)


def test_host_cannot_hide_the_notice_about_names_by_stepping_down(session: Session) -> None:
    activity = accept(session, offer(session))
    step_down(session)
    restore_activity(session, activity)
    request = PublicActivitiesRequest(unit="1280", activity_id=activity.id)
    assert list_public_activities(session, load_tree(session), request)[0].has_leader


def test_restoring_needs_a_link_in_place_of_the_hosts(session: Session) -> None:
    activity = accept(session, offer(session, place=None, link="https://example.org/host"))
    leave(session)
    assert activity.link is None
    with pytest.raises(Invalid):
        restore_activity(session, activity)
    restore_activity(session, activity, "https://example.org/board")
    assert activity.status == "planned"
    assert activity.link == "https://example.org/board"


def requested_kinds(session: Session) -> list[str]:
    return [request["kind"] for request in published_data(session, "mail_requested")]
