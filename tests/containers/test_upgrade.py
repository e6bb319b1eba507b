"""No request fails during an upgrade that follows docs/operating/upgrade.md."""

import re
import subprocess
import threading
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from tests.containers.site import BRANCH, DAY, YEAR, Caller, Failed, Site
from tests.process import PROJECT, eventually

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]
BOARD = f"/metrics/goals/conversations?unit={BRANCH}&year={YEAR}"
REPORT = {"unit": BRANCH, "arena": "door", "held_on": DAY, "count": 1}
JOIN = {"unit": BRANCH, "joined_on": "2025-04-05", "source": "digital", "name": "Kim Öst"}
REQUESTS: dict[str, tuple[str, Any]] = {
    "membership": ("/membership/members", JOIN),
    "campaign": ("/campaign/conversations", REPORT),
    "training": ("/training/courses", None),
    "metrics": (BOARD, None),
}
"""One sample request per service, as (path, body). The body is None for a GET."""


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    """An installation of the last release."""
    released = tmp_path / "released"
    released.mkdir()
    git = ["git", "-C", str(PROJECT)]
    describe = [*git, "describe", "--tags", "--abbrev=0"]
    tag = subprocess.run(describe, capture_output=True, text=True, check=True).stdout.strip()
    archive = subprocess.run([*git, "archive", tag], capture_output=True, check=True).stdout
    subprocess.run(["tar", "-x", "-C", released], input=archive, check=True)
    with Site.cloned(tmp_path, released) as site:
        site.compose("build")
        eventually(lambda: is_started(site), "the last release has started", 600)
        site.copy(PROJECT)
        yield site


def is_started(site: Site) -> bool:
    """Start any stopped containers and return whether the services respond.

    On a slow machine, the old release's health checks may time out.
    """
    try:
        site.compose("up", "--detach", "--no-recreate")
        caller = Caller(site)
        return all(caller.get(path).ok for path, body in REQUESTS.values() if body is None)
    except (Failed, OSError):
        return False


@contextmanager
def under_load(caller: Caller) -> Iterator[Counter[tuple[str, int]]]:
    """Send requests to each service during the block, and count the response statuses."""
    statuses: Counter[tuple[str, int]] = Counter()
    is_over = threading.Event()

    def send(service: str) -> None:
        path, body = REQUESTS[service]
        while not is_over.wait(0.05):
            response = caller.get(path) if body is None else caller.post(path, body)
            statuses[service, response.status_code] += 1

    with ThreadPoolExecutor(len(REQUESTS)) as threads:
        senders = [threads.submit(send, service) for service in REQUESTS]
        try:
            yield statuses
        finally:
            is_over.set()
    for sender in senders:
        sender.result()


def test_no_request_fails_while_every_service_is_upgraded(site: Site) -> None:
    document = (PROJECT / "docs/operating/upgrade.md").read_text(encoding="utf-8")
    listing = document.split("```")[1]
    command = f"docker compose --project-name samtal-test {files_of(site)}"
    script = re.sub(r"docker compose(?= )", command, listing)
    caller = Caller(site)
    old = site.containers("campaign")
    with under_load(caller) as statuses:
        result = subprocess.run(
            ["bash", "-euc", script],
            cwd=site.folder,
            env=site.env,
            capture_output=True,
            text=True,
            check=False,
        )
    assert result.returncode == 0, result.stderr[-5000:]
    assert site.containers("campaign") != old
    expected = {service: 200 if body is None else 201 for service, (_, body) in REQUESTS.items()}
    assert set(statuses) == set(expected.items()), statuses
    caller.await_count(statuses["campaign", 201])


def files_of(site: Site) -> str:
    return " ".join(f"--file {name}" for name in site.files)
