"""The rows of the goals' exports: one for each goal of a unit, and of every unit below it."""

from collections.abc import Callable
from typing import Any

from infra.database import Database
from infra.database.paging import Page
from infra.programme.counters import SHARES, Kind
from infra.programme.current import PROGRAMME
from infra.programme.tree import Node, Tree
from infra.security.caller import Caller
from services.metrics.goals import departures
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import get_goal
from services.metrics.goals.schemas import GoalResponse
from services.metrics.goals.scoreboard import GoalReader

GOAL_FIELDS = (
    "key", "value", "target", "local_target", "status", "expected", "baseline",
    "carried_from", "lapsed", "provisional", "target_from",
)  # fmt: skip
COLUMNS = ("unit", "name", "kind", "parent", "year", *GOAL_FIELDS, "as_of", "goal_name", "measure")
"""Add a new column last, because spreadsheets refer to columns by their position."""

UNITS_PER_PAGE = 20


def page_reader(
    database: Database, tree: Tree, caller: Caller, top_unit: str, period: Period
) -> Callable[[str | None], Page[list[Any]]]:
    """Return a function that reads one page of rows. Its cursor is an index into the units."""
    tree.check_known(top_unit)
    units = tree.subtree(top_unit)

    def read(cursor: str | None) -> Page[list[Any]]:
        first = int(cursor or 0)
        next_first = first + UNITS_PER_PAGE
        with database.read_only() as session:
            goals = GoalReader(session, tree, period).goals(units[first:next_first])
        rows = [
            _row(tree.check_known(unit), period, goal)
            for unit, goals_of_unit in goals.items()
            for goal in goals_of_unit
            if departures.may_read(caller, goal.counts, tree.path(unit))
        ]
        has_next_page = next_first < len(units)
        return Page(rows, str(next_first) if has_next_page else None)

    return read


def _row(unit: Node, period: Period, goal: GoalResponse) -> list[Any]:
    """Return the values of COLUMNS."""
    return [
        unit.code,
        unit.name,
        unit.kind,
        unit.parent,
        period.year,
        *(getattr(goal, name) for name in GOAL_FIELDS),
        period.as_of,
        get_goal(goal.key).name[PROGRAMME.language],
        "share" if Kind(goal.kind) in SHARES else "count",
    ]
