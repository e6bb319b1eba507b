"""Tests that merging a duplicate member cancels its obligations, in any event order."""

from datetime import date
from uuid import uuid4

import pytest
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy import delete
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.known_members import (
    KnownMember,
    MembershipEnd,
    MergedMember,
    resolve_merged_ids,
)
from services.training.obligations.models import Obligation
from services.training.obligations.offer_withdrawals import withdraw_offer
from services.training.obligations.offers import record_offer
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.schemas import OfferRequest
from services.training.obligations.use_cases import lock_obligations
from tests.support.example_counts import max_examples
from tests.support.typed_requests import request_of
from tests.training import factories
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    create_open_course,
    deliver,
    envelopes,
    get_obligation,
    joined,
    left,
    merged,
    obligation_statuses,
    offer_training,
    published,
)

pytestmark = pytest.mark.slow

JOINED = date(2026, 1, 31)
CANCELLED = {INTRODUCTION: "cancelled", EDUCATION: "cancelled"}


def test_merge_cancels_obligations_and_publishes_event(session: Session) -> None:
    merge = merged()
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    deliver(session, [merge])

    assert obligation_statuses(session) == CANCELLED
    assert obligation_statuses(session, OTHER) == {INTRODUCTION: "open", EDUCATION: "open"}
    name, data = published(session, EDUCATION)[-1]
    assert name == "obligation_cancelled"
    assert data["member_id"] == str(MEMBER)
    assert data["version"] == 2
    assert list(envelopes(session))[-1]["causationid"] == str(merge.id)


def test_merge_cancels_even_fulfilled_or_overdue_obligations(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer_training(session, date(2026, 2, 1))
    mark_overdue(session, date(2026, 3, 1), 500)

    deliver(session, [merged()])

    assert obligation_statuses(session) == CANCELLED
    published_events = published(session)[-2:]
    assert {(name, data["version"]) for name, data in published_events} == {
        ("obligation_cancelled", 3)
    }


def test_obligations_are_cancelled_if_merge_arrives_before_registration(session: Session) -> None:
    deliver(session, [merged()])
    deliver(session, [joined(JOINED), joined(date(2026, 5, 1), previous_left_on=JOINED)])

    obligations = lock_obligations(session, [MEMBER])[MEMBER]
    assert [(obligation.status, obligation.version) for obligation in obligations] == [
        ("cancelled", 2)
    ] * 4


def test_repeated_merge_publishes_no_more_events(session: Session) -> None:
    deliver(session, [joined(JOINED), merged(), merged()])
    before = published(session)

    deliver(session, [merged()])

    assert published(session) == before
    assert len(before) == 4


@pytest.mark.parametrize("merged_first", [True, False])
def test_offer_to_duplicate_member_is_credited_to_surviving_member(
    session: Session, merged_first: bool
) -> None:
    offer = {
        "id": uuid4(),
        "member_id": MEMBER,
        "session_id": create_open_course(session),
        "offered_on": date(2026, 2, 1),
        "via": None,
    }
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    if merged_first:
        deliver(session, [merged()])
    stored = record_offer(session, lambda unit: True, request_of(OfferRequest, offer)).value
    deliver(session, [merged()])

    assert obligation_statuses(session) == CANCELLED
    assert obligation_statuses(session, OTHER) == {INTRODUCTION: "open", EDUCATION: "met"}
    again = record_offer(session, lambda unit: True, request_of(OfferRequest, offer))
    assert again.value.id == stored.id
    assert again.is_new is False
    withdraw_offer(session, lambda unit: True, stored.id)
    assert obligation_statuses(session, OTHER) == {INTRODUCTION: "open", EDUCATION: "open"}


def test_completion_does_not_reopen_obligations_cancelled_by_merge(
    session: Session, tree: Tree
) -> None:
    deliver(session, [joined(JOINED), merged(), joined(JOINED, OTHER)])
    course_session = factories.plan_day(session, tree, factories.course(session, tree), JOINED)
    factories.enrol(session, course_session, MEMBER)

    created = factories.record_completion(session, course_session, MEMBER, clock.today())

    assert created.value.member_id == OTHER
    assert created.is_new is True
    assert obligation_statuses(session) == CANCELLED


@pytest.mark.parametrize("heard_first", ["merge", "join", "leave"])
def test_completion_by_duplicate_member_is_credited_to_surviving_member(
    session: Session, tree: Tree, heard_first: str
) -> None:
    deliver(session, [joined(JOINED)])
    course_session = factories.plan_day(
        session, tree, factories.course(session, tree), date(2026, 2, 10)
    )
    factories.enrol(session, course_session, MEMBER)
    factories.record_completion(session, course_session, MEMBER, date(2026, 2, 11))
    others = [joined(JOINED, OTHER), left(date(2026, 3, 1), OTHER)]

    events = {
        "merge": [merged(), *others],
        "join": [others[0], merged(), others[1]],
        "leave": [*others, merged()],
    }
    for event in events[heard_first]:
        deliver(session, [event])

    assert obligation_statuses(session) == CANCELLED
    assert obligation_statuses(session, OTHER) == {INTRODUCTION: "cancelled", EDUCATION: "met"}
    assert get_obligation(session, EDUCATION, OTHER).offered_on == date(2026, 2, 11)


def test_circular_merges_do_not_cause_infinite_loop(session: Session) -> None:
    third = uuid4()
    for merged_id, into_id in ((MEMBER, OTHER), (OTHER, MEMBER), (third, MEMBER)):
        session.add(MergedMember(member_id=merged_id, into_id=into_id))
    session.flush()

    assert resolve_merged_ids(session, [MEMBER, OTHER]) == {MEMBER: MEMBER, OTHER: MEMBER}
    assert resolve_merged_ids(session, [third]) == {third: MEMBER}


@max_examples(100)
@given(data=st.data())
def test_reordering_or_repeating_events_does_not_affect_obligations(
    module_database: Database, data: st.DataObject
) -> None:
    back = date(2026, 4, 1)
    mistake = [joined(JOINED), left(date(2026, 3, 1)), joined(back, previous_left_on=JOINED)]
    events = [*mistake, merged(), merged(), joined(JOINED, OTHER), left(back, OTHER)]
    repeated = data.draw(st.lists(st.sampled_from(events), max_size=4))
    order = data.draw(st.permutations(events + repeated))
    size = data.draw(st.integers(1, 4))
    with module_database.transaction() as session:
        for table in (Obligation, MembershipEnd, MergedMember, KnownMember, OutboxRow):
            session.execute(delete(table))
        for start in range(0, len(order), size):
            deliver(session, order[start : start + size])
        assert obligation_statuses(session) == obligation_statuses(session, OTHER) == CANCELLED
        published_events = [
            (payload["obligation_id"], payload["version"], name)
            for name, payload in published(session)
        ]
    assert len(published_events) == 2 * (2 + 2 + 2)
    expected = {(1, "obligation_opened"), (2, "obligation_cancelled")}
    for obligation_id in {key for key, _, _ in published_events}:
        assert {
            (version, name) for key, version, name in published_events if key == obligation_id
        } == expected
