"""Reads the figures on a unit's goal board."""

from typing import Any

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System


def figures(system: System, unit: str) -> dict[str, Any]:
    """Return the goals' values and the other counters of a unit's board."""
    system.settle()
    board = system.call("GET", "metrics", f"/goals?unit={unit}").json()
    goals = {goal["key"]: (goal["value"], goal.get("split")) for goal in board["goals"]}
    return {**goals, **board["counters"]}


def conversations_on_board(system: System, unit: str) -> int:
    system.settle()
    path = f"/goals/conversations?unit={unit}&year={today().year}"
    return int(ok(system.call("GET", "metrics", path))["value"])
