"""Runs the README's requests as written, and compares the event that it shows."""

import json
import re
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import closing
from pathlib import Path

import pytest
import requests

from infra.config import DEFAULT_PORTS, SERVICES
from tests.fixed_clock import MACHINE_CLOCK
from tests.support import process
from tests.support.process import PROJECT, TIMEOUT_SECONDS, ServiceProcess, eventually

pytestmark = [pytest.mark.servers("curl"), pytest.mark.extended]

README = (PROJECT / "README.md").read_text("utf-8")


@pytest.fixture
def samtal(tmp_path: Path) -> Iterator[ServiceProcess]:
    """Samtal on the machine's real date, since the README's request asks `date` for the day."""
    with closing(process.start(SERVICES, tmp_path / "home", MACHINE_CLOCK)) as started:
        yield started


def listings(language: str) -> list[str]:
    return re.findall(rf"```{language}\n(.*?)```", README, re.DOTALL)


def test_readme_request_causes_shown_event_and_reaches_goals(samtal: ServiceProcess) -> None:
    report, read_counter = listings("sh")
    [shown] = listings("json")
    site = f"http://localhost:{DEFAULT_PORTS['access']}"

    def shell(script: str, env: Mapping[str, str]) -> str:
        return subprocess.check_output(["bash", "-euc", script], cwd=PROJECT, env=env, text=True)

    # The second listing uses the variables that the first one exports.
    script = report.replace(site, samtal.url("access")) + 'echo " $SAMTAL $TOKEN"'
    *_, url, token = shell(script, samtal.env).split()
    env = {**samtal.env, "SAMTAL": url, "TOKEN": token}

    def read_counters() -> list[int]:
        scripts = [read_counter.replace("1082", unit) for unit in ("1082", "blekinge", "SE")]
        return [json.loads(shell(counter_script, env))["value"] for counter_script in scripts]

    eventually(lambda: read_counters() == [3, 3, 3], "the report is counted at three levels")

    feed = f"{url}/campaign/events?names=conversation_logged"
    headers = {"Authorization": f"Bearer {token}"}
    [event] = requests.get(feed, headers=headers, timeout=TIMEOUT_SECONDS).json()["items"]
    del event["data"]["conversation_id"], event["data"]["held_on"]
    assert json.loads(shown).items() <= event.items()
