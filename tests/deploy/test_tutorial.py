"""Runs the tutorial's commands and subscriber as written, and compares their output with it."""

import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from infra.config import DEFAULT_PORTS, SERVICES
from tests.servers import free_ports
from tests.support.process import PROJECT, environment, eventually
from tests.support.ticker import running

pytestmark = pytest.mark.extended

# Matches a command block and its optional expected output, where `…` is a wildcard.
STEP = re.compile(r"```sh\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.DOTALL)
TUTORIAL = (PROJECT / "docs" / "tutorial.md").read_text("utf-8")
(START, _), *STEPS = STEP.findall(TUTORIAL)
# The tests skip this command, because `make test` has already run it. Running it again could
# replace the virtual environment in use.
SET_UP = "scripts/setup run\n"
HOME = "var/tutorial"
MARK = "--- next step ---"


@pytest.fixture
def ports() -> dict[str, int]:
    return dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))


@pytest.fixture
def env(ports: dict[str, int], tmp_path: Path) -> Iterator[dict[str, str]]:
    """Start the tutorial's server and yield the environment for the remaining steps."""
    variables = environment(tmp_path, ports, {})
    with (tmp_path / "log").open("wb") as log:
        started = subprocess.Popen(
            ["bash", "-ec", START.removeprefix(SET_UP).replace(HOME, str(tmp_path))],
            cwd=PROJECT,
            env=variables,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    try:
        for port in ports.values():
            eventually(lambda port=port: ready(port), (tmp_path / "log").read_text("utf-8"))
        yield variables
    finally:
        os.killpg(started.pid, signal.SIGTERM)
        started.wait(30)


def ready(port: int) -> bool:
    try:
        return requests.get(f"http://127.0.0.1:{port}/health/ready", timeout=10).ok
    except requests.RequestException:
        return False


def with_ports(listing: str, ports: dict[str, int]) -> str:
    """Replace the default ports in one of the tutorial's listings."""
    for name, port in DEFAULT_PORTS.items():
        listing = listing.replace(f"127.0.0.1:{port}", f"127.0.0.1:{ports[name]}")
    return listing


def test_tutorial_starts_with_setup_command() -> None:
    assert START.startswith(SET_UP)


@pytest.mark.servers("curl")
def test_each_tutorial_step_prints_documented_output(
    env: dict[str, str], ports: dict[str, int], tmp_path: Path
) -> None:
    blocks = [commands for commands, _ in STEPS]
    # The subscriber needs the token that the steps export.
    script = f"\necho; echo '{MARK}'\n".join([*blocks, "printenv TOKEN"])
    script = script.replace(HOME, env["SAMTAL_HOME"])
    script = with_ports(script, ports)
    result = subprocess.run(
        ["bash", "-euc", script],
        cwd=PROJECT,
        env=env,
        capture_output=True,
        text=True,
        timeout=100,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    *answers, token = result.stdout.split(MARK)
    for (commands, shown), answer in zip(STEPS, answers, strict=True):
        pattern = ".*".join(map(re.escape, shown.strip().split("…")))
        assert re.search(pattern, answer, re.DOTALL), f"{commands}\n{answer}"

    [subscriber] = re.findall(r"```python\n(.*?)```", TUTORIAL, re.DOTALL)
    [line] = re.findall(r"`(\d+ conversations in \d+)`", TUTORIAL)
    command = [sys.executable, "-c", with_ports(subscriber, ports)]
    with running(command, tmp_path, env | {"TOKEN": token.strip()}) as read_output:
        eventually(lambda: line in read_output(), line)
