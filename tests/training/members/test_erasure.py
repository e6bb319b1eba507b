"""Tests that erasing a member removes free text but keeps the training records."""

from datetime import date
from itertools import permutations
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from services.training.obligations.offers import record_offer
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.records import Offer
from services.training.obligations.schemas import OfferRequest
from tests.support.typed_requests import request_of
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    create_open_course,
    deliver,
    erased,
    joined,
    left,
    obligation_statuses,
    published,
)

JOINED = date(2026, 1, 31)
LEFT = date(2026, 3, 1)


def offer(session: Session, member_id: UUID = MEMBER) -> Offer:
    """Record a training offer that says how the member was reached."""
    fields: dict[str, Any] = {
        "id": uuid4(),
        "member_id": member_id,
        "session_id": create_open_course(session, INTRODUCTION),
        "offered_on": date(2026, 2, 1),
        "via": "phone",
    }
    return record_offer(session, lambda unit: True, request_of(OfferRequest, fields)).value


def vias(session: Session) -> dict[UUID, str | None]:
    """Map each member to the `via` field of their training offer."""
    rows = session.execute(select(Offer.member_id, Offer.via))
    return {row.member_id: row.via for row in rows}


def test_erasure_clears_free_text_from_training_offer(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    offer(session)
    offer(session, OTHER)
    deliver(session, [left(LEFT)])
    published_before = published(session)
    statuses_before = obligation_statuses(session)

    for _ in range(2):
        deliver(session, [erased()])

    assert vias(session) == {MEMBER: None, OTHER: "phone"}
    assert published(session) == published_before
    assert obligation_statuses(session) == statuses_before
    assert obligation_statuses(session) == {INTRODUCTION: "met", EDUCATION: "cancelled"}


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_erased_member_has_no_open_obligations_regardless_of_event_order(
    session: Session, order: tuple[int, ...]
) -> None:
    events = [joined(JOINED), left(LEFT), erased()]
    for index in (*order, *order):
        deliver(session, [events[index]])

    assert obligation_statuses(session) == {INTRODUCTION: "cancelled", EDUCATION: "cancelled"}
    names = [name for name, _ in published(session, EDUCATION)]
    assert names == ["obligation_opened", "obligation_cancelled"]


def test_erasing_unknown_member_publishes_nothing(session: Session) -> None:
    deliver(session, [erased(uuid4())])

    assert published(session) == []


def test_member_who_is_pseudonymised_misses_no_more_deadlines(session: Session) -> None:
    deliver(session, [joined(JOINED), erased(OTHER)])
    mark_overdue(session, date(2026, 4, 1), 10)
    before = published(session)
    deliver(session, [erased()])
    assert published(session) == before

    mark_overdue(session, date(2026, 9, 1), 10)

    assert published(session)[-1][0] == "obligation_cancelled"
    assert obligation_statuses(session) == {INTRODUCTION: "overdue", EDUCATION: "cancelled"}
