"""The tutorial does what it says: its commands are run as they stand, and answer what it shows."""

import os
import re
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import requests

from infra.config import DEFAULT_PORTS, SERVICES
from tests.process import PROJECT, environment, eventually
from tests.servers import free_ports

# A block of commands, and what it answers where that is shown: `…` stands for anything.
STEP = re.compile(r"```sh\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.DOTALL)
TUTORIAL = (PROJECT / "docs" / "tutorial.md").read_text("utf-8")
(START, _), *STEPS = STEP.findall(TUTORIAL)
# `make test` began with it; again it would do nothing, or take away what these tests run in.
SET_UP = "scripts/setup run\n"
HOME = "var/tutorial"
MARK = "--- next step ---"


@pytest.fixture
def ports() -> dict[str, int]:
    return dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))


@pytest.fixture
def env(ports: dict[str, int], tmp_path: Path) -> Iterator[dict[str, str]]:
    """The environment of a terminal, while the first step's commands run in another."""
    found = environment(tmp_path, ports, {})
    with (tmp_path / "log").open("wb") as log:
        started = subprocess.Popen(
            ["bash", "-ec", START.removeprefix(SET_UP).replace(HOME, str(tmp_path))],
            cwd=PROJECT,
            env=found,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    try:
        for port in ports.values():
            eventually(lambda port=port: ready(port), (tmp_path / "log").read_text("utf-8"))
        yield found
    finally:
        os.killpg(started.pid, signal.SIGTERM)
        started.wait(30)


def ready(port: int) -> bool:
    try:
        return requests.get(f"http://127.0.0.1:{port}/health/ready", timeout=10).ok
    except requests.RequestException:
        return False


def test_it_begins_with_the_set_up() -> None:
    assert START.startswith(SET_UP)


@pytest.mark.long
def test_each_step_answers_what_is_shown(env: dict[str, str], ports: dict[str, int]) -> None:
    script = f"\necho; echo '{MARK}'\n".join(commands for commands, _ in STEPS)
    script = script.replace(HOME, env["SAMTAL_HOME"])
    for name, port in DEFAULT_PORTS.items():
        script = script.replace(f"127.0.0.1:{port}", f"127.0.0.1:{ports[name]}")
    done = subprocess.run(
        ["bash", "-euc", script],
        cwd=PROJECT,
        env=env,
        capture_output=True,
        text=True,
        timeout=100,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    answers = done.stdout.split(MARK)
    for (commands, shown), answer in zip(STEPS, answers, strict=True):
        wanted = ".*".join(map(re.escape, shown.strip().split("…")))
        assert re.search(wanted, answer, re.DOTALL), f"{commands}\n{answer}"
