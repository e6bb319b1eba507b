"""Tests the deadline of leader education, which follows a member's unbroken time in office."""

from datetime import date
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation import time_in_office
from services.training.obligations.models import Obligation
from services.training.obligations.overdue import mark_overdue
from services.training.obligations.use_cases import update_leader_deadlines
from tests.training.factories import (
    MEMBER,
    OTHER,
    deliver,
    elected,
    merged,
    obligation_statuses,
    resigned,
)

ELECTED_ON = date(2025, 1, 10)
FIRST_OFFICE = uuid4()


def deadline(session: Session) -> date | None:
    return session.scalars(select(Obligation.due_on).where(Obligation.member_id == MEMBER)).one()


@pytest.mark.parametrize(
    ("elected_again_on", "expected"),
    [
        (date(2025, 3, 1), date(2025, 7, 10)),
        (date(2025, 3, 2), date(2025, 7, 10)),
        (date(2025, 3, 3), date(2025, 9, 3)),
    ],
)
def test_only_a_gap_between_offices_moves_the_deadline(
    session: Session, elected_again_on: date, expected: date
) -> None:
    deliver(session, [elected(ELECTED_ON, FIRST_OFFICE), resigned(date(2025, 3, 1), FIRST_OFFICE)])
    deliver(session, [elected(elected_again_on, uuid4())])
    assert deadline(session) == expected


def test_merge_joins_the_times_in_office(session: Session) -> None:
    deliver(session, [elected(ELECTED_ON, FIRST_OFFICE, OTHER), elected(date(2025, 5, 1), uuid4())])
    deliver(session, [merged(OTHER, MEMBER)])
    assert deadline(session) == date(2025, 7, 10)


def test_late_news_of_a_gap_reopens_an_overdue_obligation(session: Session) -> None:
    deliver(session, [elected(ELECTED_ON, FIRST_OFFICE), elected(date(2025, 5, 1), uuid4())])
    assert mark_overdue(session, date(2025, 7, 11), 10) == 1
    deliver(session, [resigned(date(2025, 3, 1), FIRST_OFFICE)])
    assert obligation_statuses(session) == {"leader_education": "open"}


def test_deadline_follows_a_changed_programme(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    deliver(session, [elected(ELECTED_ON, FIRST_OFFICE)])
    monkeypatch.setattr(time_in_office, "OFFER_WITHIN_MONTHS", 2)
    update_leader_deadlines(session)
    assert deadline(session) == date(2025, 3, 10)
