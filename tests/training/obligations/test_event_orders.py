"""Tests that obligations do not depend on the order in which events arrive."""

from datetime import UTC, date, datetime, timedelta
from uuid import UUID, uuid5

import pytest
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.event import Event
from infra.events.outbox import OutboxRow
from services.training.known_members import KnownMember, MembershipEnd, MergedMember, Transfer
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.models import Obligation
from services.training.obligations.records import Offer
from tests.support.example_counts import max_examples
from tests.training.factories import (
    EDUCATION,
    MEMBER,
    OTHER,
    deliver,
    elected,
    joined,
    left,
    merged,
    published,
    resigned,
    transferred,
)

pytestmark = pytest.mark.slow

FIRST = date(2024, 1, 1)
LEADERS = "leader_education"


@st.composite
def histories(
    draw: st.DrawFn,
) -> tuple[list[Event[object]], dict[tuple[UUID, date, date | None], str]]:
    """Generate events in which two members join and leave repeatedly.

    Returns the events and the expected status of each membership period's training obligation.
    """
    events: list[Event[object]] = []
    expected: dict[tuple[UUID, date, date | None], str] = {}
    for member in (MEMBER, OTHER):
        day = FIRST
        previous = None
        for _ in range(draw(st.integers(0, 3))):
            # A member may join, leave and rejoin on the same day, but cannot leave twice on one
            # day.
            day += timedelta(days=draw(st.integers(0, 200)))
            events.append(joined(day, member, previous_left_on=previous))
            key = (member, day, previous)
            expected[key] = "open"
            if draw(st.booleans()):
                first = 1 if previous == day else 0
                day += timedelta(days=draw(st.integers(first, 200)))
                events.append(left(day, member))
                expected[key] = "cancelled"
                previous = day
            else:
                break
    return events, expected


def statuses_by_join(session: Session) -> dict[tuple[UUID, date, date | None], set[str]]:
    """Return the statuses of the stored obligations, grouped by membership period."""
    by_join: dict[tuple[UUID, date, date | None], set[str]] = {}
    for obligation in session.scalars(select(Obligation)):
        key = (obligation.member_id, obligation.opened_on, obligation.previous_left_on)
        by_join.setdefault(key, set()).add(obligation.status)
    return by_join


@max_examples(150)
@given(histories(), st.data())
def test_reordering_or_repeating_events_does_not_affect_obligations(
    module_database: Database,
    history: tuple[list[Event[object]], dict[tuple[UUID, date, date | None], str]],
    data: st.DataObject,
) -> None:
    events, expected = history
    repeated = data.draw(st.lists(st.sampled_from(events))) if events else []
    order = data.draw(st.permutations(events + repeated))
    size = data.draw(st.integers(1, 4))
    with module_database.transaction() as session:
        for table in (Obligation, MembershipEnd, KnownMember, OutboxRow):
            session.execute(delete(table))
        for start in range(0, len(order), size):
            deliver(session, order[start : start + size])
        assert statuses_by_join(session) == {key: {status} for key, status in expected.items()}
        check_events(session)


def check_events(session: Session) -> None:
    """Assert that each obligation has exactly one `obligation_opened` event.

    A cancelled obligation must also have exactly one `obligation_cancelled` event.
    """
    events_by_id: dict[str, list[tuple[str, int]]] = {}
    for name, payload in published(session):
        events_by_id.setdefault(payload["obligation_id"], []).append((name, payload["version"]))
    expected = [("obligation_opened", 1), ("obligation_cancelled", 2)]
    for obligation in session.scalars(select(Obligation)):
        assert events_by_id.pop(str(obligation.id)) == expected[: obligation.version]
    assert not events_by_id


@st.composite
def member_histories(draw: st.DrawFn) -> list[Event[object]]:
    """Generate membership events for two members, possibly ending in a merge."""
    events: list[Event[object]] = []
    for member in (MEMBER, OTHER):
        day = FIRST
        previous = None
        for membership in range(draw(st.integers(0, 2))):
            day += timedelta(days=draw(st.integers(1, 200)))
            events.append(joined(day, member, previous_left_on=previous))
            for move in range(draw(st.integers(0, 2))):
                day += timedelta(days=draw(st.integers(0, 50)))
                unit = draw(st.sampled_from(["1281", "0180"]))
                events.append(transferred(day, unit, member, number=10 * membership + move))
            for number in range(draw(st.integers(0, 2))):
                office = uuid5(member, f"{membership}/{number}")
                unit = draw(st.sampled_from(["1280", "skane"]))
                events.append(elected(day, office, member, unit=unit))
                if draw(st.booleans()):
                    events.append(resigned(day + timedelta(days=9), office, member, unit=unit))
            if draw(st.booleans()):
                break
            day += timedelta(days=draw(st.integers(10, 50)))
            events.append(left(day, member))
            previous = day
    if draw(st.booleans()):
        events.append(merged(OTHER, MEMBER))
    return events


@st.composite
def offer_rows(draw: st.DrawFn) -> list[dict[str, object]]:
    """Generate training offers to the two members on random days."""
    day = st.dates(FIRST, FIRST + timedelta(days=700))
    offer_values = st.tuples(
        st.sampled_from([MEMBER, OTHER]), st.sampled_from([EDUCATION, LEADERS]), day
    )
    now = datetime(2026, 1, 1, tzinfo=UTC)
    return [
        {
            "id": UUID(int=number),
            "obligation_id": UUID(int=0),
            "member_id": member_id,
            "session_id": UUID(int=0),
            "kind": kind,
            "offered_on": on,
            "recorded_at": now,
        }
        for number, (member_id, kind, on) in enumerate(draw(st.lists(offer_values, max_size=4)))
    ]


def final_state(
    database: Database, offers: list[dict[str, object]], batches: list[list[Event[object]]]
) -> dict[UUID, tuple[object, ...]]:
    """Deliver the event batches, and return the resulting obligations.

    Also asserts that each obligation matches its latest published event.
    """
    with database.transaction() as session:
        for table in (
            Obligation,
            MembershipEnd,
            KnownMember,
            MergedMember,
            Transfer,
            ElectedOffice,
            Offer,
            OutboxRow,
        ):
            session.execute(delete(table))
        session.add_all(Offer(**offer) for offer in offers)
        session.flush()
        for batch in batches:
            deliver(session, batch)
        rows = {obligation.id: obligation for obligation in session.scalars(select(Obligation))}
        newest: dict[str, dict[str, object]] = {}
        for _, payload in published(session):
            known = newest.setdefault(payload["obligation_id"], payload)
            if payload["version"] > known["version"]:
                newest[payload["obligation_id"]] = payload
    published_states = {
        key: (payload["version"], payload["status"]) for key, payload in newest.items()
    }
    assert published_states == {str(key): (row.version, row.status) for key, row in rows.items()}
    for key, row in rows.items():
        if row.status != "cancelled":
            day = row.offered_on and row.offered_on.isoformat()
            last = newest[str(key)]
            assert last["unit"] == (row.counted_in or row.unit)
            assert last.get("offered_on") == day
    return {
        key: (row.unit, row.counted_in, row.status, row.opened_on, row.due_on, row.offered_on)
        for key, row in rows.items()
        # Ignore cancelled leader education, because its existence depends on event order. It is
        # never created if the member is merged before the election event arrives.
        if (row.kind, row.status) != (LEADERS, "cancelled")
    }


@max_examples(150)
@given(member_histories(), offer_rows(), st.data())
def test_obligations_are_independent_of_membership_event_order(
    module_database: Database,
    life: list[Event[object]],
    offers: list[dict[str, object]],
    data: st.DataObject,
) -> None:
    repeated = data.draw(st.lists(st.sampled_from(life), max_size=5)) if life else []
    order = data.draw(st.permutations(life + repeated))
    size = data.draw(st.integers(1, 4))
    batches = [order[start : start + size] for start in range(0, len(order), size)]

    assert final_state(module_database, offers, batches) == final_state(
        module_database, offers, [[event] for event in life]
    )
