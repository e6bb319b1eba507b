"""Tests for enrolments after members leave or are merged."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.organisation.tree import Tree
from services.training.enrolments.use_cases import withdraw_enrolment
from tests.training.sample_courses import NOW, course, enrol, join, people, plan, plan_day, states
from tests.training.sample_events import deliver, left, merged

ANNA, BO, CIA, DAG = people(4)


@pytest.fixture(autouse=True)
def _now(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "now", lambda: NOW)


def test_freed_place_skips_waiting_member_who_left(session: Session, tree: Tree) -> None:
    join(session, ANNA, BO, CIA, DAG)
    held = plan(session, tree, course(session, tree), capacity=2)
    enrol(session, held, ANNA, BO, CIA, DAG)
    deliver(session, [left(date(2026, 6, 1), CIA)])
    withdraw_enrolment(session, held, ANNA)
    assert states(session, held) == {
        ANNA: "withdrawn",
        BO: "enrolled",
        CIA: "withdrawn",
        DAG: "enrolled",
    }


def test_merge_moves_old_enrolments_to_target_member(session: Session, tree: Tree) -> None:
    join(session, ANNA, BO)
    held = plan_day(session, tree, course(session, tree), date(2023, 5, 20))
    enrol(session, held, ANNA)
    deliver(session, [merged(ANNA, BO)])
    assert states(session, held) == {BO: "enrolled"}
