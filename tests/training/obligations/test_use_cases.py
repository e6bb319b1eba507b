"""Tests for opening and cancelling obligations, and for marking them overdue."""

from dataclasses import replace
from datetime import date
from itertools import permutations
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from infra.validation.partial_dates import LONG_AGO
from services.training.known_members import unit_of
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.use_cases import lock_obligations, refile_returned_members
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    MEMBER,
    OTHER,
    deliver,
    elected,
    envelopes,
    get_obligation,
    joined,
    left,
    obligation_statuses,
    offer_training,
    published,
    transferred,
)

JOINED = date(2026, 1, 31)


def test_new_member_gets_two_training_obligations(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    assert obligation_statuses(session) == {INTRODUCTION: "open", EDUCATION: "open"}
    ((name, data),) = published(session, INTRODUCTION)
    assert name == "obligation_opened"
    assert data == {
        "obligation_id": str(get_obligation(session, INTRODUCTION).id),
        "member_id": str(MEMBER),
        "unit": "1280",
        "kind": INTRODUCTION,
        "opened_on": "2026-01-31",
        "due_on": "2026-02-28",
        "status": "open",
        "version": 1,
    }


def test_obligation_events_carry_correlation_and_causation_ids(session: Session) -> None:
    join = joined(JOINED)
    deliver(session, [join])
    assert {e["correlationid"] for e in envelopes(session)} == {"the-request"}
    assert {e["causationid"] for e in envelopes(session)} == {str(join.id)}


def test_repeated_join_event_is_ignored(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED)])
    deliver(session, [joined(JOINED)])
    assert len(published(session)) == 2


@pytest.mark.parametrize(
    "changes",
    [{"source": "import"}, {"imported_on": date(2026, 3, 1)}, {"joined_on": LONG_AGO}],
)
def test_veteran_from_another_register_is_owed_nothing(
    session: Session, changes: dict[str, Any]
) -> None:
    join = joined(date(2001, 1, 1))
    deliver(session, [join._replace(data=replace(join.data, **changes))])
    assert obligation_statuses(session) == {}


def test_obligations_are_cancelled_when_member_leaves(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    deliver(session, [left(date(2026, 2, 2))])
    assert obligation_statuses(session) == {INTRODUCTION: "cancelled", EDUCATION: "cancelled"}
    assert obligation_statuses(session, OTHER) == {INTRODUCTION: "open", EDUCATION: "open"}
    name, data = published(session, EDUCATION)[-1]
    assert name == "obligation_cancelled"
    assert data["member_id"] == str(MEMBER)
    assert data["version"] == 2


def test_obligations_are_cancelled_if_departure_arrives_before_registration(
    session: Session,
) -> None:
    deliver(session, [left(date(2026, 2, 2))])
    deliver(session, [joined(JOINED)])
    assert obligation_statuses(session) == {INTRODUCTION: "cancelled", EDUCATION: "cancelled"}
    events = [(name, data["version"]) for name, data in published(session, EDUCATION)]
    assert events == [("obligation_opened", 1), ("obligation_cancelled", 2)]
    assert get_obligation(session, EDUCATION).version == 2


def test_delayed_departure_event_does_not_affect_newer_membership(session: Session) -> None:
    deliver(session, [joined(date(2026, 3, 1), previous_left_on=date(2026, 2, 2))])
    deliver(session, [left(date(2026, 2, 2)), joined(JOINED)])
    result = {
        obligation.opened_on: obligation.status
        for obligation in lock_obligations(session, [MEMBER])[MEMBER]
        if obligation.kind == EDUCATION
    }
    assert result == {JOINED: "cancelled", date(2026, 3, 1): "open"}


def test_rejoining_on_same_day_opens_new_obligations(session: Session) -> None:
    day = date(2026, 2, 2)
    again = joined(day, previous_left_on=day)
    deliver(session, [again, left(day), joined(day)])
    result = lock_obligations(session, [MEMBER])[MEMBER]
    assert sorted((obligation.kind, obligation.status) for obligation in result) == [
        (INTRODUCTION, "cancelled"),
        (INTRODUCTION, "open"),
        (EDUCATION, "cancelled"),
        (EDUCATION, "open"),
    ]


RETURNED = date(2026, 2, 2)


def day_of_return(*, is_moved_first: bool) -> list[Any]:
    """Return a transfer to Lund, a departure and a return to Malmö, all on one day."""
    back = joined(RETURNED, previous_left_on=RETURNED)._replace(id=UUID(int=2 << 64))
    return [transferred(RETURNED, "1281", number=1 if is_moved_first else 3), left(RETURNED), back]


def units_by_status(session: Session) -> set[tuple[str, str]]:
    obligations = lock_obligations(session, [MEMBER])[MEMBER]
    return {(obligation.status, obligation.unit) for obligation in obligations}


@pytest.mark.parametrize(("old", "new"), [("1281", "1280"), ("1280", "1281")])
def test_transfer_on_the_day_of_a_return_belongs_to_one_membership(
    session: Session, old: str, new: str
) -> None:
    deliver(session, [joined(JOINED)])
    for events in permutations(day_of_return(is_moved_first=old == "1281")):
        with session.begin_nested() as savepoint:
            for one in events:
                deliver(session, [one])
            assert unit_of(session, MEMBER) == new
            assert units_by_status(session) == {("cancelled", old), ("open", new)}
            savepoint.rollback()


def test_obligation_that_was_stored_under_the_wrong_unit_is_moved(session: Session) -> None:
    deliver(session, [joined(JOINED), *day_of_return(is_moved_first=True)])
    for obligation in lock_obligations(session, [MEMBER])[MEMBER]:
        obligation.unit = "1281"
    session.flush()

    refile_returned_members(session)

    assert units_by_status(session) == {("cancelled", "1281"), ("open", "1280")}
    name, data = published(session, INTRODUCTION)[-1]
    assert name == "obligation_moved"
    assert data["unit"] == "1280"


def test_fulfilled_obligations_are_kept_when_member_leaves(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer_training(session, date(2026, 2, 1))
    deliver(session, [left(date(2026, 2, 2))])
    assert obligation_statuses(session) == {INTRODUCTION: "cancelled", EDUCATION: "met"}


def test_obligation_is_not_overdue_on_due_date(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    assert mark_overdue(session, date(2026, 2, 28), 500) == 0
    assert obligation_statuses(session)[INTRODUCTION] == "open"


def test_obligation_is_marked_overdue_only_once(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    assert mark_overdue(session, date(2026, 3, 1), 500) == 1
    assert mark_overdue(session, date(2026, 3, 2), 500) == 0
    assert obligation_statuses(session) == {INTRODUCTION: "overdue", EDUCATION: "open"}
    events = [(name, data["version"]) for name, data in published(session, INTRODUCTION)]
    assert events == [("obligation_opened", 1), ("obligation_overdue", 2)]


def test_oldest_deadline_is_marked_overdue_first(session: Session) -> None:
    members = [MEMBER, OTHER]
    days = [date(2026, 1, 10), date(2025, 12, 10)]
    deliver(session, [joined(day, member) for day, member in zip(days, members, strict=True)])
    assert mark_overdue(session, date(2026, 3, 1), limit=1) == 1
    assert [obligation_statuses(session, member_id)[INTRODUCTION] for member_id in members] == [
        "open",
        "overdue",
    ]
    assert mark_overdue(session, date(2026, 3, 1), limit=1) == 1
    assert mark_overdue(session, date(2026, 3, 1), limit=1) == 0


def test_new_officer_is_not_overdue_on_the_deadline(session: Session) -> None:
    deliver(session, [elected(date(2025, 9, 1), uuid4())])
    assert mark_overdue(session, date(2026, 3, 1), 500) == 0
    offer_training(session, date(2026, 3, 1), "leader_education")
    assert obligation_statuses(session) == {"leader_education": "met"}


@pytest.mark.parametrize("marked_first", [True, False])
def test_overdue_obligation_is_cancelled_when_member_leaves(
    session: Session, marked_first: bool
) -> None:
    deliver(session, [joined(JOINED)])
    if marked_first:
        mark_overdue(session, date(2026, 3, 1), 500)
    deliver(session, [left(date(2026, 3, 5))])
    mark_overdue(session, date(2026, 3, 6), 500)
    assert obligation_statuses(session)[INTRODUCTION] == "cancelled"


@pytest.mark.slow
def test_thousand_new_members_need_under_20_sql_statements(session: Session) -> None:
    statements: list[str] = []
    connection = session.connection()
    event.listen(connection, "before_cursor_execute", lambda *args: statements.append(args[2]))
    deliver(session, [joined(JOINED, uuid4()) for _ in range(1000)])
    assert len(published(session)) == 2000
    assert len(statements) < 20
