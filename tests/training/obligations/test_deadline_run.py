"""Tests for the job that publishes deadline reminders."""

from datetime import date, timedelta

import pytest
from sqlalchemy.orm import Session

from services.training.obligations.overdue import announce_deadlines, mark_overdue
from tests.training.factories import (
    EDUCATION,
    INTRODUCTION,
    OTHER,
    deliver,
    get_obligation,
    joined,
    left,
    offer_training,
    published,
)

JOINED = date(2026, 1, 31)
DUE = date(2026, 7, 31)
"""The member education deadline. The introduction is due earlier, on 28 February."""


def announced(session: Session) -> list[tuple[str, int]]:
    """Return (kind, days until the deadline) for each `obligation_due_soon` event."""
    return [
        (fact["kind"], fact["days"])
        for name, fact in published(session)
        if name == "obligation_due_soon"
    ]


def test_reminders_are_published_once_at_30_and_7_days(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer_training(session, JOINED, INTRODUCTION)
    for ahead in (31, 30, 30, 29, 8, 7, 7, 1, 0):
        announce_deadlines(session, DUE - timedelta(days=ahead), 500)

    assert announced(session) == [(EDUCATION, 30), (EDUCATION, 7)]
    assert get_obligation(session, EDUCATION).version == 1


def test_only_latest_reminder_is_sent_when_two_are_due(session: Session) -> None:
    deliver(session, [joined(JOINED)])
    offer_training(session, JOINED, INTRODUCTION)
    announce_deadlines(session, DUE - timedelta(days=3), 500)
    announce_deadlines(session, DUE - timedelta(days=2), 500)

    assert announced(session) == [(EDUCATION, 7)]


@pytest.mark.parametrize("status", ["met", "cancelled", "overdue"])
def test_only_open_obligations_get_reminders(session: Session, status: str) -> None:
    deliver(session, [joined(JOINED)])
    if status == "met":
        offer_training(session, JOINED, EDUCATION)
    elif status == "cancelled":
        deliver(session, [left(date(2026, 2, 1))])
    else:
        mark_overdue(session, DUE + timedelta(days=1), 500)
    deliver(session, [joined(JOINED, OTHER)])
    for ahead in (30, 7):
        announce_deadlines(session, DUE - timedelta(days=ahead), 500)

    reminded = [data["member_id"] for name, data in published(session) if "due_soon" in name]
    assert reminded == [str(OTHER)] * 2


def test_obligation_opened_past_deadline_gets_no_reminder(session: Session) -> None:
    deliver(session, [joined(date(2010, 1, 1))])

    assert announce_deadlines(session, DUE, 500) == 0
    assert mark_overdue(session, DUE, 500) == 2
    assert announce_deadlines(session, DUE, 500) == 0


def test_reminders_are_published_in_batches(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER)])
    day = DUE - timedelta(days=20)

    assert announce_deadlines(session, day, 1) == 1
    assert announce_deadlines(session, day, 1) == 1
    assert announce_deadlines(session, day, 1) == 0
    assert announced(session) == [(EDUCATION, 30)] * 2
