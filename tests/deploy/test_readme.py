"""Runs the README's request and subscriber as written, and compares the event that it shows."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from infra.config import DEFAULT_PORTS
from tests.conftest import System
from tests.support.process import PROJECT, eventually

pytestmark = pytest.mark.servers("curl")

README = (PROJECT / "README.md").read_text("utf-8")


def listing(language: str, system: System) -> str:
    """Return the README's only listing in a language, with the test's URL of campaign."""
    [code] = re.findall(rf"```{language}\n(.*?)```", README, re.DOTALL)
    return str(code).replace(
        f"http://127.0.0.1:{DEFAULT_PORTS['campaign']}", system.url("campaign")
    )


def count_conversations(system: System) -> list[int]:
    """Return the conversations of the README's branch, of its district and of the party."""
    system.settle()
    paths = [f"/goals/conversations?year=2026&unit={unit}" for unit in ("1082", "blekinge", "SE")]
    return [system.call("GET", "metrics", path).json()["value"] for path in paths]


def test_readme_request_causes_shown_event_and_reaches_goals_and_subscriber(
    embedded: System, tmp_path: Path
) -> None:
    before = count_conversations(embedded)
    head = embedded.call("GET", "campaign", "/events?limit=1").json()["head"]
    printed = tmp_path / "printed"
    [line] = re.findall(r"`(\d+ conversations in \d+)`", README)

    # One shell runs both listings, because the subscriber uses the token that the request exports.
    script = listing("sh", embedded) + 'exec "$0" -c "$1"'
    command = ["bash", "-euc", script, sys.executable, listing("python", embedded)]
    env = embedded.running["campaign"].env
    with printed.open("wb") as output:
        shell = subprocess.Popen(command, cwd=PROJECT, env=env, stdout=output)
    try:
        eventually(lambda: shell.poll() is not None or line in printed.read_text("utf-8"), line)
        assert shell.poll() is None, printed.read_text("utf-8")
    finally:
        shell.kill()
        shell.wait()

    assert count_conversations(embedded) == [count + 3 for count in before]
    feed = embedded.call("GET", "campaign", f"/events?names=conversation_logged&after={head}")
    [event] = feed.json()["items"]
    del event["data"]["conversation_id"]
    assert json.loads(listing("json", embedded)).items() <= event.items()
