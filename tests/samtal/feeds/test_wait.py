"""`samtal wait` ends only when no event is left, and the fixture for other systems works."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterable
from itertools import count, repeat
from pathlib import Path
from typing import Any, cast

import click
import pytest

from infra.config import SERVICES
from samtal.client import Client
from samtal.feeds.wait import wait_until_handled
from tests.samtal.in_process import samtal
from tests.servers import free_ports
from tests.support.process import PROJECT

EXAMPLE = PROJECT / "examples" / "testing"


def lag(head: int, behind: int | None = 0, dead_letters: int = 0) -> dict[str, Any]:
    source = {"source": "campaign", "head": head, "behind_events": behind}
    return {"dead_letters": dead_letters, "sources": [source]}


class Services:
    """The last service reports the given lags in turn, and the others have none."""

    def __init__(self, lags: Iterable[dict[str, Any]]) -> None:
        self.lags = iter(lags)

    def get_once(self, service: str, path: str) -> dict[str, Any]:
        return next(self.lags) if (service, path) == (SERVICES[-1], "/freshness") else lag(0)


def test_wait_ends_after_two_rounds_without_lag_or_new_events() -> None:
    services = Services([lag(1), lag(2), lag(3, behind=1), lag(4), lag(4), lag(5)])

    wait_until_handled(cast("Client", services), 60)

    assert list(services.lags) == [lag(5)]


@pytest.mark.parametrize(
    ("lags", "reason"),
    [
        (repeat(lag(1, behind=1)), "has not handled all events of campaign"),
        (repeat(lag(1, behind=None)), "has not handled all events of campaign"),
        (repeat(lag(1, dead_letters=1)), "samtal dead-letters list"),
        (map(lag, count()), "New events keep coming"),
    ],
)
def test_wait_gives_up_with_the_reason(lags: Iterable[dict[str, Any]], reason: str) -> None:
    with pytest.raises(click.ClickException, match=reason):
        wait_until_handled(cast("Client", Services(lags)), 0)


def test_wait_names_a_service_that_is_stopped(tmp_path: Path) -> None:
    env = {f"SAMTAL_{SERVICES[0].upper()}_ADDRESS": f"127.0.0.1:{free_ports(1)[0]}"}

    result = samtal(["wait", "--timeout", "1"], tmp_path, env, ok=False)

    assert f"Gave up after 1 s: {SERVICES[0]} does not answer" in result.stderr


def test_guide_shows_the_example() -> None:
    guide = (PROJECT / "docs" / "testing-your-system.md").read_text("utf-8")
    assert (EXAMPLE / "test_conversations.py").read_text("utf-8") in guide


def test_example_passes_in_another_project_and_ignores_its_settings(tmp_path: Path) -> None:
    project = shutil.copytree(EXAMPLE, tmp_path / "project")
    real_home = tmp_path / "real"
    (project / "test_feed.py").write_text(
        "def test_feed(samtal):\n"
        "    assert samtal.connect('fees', 'events:read', 'membership.member_changed')\n"
    )

    done = subprocess.run(
        [sys.executable, "-m", "pytest", "--basetemp", tmp_path / "temporary"],
        cwd=project,
        env=os.environ | {"SAMTAL_HOME": str(real_home), "SAMTAL_AMQP_URI": "not a URI"},
        capture_output=True,
        text=True,
        check=False,
    )

    assert "2 passed" in done.stdout, done.stdout + done.stderr
    assert not real_home.exists()
