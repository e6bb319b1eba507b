"""Prometheus gauges of the party's and the districts' goals."""

from prometheus_client import Gauge

from infra import clock
from infra.organisation.tree import ROOT
from infra.service import Service
from services.metrics.goals import leavers
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.period import Period

VALUE = Gauge("samtal_goal_value", "This year's value of a goal", ["goal", "unit"])
TARGET = Gauge("samtal_goal_target", "This year's target of a goal", ["goal", "unit"])


class GoalGauges(Service):
    def read_gauges(self) -> None:
        super().read_gauges()
        today = clock.today()
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            units = [n.code for n in tree if n.kind in ("party", "district") and n.open]
            goals = GoalReader(session, tree, Period(today.year, today)).goals(units)
        for unit in units:
            for goal in goals[unit]:
                if goal.key != leavers.GOAL_KEY or unit == ROOT:
                    _set(VALUE, goal.key, unit, goal.value)
                    _set(TARGET, goal.key, unit, goal.target)


def _set(gauge: Gauge, goal: str, unit: str, value: float | None) -> None:
    if value is None:
        gauge.remove(goal, unit)
    else:
        gauge.labels(goal, unit).set(value)
