"""Tests that offering a member training fulfils the obligation, on time or late."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid
from infra.programme.tree import Tree
from services.training.courses.models import Course
from services.training.obligations.models import Obligation
from services.training.obligations.offers import record_offer, record_offers
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.records import Offer
from services.training.obligations.schemas import OfferRequest
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    course,
    deliver,
    elected,
    get_obligation,
    joined,
    left,
    obligation_statuses,
    plan_day,
    published,
    resigned,
)

pytestmark = [pytest.mark.usefixtures("fixed_today"), pytest.mark.slow]

JOINED = date(2026, 1, 31)
DUE = date(2026, 2, 28)
LATE = date(2026, 3, 1)
SESSION_IDS = {kind: uuid4() for kind in (INTRODUCTION, EDUCATION, "leader_education")}


@pytest.fixture(autouse=True)
def _courses(session: Session, tree: Tree) -> None:
    for kind, session_id in SESSION_IDS.items():
        course(session, tree, id=session_id, kind=kind, always_open=True)


def everywhere(unit: str) -> bool:
    return True


def offer_request(
    offered_on: date,
    kind: str = INTRODUCTION,
    member_id: UUID = MEMBER,
    offer_id: UUID | None = None,
) -> OfferRequest:
    return OfferRequest(
        id=offer_id or uuid4(),
        member_id=member_id,
        session_id=SESSION_IDS[kind],
        offered_on=offered_on,
        via="phone",
    )


def test_offer_on_due_date_is_on_time(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    created = record_offer(session, everywhere, offer_request(DUE))
    assert created.is_new
    assert obligation_statuses(session) == {INTRODUCTION: "met", EDUCATION: "open"}
    name, data = published(session, INTRODUCTION)[-1]
    assert name == "obligation_met"
    assert data["on_time"] is True
    assert data["version"] == 2
    assert data["offered_on"] == "2026-02-28"


def test_offer_after_due_date_is_late(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    record_offer(session, everywhere, offer_request(LATE))
    assert obligation_statuses(session)[INTRODUCTION] == "met_late"
    name, data = published(session, INTRODUCTION)[-1]
    assert name == "obligation_met"
    assert data["on_time"] is False
    assert data["version"] == 2


@pytest.mark.parametrize(("offered_on", "status"), [(DUE, "met"), (LATE, "met_late")])
@pytest.mark.parametrize("marked_first", [True, False])
def test_backdated_offer_is_on_time_even_if_obligation_was_overdue(
    session: Session, offered_on: date, status: str, marked_first: bool
) -> None:
    deliver(session, [joined(JOINED)])
    if marked_first:
        assert mark_overdue(session, date(2026, 3, 2), 500) == 1
    record_offer(session, everywhere, offer_request(offered_on))
    assert mark_overdue(session, date(2026, 3, 2), 500) == 0
    assert obligation_statuses(session)[INTRODUCTION] == status
    name, data = published(session, INTRODUCTION)[-1]
    assert name == "obligation_met"
    assert data["on_time"] is (status == "met")
    assert data["version"] == (3 if marked_first else 2)


def test_first_recorded_offer_decides_status(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    record_offer(session, everywhere, offer_request(LATE))
    second = record_offer(session, everywhere, offer_request(DUE))
    assert second.is_new
    assert second.value.obligation_id == get_obligation(session, INTRODUCTION).id
    assert obligation_statuses(session)[INTRODUCTION] == "met_late"
    assert [name for name, _ in published(session, INTRODUCTION)][-1:] == ["obligation_met"]
    assert len(published(session, INTRODUCTION)) == 2


def test_repeated_offer_request_succeeds_after_member_leaves(
    session: Session,
) -> None:
    deliver(session, [joined(JOINED)])
    sent = offer_request(DUE, offer_id=uuid4())
    record_offer(session, everywhere, sent)
    deliver(session, [left(LATE)])
    repeated = record_offer(session, everywhere, sent)
    assert repeated.value.id == sent.id
    assert repeated.is_new is False


def test_id_cannot_be_reused_for_different_offer(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    key = uuid4()
    record_offer(session, everywhere, offer_request(DUE, offer_id=key))
    with pytest.raises(Conflict):
        record_offer(session, everywhere, offer_request(LATE, offer_id=key))


@pytest.mark.parametrize(
    ("bad", "field"),
    [
        (offer_request(date(2026, 6, 2)), "offered_on"),
        (offer_request(date(2026, 1, 30)), "offered_on"),
        (offer_request(DUE, member_id=OTHER), "member_id"),
        (offer_request(DUE, kind="leader_education"), "session_id"),
    ],
    ids=["in the future", "before the join", "unknown member", "kind not owed"],
)
def test_invalid_offer_is_rejected_with_field_error(
    session: Session, bad: dict[str, Any], field: str
) -> None:
    deliver(session, [joined(JOINED)])
    with pytest.raises(Invalid) as refused:
        record_offer(session, everywhere, bad)
    assert list(refused.value.errors) == [field]
    assert session.scalars(select(Offer)).all() == []
    assert len(published(session)) == 2


@pytest.mark.parametrize("met_before", [True, False])
def test_former_member_cannot_be_offered_training(session: Session, met_before: bool) -> None:
    deliver(session, [joined(JOINED)])
    if met_before:
        record_offer(session, everywhere, offer_request(DUE))
    deliver(session, [left(LATE)])
    with pytest.raises(Conflict):
        record_offer(session, everywhere, offer_request(LATE))


def test_leader_education_cannot_be_offered_after_resignation(session: Session) -> None:
    office = uuid4()
    deliver(session, [joined(JOINED), elected(JOINED, office)])
    record_offer(session, everywhere, offer_request(DUE, "leader_education"))
    deliver(session, [resigned(LATE, office), left(LATE)])
    with pytest.raises(Conflict):
        record_offer(session, everywhere, offer_request(LATE, "leader_education"))
    assert obligation_statuses(session)["leader_education"] == "met"


def test_obligation_is_cancelled_if_departure_is_backdated_before_offer(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    record_offer(session, everywhere, offer_request(DUE))
    deliver(session, [left(date(2026, 2, 10))])
    assert obligation_statuses(session)[INTRODUCTION] == "cancelled"
    assert published(session, INTRODUCTION)[-1][0] == "obligation_cancelled"


def test_offer_to_rejoined_member_applies_only_to_current_membership(session: Session) -> None:
    back = date(2026, 4, 1)
    deliver(session, [joined(JOINED), left(LATE), joined(back, previous_left_on=LATE)])
    with pytest.raises(Invalid) as refused:
        record_offer(session, everywhere, offer_request(DUE))
    assert "before the current membership" in str(refused.value.errors["offered_on"])
    stored = record_offer(session, everywhere, offer_request(back)).value
    chosen = session.get_one(Obligation, stored.obligation_id)
    assert chosen.opened_on == back
    assert chosen.status == "met"


@pytest.mark.parametrize("rejoined", [True, False])
def test_error_does_not_reveal_that_member_rejoined_elsewhere(
    session: Session, tree: Tree, rejoined: bool
) -> None:
    deliver(session, [joined(JOINED), left(LATE)])
    if rejoined:
        deliver(session, [joined(LATE, unit="0180", previous_left_on=LATE)])
    with pytest.raises(Conflict, match="The member has left"):
        record_offer(
            session, lambda unit: tree.within(unit, "1280"), offer_request(date(2026, 4, 1))
        )


def test_invalid_offer_does_not_affect_rest_of_batch(
    session: Session,
) -> None:
    deliver(session, [joined(JOINED)])
    key = uuid4()
    outcomes = record_offers(
        session,
        everywhere,
        [
            offer_request(DUE, member_id=OTHER),
            offer_request(DUE, offer_id=key),
            offer_request(DUE, offer_id=key),
            offer_request(LATE, offer_id=key),
            offer_request(LATE, EDUCATION),
        ],
    )
    problems = [type(answer.problem) for answer in outcomes]
    assert problems == [Invalid, type(None), type(None), Conflict, type(None)]
    assert [answer.created for answer in outcomes] == [False, True, False, False, True]
    assert obligation_statuses(session) == {INTRODUCTION: "met", EDUCATION: "met"}


def test_offer_needs_session_that_member_could_take(
    session: Session, tree: Tree, basic_course: Course
) -> None:
    def offer(session_id: UUID) -> Offer:
        request = replace(offer_request(LATE), session_id=session_id)
        return record_offer(session, lambda unit: unit == "1280", request).value

    deliver(session, [joined(JOINED)])
    past, cancelled, held = (plan_day(session, tree, basic_course, on) for on in (DUE, LATE, LATE))
    cancelled.cancel("weather")
    for session_id in (uuid4(), past.id, cancelled.id):
        with pytest.raises(Invalid) as refused:
            offer(session_id)
        assert list(refused.value.errors) == ["session_id"]
    with pytest.raises(Forbidden):
        offer(plan_day(session, tree, basic_course, LATE, unit="1281", open=False).id)
    assert obligation_statuses(session)[EDUCATION] == "open"

    assert offer(held.id).kind == EDUCATION
    assert obligation_statuses(session)[EDUCATION] == "met"
