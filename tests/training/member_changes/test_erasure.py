"""Tests that erasing a member keeps only ids, dates and kinds of training."""

from datetime import date
from itertools import permutations
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events.event import Event
from services.training.offers.schemas import OfferRequest
from services.training.offers.use_cases import record_offer
from services.training.records.models import Offer
from services.training.service import TrainingService
from tests.training.sample_events import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    joined,
    left,
    membership_event,
    published,
    states,
)
from tests.typed_requests import request_of

JOINED, LEFT = date(2026, 1, 31), date(2026, 3, 1)


def erased(member_id: UUID = MEMBER) -> Event:
    return membership_event("member_erased", {"member_id": member_id})


def handle(session: Session, event: Event) -> None:
    if event.type == "membership.member_erased.v1":
        TrainingService().erase_members(session, [event])
    else:
        deliver(session, [event])


def offer(session: Session, member_id: UUID = MEMBER) -> Offer:
    """Record an offer that has free text in `via`."""
    fields: dict[str, Any] = {
        "id": uuid4(),
        "member_id": member_id,
        "kind": INTRODUCTION,
        "offered_on": date(2026, 2, 1),
        "via": "samtal med Åsa",
    }
    return record_offer(session, lambda unit: True, request_of(OfferRequest, fields))[0]


def vias(session: Session) -> dict[UUID, str | None]:
    """Return the `via` text of each member's offer."""
    rows = session.execute(select(Offer.member_id, Offer.via))
    return {row.member_id: row.via for row in rows}


def test_erasure_clears_via_text_but_keeps_offer(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    offer(session)
    offer(session, OTHER)
    deliver(session, [left(LEFT)])
    before = published(session), states(session)

    for _ in range(2):
        handle(session, erased())

    assert vias(session) == {MEMBER: None, OTHER: "samtal med Åsa"}
    assert (published(session), states(session)) == before
    assert states(session) == {INTRODUCTION: "met", EDUCATION: "cancelled"}


@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_erasure_order_does_not_affect_obligations(
    session: Session, order: tuple[int, ...]
) -> None:
    events = [joined(JOINED), left(LEFT), erased()]
    for index in (*order, *order):
        handle(session, events[index])

    assert states(session) == {INTRODUCTION: "cancelled", EDUCATION: "cancelled"}
    names = [name for name, _ in published(session, EDUCATION)]
    assert names == ["obligation_opened", "obligation_cancelled"]


def test_erasing_unknown_member_publishes_nothing(session: Session) -> None:
    handle(session, erased(uuid4()))

    assert published(session) == []
