"""Renders the goal board in an 80-column terminal, with a progress bar per goal.

The output is also readable without colours.
"""

import math
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from rich.console import Group, RenderableType
from rich.table import Table
from rich.text import Text

# Use the same goal names as the web page.
TEXTS = Path(__file__).parents[1] / "web" / "texts" / "en.js"
GOAL_NAMES = dict(re.findall(r'"goals\.name\.(\w+)":\s+"(.+)"', TEXTS.read_text(encoding="utf-8")))
STATUSES = {
    "met": ("✔ met", "cyan"),
    "on_pace": ("▲ on pace", "cyan"),
    "behind": ("▼ behind", "yellow"),
    "missed": ("✖ missed", "red"),
    "no_target": ("– no target", "dim"),
    "no_baseline": ("– no baseline", "dim"),
    "nothing": ("· nothing yet", "dim"),
}
"""The label and colour of each status. The symbols keep it readable without colours."""

SHARES = ("share", "panel")
BAR_WIDTH = 16
MIN_WIDTH_WITH_PACE = 110
NARROW_SPACE = "\N{NARROW NO-BREAK SPACE}"


def board(response: Mapping[str, Any], width: int, note: str = "") -> RenderableType:
    """Render the `GET /goals` response as a table, with `note` below it."""
    table = Table.grid(padding=(0, 1))
    for justify in ("left", "right", "left", "left", "left"):
        table.add_column(justify=justify, no_wrap=True)
    is_over = response["as_of"] == f"{response['year']}-12-31"
    for goal in response["goals"]:
        # Hide goals that have no value when the year is over: they will never get one.
        if goal["value"] is not None or not is_over:
            pace = _describe_pace(goal) if width >= MIN_WIDTH_WITH_PACE else ""
            table.add_row(*_row(goal), pace)
    title = Text.assemble(
        (f"\n{response['name']} {response['year']}", "bold"),
        (f"  as of {response['as_of']}\n", "dim"),
    )
    legend = Text("█ so far  ░ forecast  ┃ due by now", style="dim")
    return Group(title, table, "", legend, *([note] if note else []))


def format_value(goal: Mapping[str, Any], value: float | None) -> str:
    """Format a value in Swedish notation: `9 237`, `93,5 %`, or `–` for None."""
    if value is None:
        return "–"
    if goal["kind"] in SHARES:
        return f"{value * 100:.1f}".replace(".", ",") + f"{NARROW_SPACE}%"
    text = f"{value:,.0f}" if float(value).is_integer() or abs(value) >= 100 else f"{value:,.1f}"
    return text.replace(",", NARROW_SPACE).replace(".", ",")


def bar(goal: Mapping[str, Any]) -> str:
    """Draw a goal's progress bar. A full bar means that the target is reached.

    Solid cells show the current value, and shaded cells show the forecast. A marker shows the value
    expected by today.
    """
    value, target, expected = goal["value"], goal["target"], goal["expected"]
    if value is None or not target:
        return ""
    reached, forecast = _cells(value, target), _cells(goal["forecast"] or 0, target)
    cells = ["█"] * reached + ["░"] * (forecast - reached)
    cells += ["·"] * (BAR_WIDTH - len(cells))
    if expected is not None and expected < target:
        cells[min(_cells(expected, target), BAR_WIDTH - 1)] = "┃"
    return "".join(cells)


def _row(goal: Mapping[str, Any]) -> tuple[RenderableType, ...]:
    has_no_value = goal["status"] == "no_target" and goal["target"] is not None
    status, colour = STATUSES["nothing" if has_no_value else goal["status"]]
    return (
        GOAL_NAMES.get(goal["key"], goal["key"].replace("_", " ")),
        format_value(goal, goal["value"]) + _describe_target(goal),
        Text(bar(goal), style=colour),
        Text(status, style=colour),
    )


def _describe_target(goal: Mapping[str, Any]) -> str:
    if goal["target"] is None:
        return ""
    target = format_value(goal, goal["target"])
    if goal["kind"] == "ceiling":
        return f" / at most {target}"
    # Some targets must be exceeded. Without "over", "30 / 30 behind" would look wrong.
    is_unmet_tie = goal["value"] == goal["target"] and goal["status"] != "met"
    return f" / over {target}" if is_unmet_tie else f" / {target}"


def _cells(value: float, target: float) -> int:
    """Return the number of filled cells in the bar.

    The result is rounded down, so the bar is full only when the target is reached.
    """
    return max(0, min(BAR_WIDTH, int(value / target * BAR_WIDTH)))


def _describe_pace(goal: Mapping[str, Any]) -> str:
    gap, parts = goal["gap"], []
    if gap is not None and goal["status"] in ("met", "missed"):
        # `gap` is measured against the value expected by now. For met and missed goals, use the
        # distance to the target instead.
        gap = goal["target"] - goal["value"]
    if gap:
        # Counts are whole numbers.
        size = abs(gap) if goal["kind"] in SHARES else math.ceil(abs(gap))
        text = format_value(goal, size)
        parts.append(f"{text} ahead" if goal["status"] == "on_pace" else f"by {text}")
    if goal["rate_needed"]:
        parts.append(f"needs {format_value(goal, goal['rate_needed'])} a day")
    if goal["forecast"] not in (None, goal["value"]):
        parts.append(f"heads for {format_value(goal, goal['forecast'])}")
    return ", ".join(parts)
