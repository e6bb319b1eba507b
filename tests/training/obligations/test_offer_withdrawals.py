"""Tests how withdrawing a training offer affects the member's obligation."""

from datetime import date
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.programme.tree import Tree
from services.training.obligations.deadlines import LEADERS
from services.training.obligations.offer_withdrawals import withdraw_offer, withdraw_offers_of_kind
from services.training.obligations.overdue import mark_overdue
from tests.training import factories
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    deliver,
    get_obligation,
    joined,
    left,
    obligation_statuses,
    offer_training,
    published,
)

pytestmark = pytest.mark.slow

JOINED = date(2026, 1, 31)


def withdraw(session: Session, offer_id: UUID) -> bool:
    return withdraw_offer(session, lambda unit: True, offer_id).has_changed


def test_withdrawing_offer_reopens_obligation_and_publishes_event(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer = offer_training(session, date(2026, 2, 2))

    assert withdraw(session, offer)
    assert obligation_statuses(session)[EDUCATION] == "open"
    name, data = published(session, EDUCATION)[-1]
    assert name == "obligation_reopened"
    assert data["version"] == 3
    assert data["status"] == "open"
    assert "offered_on" not in data
    assert "on_time" not in data


def test_withdrawal_by_kind_takes_back_every_offer(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    for day in (2, 3):
        offer_training(session, date(2026, 2, day))
    offer_training(session, date(2026, 2, 2), kind=INTRODUCTION)

    assert withdraw_offers_of_kind(session, lambda unit: True, MEMBER, EDUCATION).offered_on is None
    assert obligation_statuses(session) == {EDUCATION: "open", INTRODUCTION: "met"}
    assert published(session, EDUCATION)[-1][0] == "obligation_reopened"


@pytest.mark.parametrize("kind", [EDUCATION, LEADERS])
def test_other_unit_cannot_learn_what_is_owed(session: Session, kind: str) -> None:
    deliver(session, [joined(JOINED)])

    with pytest.raises(NotFound, match="in the token's units"):
        withdraw_offers_of_kind(session, lambda unit: False, MEMBER, kind)


def test_withdrawal_is_idempotent(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer = offer_training(session, date(2026, 2, 2))
    withdraw(session, offer)
    before = published(session)

    assert not withdraw(session, offer)
    assert published(session) == before


def test_second_offer_applies_when_first_is_withdrawn(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    first = offer_training(session, date(2026, 2, 2))
    offer_training(session, date(2026, 9, 1))
    withdraw(session, first)

    obligation = get_obligation(session, EDUCATION)
    assert obligation.status == "met_late"
    assert obligation.offered_on == date(2026, 9, 1)


def test_withdrawing_redundant_offer_publishes_no_event(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer_training(session, date(2026, 2, 2))
    second = offer_training(session, date(2026, 3, 2))
    before = published(session)

    assert withdraw(session, second)
    assert published(session) == before
    assert get_obligation(session, EDUCATION).offered_on == date(2026, 2, 2)


def test_completion_keeps_obligation_met_after_offer_is_withdrawn(
    session: Session, tree: Tree
) -> None:
    deliver(session, [joined(JOINED)])
    offer = offer_training(session, date(2026, 2, 2))
    course_session = factories.plan_day(
        session, tree, factories.course(session, tree), date(2026, 3, 1)
    )
    factories.enrol(session, course_session, MEMBER)
    factories.record_completion(session, course_session, MEMBER, date(2026, 3, 1))
    withdraw(session, offer)

    obligation = get_obligation(session, EDUCATION)
    assert obligation.status == "met"
    assert obligation.offered_on == date(2026, 3, 1)


def test_withdrawing_offer_after_deadline_makes_obligation_overdue(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer = offer_training(session, date(2026, 2, 2), INTRODUCTION)
    mark_overdue(session, date(2026, 3, 1), 500)
    withdraw(session, offer)
    mark_overdue(session, date(2026, 3, 1), 500)

    assert obligation_statuses(session)[INTRODUCTION] == "overdue"


def test_withdrawing_offer_after_member_left_cancels_obligation(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer = offer_training(session, date(2026, 2, 2))
    deliver(session, [left(date(2026, 2, 10))])
    withdraw(session, offer)

    assert obligation_statuses(session)[EDUCATION] == "cancelled"
