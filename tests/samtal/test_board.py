"""Tests the terminal goal board: layout, colours, CSV output and watch mode."""

import csv
import io
import os
import pty
import re
import signal
import subprocess
import sys
from typing import Any
from uuid import uuid4

import pytest
from rich.console import Console

from samtal.board import GOAL_NAMES, bar, board
from services.metrics.programme.goals import GOALS
from tests.samtal.in_process import operate
from tests.support import process
from tests.support.process import Running, eventually

GOAL = {
    "key": "conversations",
    "kind": "flow",
    "value": 162_345,
    "target": 200_000,
    "status": "behind",
    "expected": 180_000,
    "gap": 17_655,
    "rate_needed": 1_004,
    "forecast": 190_000,
}
ANSWER = {"unit": "SE", "name": "Partiet", "year": 2027, "as_of": "2027-11-24"}


def printed(width: int, goals: list[dict[str, Any]]) -> list[str]:
    file = io.StringIO()
    Console(file=file, width=width).print(board({**ANSWER, "goals": goals}, width))
    return file.getvalue().splitlines()


def test_each_goal_fits_on_one_80_column_line() -> None:
    longest = [{**GOAL, "key": key} for key in GOALS]
    lines = printed(80, longest)
    assert len([line for line in lines if "162" in line and "▼ behind" in line]) == len(GOALS)
    assert max(map(len, lines)) <= 80


def test_progress_rate_is_shown_on_wide_terminal() -> None:
    (line,) = [line for line in printed(140, [GOAL]) if "Conversations" in line]
    assert re.search(r"▼ behind +by 17.655, needs 1.004 a day", line)
    assert "heads for 190" in line


@pytest.mark.parametrize(
    ("change", "ending"),
    [
        ({"status": "met", "value": 41, "target": 37, "gap": -4.5}, "✔ met by 4"),
        ({"status": "met", "value": 3, "target": 3, "gap": -0.04}, "✔ met"),
        ({"status": "missed", "kind": "ceiling", "value": 2, "target": 1, "gap": -1.01}, "by 1"),
    ],
)
def test_met_and_missed_goals_show_gap_to_target(change: dict[str, Any], ending: str) -> None:
    goal = {**GOAL, "rate_needed": None, "forecast": None, **change}
    (line,) = [line for line in printed(140, [goal]) if "Conversations" in line]
    assert line.rstrip().endswith(ending)


@pytest.mark.parametrize(("status", "shown"), [("behind", "30 / over 30"), ("met", "30 / 30")])
def test_target_is_prefixed_with_over_if_reached_but_unmet(status: str, shown: str) -> None:
    goal = {**GOAL, "value": 30, "target": 30, "status": status}
    assert shown in "".join(printed(80, [goal]))


def test_every_goal_has_display_name() -> None:
    assert set(GOALS) <= set(GOAL_NAMES)


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({}, "████████████░░┃·"),
        ({"value": 0, "forecast": 0, "expected": 0}, "┃···············"),
        ({"value": 300_000, "forecast": 300_000}, "██████████████┃█"),
        ({"value": 199_999, "forecast": None, "expected": None}, "███████████████·"),
        ({"value": -3, "forecast": None, "expected": None}, "················"),
        ({"value": None}, ""),
        ({"target": None}, ""),
        ({"target": 0}, ""),
    ],
)
def test_bar_is_scaled_to_target(change: dict[str, Any], expected: str) -> None:
    assert bar({**GOAL, **change}) == expected


def test_csv_output_matches_api_response(running: Running) -> None:
    rows = list(csv.DictReader(io.StringIO(operate(running, "goals", "--csv").stdout)))
    response = running.call("GET", "metrics", "/goals").json()
    assert [row["key"] for row in rows] == [goal["key"] for goal in response["goals"]]
    assert {row["as_of"] for row in rows} == {response["as_of"]}
    recruited = next(row for row in rows if row["key"] == "members_recruited")
    assert (recruited["target"], recruited["local_target"]) == ("10000", "")


def test_colours_and_watch_mode_require_terminal(running: Running) -> None:
    assert "\x1b" not in operate(running, "goals").stdout
    assert "needs a terminal" in operate(running, "goals", "--watch", ok=False).stderr


@pytest.mark.long
def test_watch_mode_shows_new_conversations(running: Running) -> None:
    ours, theirs = pty.openpty()
    # Restore the default SIGINT handler, because a shell's background jobs ignore the signal.
    command = ["env", "--default-signal=INT", sys.executable]
    command += ["-m", "samtal", "goals", "--watch", "--unit", "2523"]
    env = {**running.env, "TERM": "xterm", "COLUMNS": "80"}
    watching = subprocess.Popen(command, env=env, cwd=process.PROJECT, stdout=theirs)
    os.set_blocking(ours, False)
    seen = bytearray()

    def shows(text: str) -> bool:
        try:
            seen.extend(os.read(ours, 65536))
        except BlockingIOError:
            return False
        return text in seen.decode(errors="ignore")

    try:
        eventually(lambda: shows("Conversations"), "the board is shown")
        before = running.call("GET", "metrics", "/goals?unit=2523").json()
        held = next(goal["value"] for goal in before["goals"] if goal["key"] == "conversations")
        report = {"id": str(uuid4()), "unit": "2523", "arena": "door", "count": 437 - held}
        response = running.call(
            "POST", "campaign", "/conversations", {**report, "held_on": before["as_of"]}
        )
        assert response.status_code == 201
        eventually(lambda: shows("437"), "the new number is shown")
        watching.send_signal(signal.SIGINT)
        eventually(lambda: not shows("\0") and watching.poll() is not None, "the command ends")
        assert watching.returncode == 0
    finally:
        watching.kill()
        watching.wait()
        os.close(ours)
        os.close(theirs)
