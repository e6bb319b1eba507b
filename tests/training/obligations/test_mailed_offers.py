from collections.abc import Sequence
from datetime import date
from itertools import permutations
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from infra.programme.tree import Tree
from services.training.courses.models import CourseSession
from services.training.obligations.mailed_offers import MailedOfferData
from services.training.obligations.offer_withdrawals import withdraw_offer, withdraw_offers_of_kind
from services.training.obligations.records import Offer
from tests.training import factories as make
from tests.training.factories import EDUCATION, INTRODUCTION, MEMBER, OTHER, deliver, joined

pytestmark = [pytest.mark.usefixtures("fixed_today"), pytest.mark.slow]

JOINED_ON = date(2026, 3, 1)
SENT_ON = date(2026, 3, 5)


@pytest.fixture
def introduction(session: Session, tree: Tree) -> UUID:
    return make.course(session, tree, kind=INTRODUCTION, always_open=True).id


def offered(session_id: UUID, on: date = SENT_ON) -> Event[MailedOfferData]:
    data = MailedOfferData(offer_id=uuid4(), member_id=MEMBER, session_id=session_id, offered_on=on)
    return Event(uuid4(), "mail", "mail.course_offered.v1", "", data, 1, "one")


def bounced(offer: Event[MailedOfferData]) -> Event[MailedOfferData]:
    return offer._replace(id=uuid4(), type="mail.course_offer_bounced.v1")


def days_in_any_order(
    session: Session, events: Sequence[Event[object]], member_id: UUID = MEMBER
) -> set[date | None]:
    """Deliver the events twice in each order. Return the days of the offered introduction."""
    days = set()
    for order in permutations(events):
        with session.begin_nested() as savepoint:
            for event in order * 2:
                deliver(session, [event])
            days.add(make.get_obligation(session, INTRODUCTION, member_id).offered_on)
            savepoint.rollback()
    return days


def test_mailed_offer_meets_only_the_kind_of_its_course(
    session: Session, introduction: UUID
) -> None:
    offer = offered(introduction)
    deliver(session, [joined(JOINED_ON), offer])
    assert make.obligation_statuses(session) == {INTRODUCTION: "met", EDUCATION: "open"}
    assert session.get_one(Offer, offer.data.offer_id).via == "mail"


def test_earliest_offer_counts_even_before_the_join_arrives(
    session: Session, introduction: UUID
) -> None:
    events = [joined(JOINED_ON), offered(introduction), offered(introduction, date(2026, 5, 1))]
    assert days_in_any_order(session, events) == {SENT_ON}


def test_bounce_withdraws_the_offer_in_any_order(session: Session, introduction: UUID) -> None:
    offer = offered(introduction)
    assert days_in_any_order(session, [joined(JOINED_ON), offer, bounced(offer)]) == {None}


def test_offer_after_the_departure_has_no_effect(session: Session, introduction: UUID) -> None:
    events = [joined(JOINED_ON), make.left(date(2026, 3, 4)), offered(introduction)]
    assert days_in_any_order(session, events) == {None}


def test_offer_follows_a_merge_and_its_void(session: Session, introduction: UUID) -> None:
    deliver(session, [joined(JOINED_ON), joined(JOINED_ON, OTHER)])
    events = [make.merged(), offered(introduction)]
    assert days_in_any_order(session, events, OTHER) == {SENT_ON}
    void = MergeData(member_id=MEMBER, into_id=OTHER, revision=1)
    for event in (*events, make.membership_event("merge_voided", void)):
        deliver(session, [event])
    assert make.obligation_statuses(session, OTHER)[INTRODUCTION] == "open"


def test_unknown_session_and_unowed_kind_are_ignored(session: Session, tree: Tree) -> None:
    circle = make.course(session, tree, kind="study_circle", always_open=True)
    deliver(session, [joined(JOINED_ON), offered(circle.id), bounced(offered(uuid4()))])
    assert session.scalars(select(Offer)).all() == []


def test_late_invitation_leaves_a_completed_course_on_time(
    session: Session, introduction: UUID
) -> None:
    deliver(session, [joined(JOINED_ON)])
    make.record_completion(session, session.get_one(CourseSession, introduction), MEMBER, SENT_ON)
    deliver(session, [offered(introduction, date(2026, 5, 1))])
    assert make.obligation_statuses(session)[INTRODUCTION] == "met"


def test_officer_withdraws_a_mailed_offer_that_is_owed(
    session: Session, introduction: UUID
) -> None:
    offer = offered(introduction)
    deliver(session, [offer])
    with pytest.raises(Forbidden):
        withdraw_offer(session, lambda _: True, offer.data.offer_id)
    deliver(session, [joined(JOINED_ON)])
    assert withdraw_offers_of_kind(session, lambda _: True, MEMBER, INTRODUCTION).offered_on is None
