"""Tests training obligations when a member is transferred, elected or merged."""

from dataclasses import replace
from datetime import date
from uuid import UUID

from sqlalchemy.orm import Session

from infra.domain.organisation.held_roles import TermData
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.use_cases import lock_obligations
from tests.training.factories import (
    EDUCATION,
    MEMBER,
    OTHER,
    deliver,
    elected,
    envelopes,
    get_obligation,
    joined,
    left,
    membership_event,
    merged,
    obligation_statuses,
    offer_training,
    published,
    resigned,
    transferred,
)

JOINED = date(2026, 1, 31)
OFFICE = UUID("33333333-3333-4333-8333-333333333333")
ANOTHER_OFFICE = UUID("44444444-4444-4444-8444-444444444444")
LEADERS = "leader_education"


def test_transfer_moves_obligation_and_publishes_event(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    move = transferred(date(2026, 2, 3), "0180")
    deliver(session, [move])

    assert get_obligation(session, EDUCATION).unit == "0180"
    name, data = published(session, EDUCATION)[-1]
    assert name == "obligation_moved"
    assert data["unit"] == "0180"
    assert data["version"] == 2
    assert data["status"] == "open"
    assert list(envelopes(session))[-1]["causationid"] == str(move.id)


def test_transfer_publishes_no_event_for_cancelled_obligations(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER), left(date(2026, 2, 1), OTHER)])
    offer_training(session, date(2026, 2, 1))
    before = len(published(session))
    deliver(session, [transferred(date(2026, 2, 3), "0180")])
    deliver(session, [transferred(date(2026, 1, 31), "0180", OTHER)])

    assert get_obligation(session, EDUCATION).unit == "0180"
    assert get_obligation(session, EDUCATION).status == "met"
    assert [name for name, _ in published(session)[before:]] == ["obligation_moved"] * 2


def test_delayed_transfer_event_does_not_affect_newer_membership(session: Session) -> None:
    deliver(session, [joined(JOINED), left(date(2026, 2, 10))])
    deliver(session, [joined(date(2026, 5, 1), previous_left_on=date(2026, 2, 10), unit="1281")])
    deliver(session, [transferred(date(2026, 2, 5), "0180")])

    obligations = lock_obligations(session, [MEMBER])[MEMBER]
    assert [(obligation.unit, obligation.status) for obligation in obligations] == [
        ("0180", "cancelled"),
        ("0180", "cancelled"),
        ("1281", "open"),
        ("1281", "open"),
    ]


def test_same_day_transfers_are_ordered_by_event_id(session: Session) -> None:
    # Both transfers have the same day and feed position, which can happen after a database restore.
    # Only the event id can order them.
    day = date(2026, 2, 3)
    deliver(session, [joined(JOINED), transferred(day, "0180", number=8)])
    deliver(session, [transferred(day, "1281", number=7)])

    assert get_obligation(session, EDUCATION).unit == "0180"


def test_member_elected_twice_gets_one_leader_education_obligation(
    session: Session,
) -> None:
    deliver(session, [elected(date(2026, 2, 1), OFFICE), elected(date(2026, 3, 1), ANOTHER_OFFICE)])

    owed = get_obligation(session, LEADERS)
    assert owed.opened_on == date(2026, 2, 1)
    assert owed.due_on == date(2026, 8, 1)
    assert owed.status == "open"
    assert [name for name, _ in published(session)] == ["obligation_opened"]
    assert mark_overdue(session, date(2026, 8, 2), 500) == 1


def test_imported_veteran_is_owed_no_leader_education(session: Session) -> None:
    event = elected(date(2026, 2, 1), OFFICE)
    deliver(session, [event._replace(data=replace(event.data, veteran=True))])

    assert obligation_statuses(session) == {}


def test_non_elected_role_needs_no_leader_education(session: Session) -> None:
    deliver(session, [elected(date(2026, 2, 1), OFFICE, role="registrar")])

    assert obligation_statuses(session) == {}


def test_elected_officer_is_owed_leader_education_only_during_a_term(session: Session) -> None:
    start = elected(date(2026, 2, 1), OFFICE, role="chair")
    role = {name: getattr(start.data, name) for name in ("role_id", "member_id", "unit", "role")}
    days = [date(2026, 4, 1), date(2026, 5, 1)]
    expiry, renewal = (
        membership_event("role_term_changed", TermData(**role, elected=True, term_changes=changes))
        for changes in (days[:1], days)
    )
    deliver(session, [start._replace(data=replace(start.data, elected=True))])
    assert obligation_statuses(session) == {LEADERS: "open"}
    deliver(session, [expiry])
    assert obligation_statuses(session) == {LEADERS: "cancelled"}
    deliver(session, [renewal, expiry])

    assert obligation_statuses(session) == {LEADERS: "open"}


def test_leader_education_stays_open_only_while_member_holds_office(
    session: Session,
) -> None:
    deliver(session, [elected(date(2026, 2, 1), OFFICE), elected(date(2026, 2, 1), ANOTHER_OFFICE)])
    deliver(session, [resigned(date(2026, 4, 1), OFFICE)])
    assert obligation_statuses(session) == {LEADERS: "open"}
    deliver(session, [resigned(date(2026, 5, 1), ANOTHER_OFFICE)])
    assert obligation_statuses(session) == {LEADERS: "cancelled"}
    third = UUID("55555555-5555-4555-8555-555555555555")
    deliver(session, [elected(date(2026, 9, 1), third, unit="skane")])

    assert obligation_statuses(session) == {LEADERS: "open"}
    name, data = published(session)[-1]
    assert name == "obligation_reopened"
    assert data["unit"] == "skane"
    assert data["version"] == 3


def test_out_of_order_resignation_still_cancels_leader_education(session: Session) -> None:
    deliver(session, [resigned(date(2026, 4, 1), OFFICE)])
    assert obligation_statuses(session) == {}
    deliver(session, [elected(date(2026, 2, 1), OFFICE)])

    assert obligation_statuses(session) == {LEADERS: "cancelled"}


def test_fulfilled_leader_education_is_not_reopened_on_reelection(session: Session) -> None:
    deliver(session, [elected(date(2026, 2, 1), OFFICE)])
    offer_training(session, date(2026, 3, 1), LEADERS)
    deliver(
        session, [resigned(date(2026, 4, 1), OFFICE), elected(date(2026, 5, 1), ANOTHER_OFFICE)]
    )

    assert obligation_statuses(session) == {LEADERS: "met"}


def test_leaving_party_does_not_cancel_leader_education(session: Session) -> None:
    deliver(session, [left(date(2026, 6, 1)), elected(date(2026, 2, 1), OFFICE)])

    assert obligation_statuses(session) == {LEADERS: "open"}


def test_merge_moves_leader_education_to_surviving_member(session: Session) -> None:
    deliver(session, [elected(date(2026, 2, 1), OFFICE)])
    deliver(session, [merged()])

    assert obligation_statuses(session) == {LEADERS: "cancelled"}
    assert obligation_statuses(session, OTHER) == {LEADERS: "open"}
    deliver(session, [resigned(date(2026, 7, 1), OFFICE)])
    assert obligation_statuses(session, OTHER) == {LEADERS: "cancelled"}
