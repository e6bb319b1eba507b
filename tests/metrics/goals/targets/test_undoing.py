"""Undoing a save of targets puts back the rows, and not only the numbers."""

from datetime import date
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.organisation.units import load_tree
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.assigning import change_targets
from services.metrics.goals.targets.models import Baseline, Target, TargetChange
from services.metrics.goals.targets.schemas import BaselineRequest, GoalChange, TargetsChange
from services.metrics.goals.targets.undoing import Key, Save, remember_replaced, undo_save
from services.metrics.goals.targets.use_cases import set_baseline, set_target
from tests.metrics.feeds import Metrics

KEY = "members_recruited"
UNIT = "1001"


def save(session: Session, identity: Save, change: GoalChange) -> None:
    reader = GoalReader(session, load_tree(session), Period(2027, date(2027, 2, 1)))
    with remember_replaced(session, identity, [UNIT]):
        change_targets(reader, UNIT, TargetsChange(goals=[change], force=True), author="b")


def stored(session: Session) -> set[tuple[object, ...]]:
    session.flush()
    tables = (Target.__table__, Baseline.__table__)
    return {tuple(row) for table in tables for row in session.execute(select(table))}


@pytest.mark.parametrize("set_for", [2026, 2027, 2028])
@pytest.mark.parametrize("value", [None, 20, 30])
def test_undo_puts_the_rows_back(metrics: Metrics, set_for: int, value: int | None) -> None:
    baseline = BaselineRequest(value=value, source="Protokollet") if value else None
    identity = Save(uuid4(), UNIT, 2027)
    with metrics.database.transaction() as session:
        set_target(session, GOALS[KEY], set_for, UNIT, 20, local=False, author="a")
        set_baseline(session, GOALS[KEY], UNIT, BaselineRequest(value=5, source="A"), author="a")
        before = stored(session)
        save(session, identity, GoalChange(key=KEY, target=40))  # An unanswered first attempt.
        change = GoalChange(key=KEY, target=value, local_target=value, baseline=baseline)
        save(session, identity, change)

        assert [undo_save(session, identity, author="b") for _ in range(2)] == [[], []]
        assert stored(session) == before


def test_newer_target_stands_and_is_named(metrics: Metrics) -> None:
    identity = Save(uuid4(), UNIT, 2027)
    with metrics.database.transaction() as session:
        set_target(session, GOALS[KEY], 2026, UNIT, 20, local=True, author="a")
        save(session, identity, GoalChange(key=KEY, target=30, local_target=35))
        set_target(session, GOALS[KEY], 2027, UNIT, 31, local=False, author="c")

        answers = [undo_save(session, identity, author="b") for _ in range(2)]

        assert answers == [[Key(KEY, UNIT, "target")]] * 2
        assert set(session.execute(select(Target.year, Target.value))) == {(2026, 20), (2027, 31)}
        history = select(TargetChange.previous, TargetChange.value)
        assert session.execute(history.order_by(TargetChange.number)).all()[-1] == (35, 20)


def test_undo_takes_back_no_share_that_has_been_given_away(metrics: Metrics) -> None:
    identity = Save(uuid4(), UNIT, 2027)
    with metrics.database.transaction() as session:
        tree = load_tree(session)
        parent = tree.path(UNIT)[1]
        sibling = next(code for code in tree.children(parent) if code != UNIT)
        for unit in (parent, UNIT):
            set_target(session, GOALS[KEY], 2027, unit, 100, local=False, author="a")
        save(session, identity, GoalChange(key=KEY, target=60))
        set_target(session, GOALS[KEY], 2027, sibling, 40, local=False, author="c")

    with pytest.raises(Conflict, match="exceed"), metrics.database.transaction() as session:
        undo_save(session, identity, author="b")
