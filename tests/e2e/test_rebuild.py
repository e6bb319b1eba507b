"""Tests rebuilding the goal counters from events, including under load and crashes."""

import re
import shutil
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from tests.conftest import System, real_environment
from tests.e2e import scripted
from tests.samtal import in_process
from tests.servers import free_ports
from tests.support import fork_server
from tests.support.databases import copy_empty_file
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.slow

UNITS = ("1280", "0114", "2584", "1480", "0180")
YEAR = 2023
BATCH_SIZE = 50


def report_batch(count: int, size: int = BATCH_SIZE) -> dict[str, Any]:
    """Return a batch of `size` conversation reports, spread over branches and days."""
    items = [
        {
            "id": str(uuid4()),
            "unit": UNITS[n % len(UNITS)],
            "arena": "door",
            "held_on": f"{YEAR}-{n % 12 + 1:02}-{n % 28 + 1:02}",
            "count": count,
        }
        for n in range(size)
    ]
    return {"items": items}


def load(system: System, batches: int) -> None:
    for _ in range(batches):
        response = system.call("POST", "campaign", "/conversations/batch", report_batch(2))
        assert response.json()["created"] == BATCH_SIZE


def register_members(system: System, count: int) -> None:
    for number in range(count):
        body = {
            "unit": UNITS[number % len(UNITS)],
            "joined_on": f"{YEAR}-04-05",
            "source": "digital",
            "name": "Kim Öst",
        }
        assert system.call("POST", "membership", "/members", body).status_code == 201


def boards(system: System) -> dict[str, Any]:
    """Return the goals of the party, a district and the branches with reports."""
    return {
        unit: system.call("GET", "metrics", f"/goals?unit={unit}&year={YEAR}").json()["goals"]
        for unit in ("SE", "skane", *UNITS)
    }


def conversations(system: System) -> int:
    payload = system.call("GET", "metrics", f"/goals/conversations?unit=SE&year={YEAR}").json()
    value: int = payload["value"]
    return value


def begin(running: System | ServiceProcess) -> dict[str, Any]:
    """Start a rebuild and return its status."""
    response = running.call("POST", "metrics", "/rebuild", {"id": str(uuid4())})
    assert response.status_code == 201, response.text
    payload: dict[str, Any] = response.json()
    return payload


def rebuild_status(running: System | ServiceProcess) -> dict[str, Any]:
    response = running.call("GET", "metrics", "/rebuild")
    assert response.status_code == 200, response.text
    payload: dict[str, Any] = response.json()
    return payload


def ended(running: System | ServiceProcess) -> dict[str, Any]:
    """Wait for the running rebuild to end and return its final status."""

    def over() -> dict[str, Any] | None:
        payload = rebuild_status(running)
        return payload if payload["state"] != "running" else None

    payload: dict[str, Any] = eventually(over, "the rebuild ends")
    return payload


def heads(system: System) -> dict[str, int]:
    paths = dict.fromkeys(SERVICES, "/events?after=9007199254740990")
    return {name: system.call("GET", name, path).json()["head"] for name, path in paths.items()}


@contextmanager
def watched(system: System) -> Iterator[list[tuple[int, Any]]]:
    """Poll the party's conversation count during the block and record each response."""
    seen: list[tuple[int, Any]] = []
    over = threading.Event()

    def watch() -> None:
        address = f"{system.url('metrics')}/goals/conversations?unit=SE&year={YEAR}"
        headers = {"Authorization": f"Bearer {system.token()}"}
        with requests.Session() as http:
            while not over.wait(0.05):
                response = http.get(address, headers=headers, timeout=30)
                seen.append((response.status_code, response.json().get("value")))

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield seen
    finally:
        over.set()
        thread.join()


@pytest.mark.extended
def test_rebuild_command_reproduces_same_goal_values(real: System) -> None:
    load(real, 1)
    register_members(real, 5)
    real.settle()
    before = boards(real)
    published = heads(real)
    counted = counted_heads(real)
    output = in_process.operate(real.running["metrics"], "rebuild").stdout
    match = re.search(r"Rebuilt from (\d+) events\.", output)
    assert match
    assert counted <= int(match[1]) <= counted_heads(real)
    payload = rebuild_status(real)
    assert payload["state"] == "done"
    assert payload["error"] is None
    for source in payload["sources"]:
        assert source["position"] >= published[source["source"]]
    assert boards(real) == before
    for name, head in published.items():
        news = real.call("GET", name, f"/events?after={head}").json()["items"]
        assert news == []


def test_reports_sent_during_rebuild_are_counted_once(system: System) -> None:
    load(system, 2)
    system.settle()
    before = conversations(system)
    sent = 0
    with watched(system) as seen:
        eventually(lambda: seen, "the board is read")
        begin(system)
        while rebuild_status(system)["state"] == "running":
            system.call("POST", "campaign", "/conversations/batch", report_batch(1, 5))
            sent += 5
        assert ended(system)["state"] == "done"
        system.settle()
    assert conversations(system) == before + sent
    assert {code for code, _ in seen} == {200}
    values = [value for _, value in seen]
    assert values[0] >= before
    assert values == sorted(values), "the number never goes back"


@pytest.fixture(params=["embedded", pytest.param("real", marks=pytest.mark.extended)])
def mortal(
    request: pytest.FixtureRequest, tmp_path: Path
) -> Iterator[tuple[System, ServiceProcess, dict[str, int]]]:
    """Yield (system, metrics process that the test may kill, port of each service).

    A rebuild in that process never gets past its first batch.
    """
    script = scripted.with_constant("services.metrics.rebuilds.replay.BATCH_PAUSE_SECONDS", 3600)
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    if request.param == "embedded":
        for name in SERVICES:
            copy_empty_file(name, tmp_path / f"{name}.db")
        running = scripted.start(script, SERVICES, tmp_path, {}, ports)
        system = System(dict.fromkeys(SERVICES, running), "embedded")
    else:
        system = request.getfixturevalue("real")
        ports = {**system.running["metrics"].ports, "metrics": ports["metrics"]}
        env = real_environment(*map(request.getfixturevalue, ("broker", "databases")))
        running = scripted.start(script, ["metrics"], tmp_path, env, ports)
    yield system, running, ports
    running.close()


def test_counters_are_unchanged_when_rebuild_is_killed(
    mortal: tuple[System, ServiceProcess, dict[str, int]], tmp_path: Path
) -> None:
    system, running, ports = mortal
    load(system, 1)
    register_members(system, 5)
    system.settle()
    before = boards(system)
    begun = begin(running)
    eventually(
        lambda: any(s["position"] for s in rebuild_status(running)["sources"]), "it has begun"
    )
    assert system.call("POST", "metrics", "/rebuild", {}).status_code == 409
    replayed = system.call("POST", "metrics", "/rebuild", {"id": begun["id"]})
    assert replayed.status_code == 200
    assert replayed.json()["id"] == begun["id"]
    assert rebuild_status(running)["state"] == "running"
    running.kill()
    env = {name: value for name, value in running.env.items() if name.startswith("SAMTAL_")}
    again = fork_server.start(running.services, tmp_path, env, ports=ports)
    try:
        if system.mode == "embedded":
            system.running = dict.fromkeys(SERVICES, again)
        payload = ended(again)
        assert payload["state"] == "failed"
        assert payload["error"] == "The process that ran it has ended. Nothing was changed."
        assert boards(system) == before
        begin(again)
        assert ended(again)["state"] == "done"
        system.settle()
        assert boards(system) == before
    finally:
        again.close()


def counted_heads(system: System) -> int:
    return sum(heads(system)[name] for name in ("membership", "campaign", "training"))


def test_events_lost_in_restore_are_not_counted_after_rebuild(
    tmp_path: Path,
) -> None:
    home = tmp_path / "home"
    backup = tmp_path / "campaign.db"
    running = fork_server.start(SERVICES, home)
    try:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        load(system, 1)
        system.settle()
        backed_up = conversations(system)
        running.stop()
        copy_database(home / "campaign.db", backup)
        running = fork_server.start(SERVICES, home, ports=running.ports)
        system.running = dict.fromkeys(SERVICES, running)
        load(system, 2)  # The restore will lose these reports.
        system.settle()
        counted = conversations(system)
        assert counted == 3 * backed_up
        running.stop()
        copy_database(backup, home / "campaign.db")
        running = fork_server.start(SERVICES, home, ports=running.ports)
        system.running = dict.fromkeys(SERVICES, running)
        response = system.call("POST", "campaign", "/conversations/batch", report_batch(1))
        assert response.json()["created"] == BATCH_SIZE
        system.settle()
        # Metrics rebuilds by itself, and may already have done so.
        assert conversations(system) - BATCH_SIZE in (counted, backed_up), "the new reports count"
        eventually(lambda: conversations(system) == backed_up + BATCH_SIZE, "metrics has rebuilt")
    finally:
        running.close()


def copy_database(source: Path, target: Path) -> None:
    """Copy a closed SQLite database and its journal files, replacing the target."""
    for path in target.parent.glob(f"{target.name}*"):
        path.unlink()
    for path in source.parent.glob(f"{source.name}*"):
        shutil.copy(path, target.parent / path.name.replace(source.name, target.name))
