"""Reads the figures on a unit's goal board."""

from typing import Any, NamedTuple

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System


class Goal(NamedTuple):
    value: float | None
    split: dict[str, int] | None


def figures(system: System, unit: str) -> dict[str, Any]:
    """Return a `Goal` for each goal on a unit's board, and a number for each other counter."""
    system.settle()
    board = system.call("GET", "metrics", f"/goals?unit={unit}").json()
    goals = {goal["key"]: Goal(goal["value"], goal.get("split")) for goal in board["goals"]}
    return {**goals, **board["counters"]}


def conversations_on_board(system: System, unit: str) -> int:
    system.settle()
    path = f"/goals/conversations?unit={unit}&year={today().year}"
    return int(ok(system.call("GET", "metrics", path))["value"])
