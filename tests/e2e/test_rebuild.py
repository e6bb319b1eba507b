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
from tests import fork_server
from tests.conftest import System, real_environment
from tests.contract.conftest import TIMERS
from tests.example_counts import some
from tests.process import Running, eventually
from tests.servers import PostgresServer, RabbitServer, free_ports

UNITS = ("1280", "0114", "2584", "1480", "0180")
YEAR = 2023


def report(count: int, size: int = 1000) -> dict[str, Any]:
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
        response = system.call("POST", "campaign", "/conversations/batch", report(2))
        assert response.json()["created"] == 1000


def join(system: System, count: int) -> None:
    for number in range(count):
        body = {
            "unit": UNITS[number % len(UNITS)],
            "joined_on": f"{YEAR}-04-05",
            "source": "digital",
            "name": "Kim Öst",
        }
        assert system.call("POST", "membership", "/members", body).status_code == 201


def boards(system: System) -> dict[str, Any]:
    """Return the goals of an evenly spaced sample of units, keyed by unit code."""
    page: dict[str, Any] = {"next": ""}
    units: list[str] = []
    while page["next"] is not None:
        cursor = f"&cursor={page['next']}" if page["next"] else ""
        page = system.call("GET", "membership", f"/units?limit=500{cursor}").json()
        units += [unit["code"] for unit in page["items"]]
    assert len(units) >= 322
    return {
        unit: system.call("GET", "metrics", f"/goals?unit={unit}&year={YEAR}").json()["goals"]
        for unit in some(units)
    }


def conversations(system: System) -> int:
    payload = system.call("GET", "metrics", f"/goals/conversations?unit=SE&year={YEAR}").json()
    value: int = payload["value"]
    return value


def begin(running: System | Running) -> dict[str, Any]:
    """Start a rebuild and return its status."""
    response = running.call("POST", "metrics", "/rebuild", {"id": str(uuid4())})
    assert response.status_code == 201, response.text
    payload: dict[str, Any] = response.json()
    return payload


def status(running: System | Running) -> dict[str, Any]:
    response = running.call("GET", "metrics", "/rebuild")
    assert response.status_code == 200, response.text
    payload: dict[str, Any] = response.json()
    return payload


def ended(running: System | Running) -> dict[str, Any]:
    """Wait for the running rebuild to end and return its final status."""

    def over() -> dict[str, Any] | None:
        payload = status(running)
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
            while not over.wait(0.02):
                response = http.get(address, headers=headers, timeout=30)
                seen.append((response.status_code, response.json().get("value")))

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield seen
    finally:
        over.set()
        thread.join()


def test_rebuild_reproduces_same_goal_values(
    system: System,
) -> None:
    load(system, 2)
    join(system, 20)
    system.settle()
    before, published = boards(system), heads(system)
    begin(system)
    payload = ended(system)
    assert (payload["state"], payload["error"]) == ("done", None)
    for source in payload["sources"]:
        assert source["position"] >= published[source["source"]]
    assert boards(system) == before
    for name, head in published.items():
        news = system.call("GET", name, f"/events?after={head}").json()["items"]
        assert {event["type"] for event in news} <= TIMERS


@pytest.mark.long
def test_reports_sent_during_rebuild_are_counted_once(system: System) -> None:
    load(system, 2)
    system.settle()
    before, sent = conversations(system), 0
    with watched(system) as seen:
        begin(system)
        while status(system)["state"] == "running":
            system.call("POST", "campaign", "/conversations/batch", report(1, 50))
            sent += 50
        assert ended(system)["state"] == "done"
        system.settle()
    assert conversations(system) == before + sent
    assert {code for code, _ in seen} == {200}
    values = [value for _, value in seen]
    assert values[0] >= before
    assert values == sorted(values), "the number never goes back"


@pytest.mark.long
def test_second_rebuild_is_refused_while_first_runs(system: System) -> None:
    load(system, 1)
    system.settle()
    begun = begin(system)
    second = system.call("POST", "metrics", "/rebuild", {})
    assert second.status_code == 409
    again = system.call("POST", "metrics", "/rebuild", {"id": begun["id"]})
    assert (again.status_code, again.json()["id"]) == (200, begun["id"])
    assert ended(system)["state"] == "done"


@pytest.fixture(params=["embedded", "real"])
def mortal(
    request: pytest.FixtureRequest, tmp_path: Path
) -> Iterator[tuple[System, Running, dict[str, int]]]:
    """Yield (system, metrics process that the test may kill, port of each service)."""
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    if request.param == "embedded":
        running = fork_server.start(SERVICES, tmp_path, ports=ports)
        system = System(dict.fromkeys(SERVICES, running), "embedded")
    else:
        system = request.getfixturevalue("real")
        ports = {**system.running["metrics"].ports, "metrics": ports["metrics"]}
        running = fork_server.start(["metrics"], tmp_path, replica_env(request), ports=ports)
    yield system, running, ports
    running.close()


def replica_env(request: pytest.FixtureRequest) -> dict[str, str]:
    broker: RabbitServer = request.getfixturevalue("broker")
    databases: PostgresServer = request.getfixturevalue("databases")
    return real_environment(broker, databases)


@pytest.mark.long
def test_counters_are_unchanged_when_rebuild_is_killed(
    mortal: tuple[System, Running, dict[str, int]], tmp_path: Path
) -> None:
    system, running, ports = mortal
    load(system, 6)
    join(system, 5)
    system.settle()
    before = boards(system)
    begin(running)
    eventually(lambda: any(s["position"] for s in status(running)["sources"]), "it has begun")
    assert status(running)["state"] == "running"
    running.kill()
    env = {name: value for name, value in running.env.items() if name.startswith("SAMTAL_")}
    again = fork_server.start(running.services, tmp_path, env, ports=ports)
    try:
        if system.mode == "embedded":
            system.running = dict.fromkeys(SERVICES, again)
        payload = status(again)
        assert (payload["state"], payload["error"]) == (
            "failed",
            "The process that ran it has ended. Nothing was changed.",
        )
        assert boards(system) == before
        begin(again)
        assert ended(again)["state"] == "done"
        system.settle()
        assert boards(system) == before
    finally:
        again.close()


@pytest.mark.long
def test_rebuild_command_prints_the_number_of_events(system: System) -> None:
    system.settle()
    metrics = system.running["metrics"]
    before = counted_heads(system)
    result = fork_server.samtal(["rebuild"], Path(metrics.env["SAMTAL_HOME"]), metrics.env)
    match = re.search(r"Rebuilt from (\d+) events\.", result.stdout)
    assert match
    assert before <= int(match[1]) <= counted_heads(system)
    assert status(system)["state"] == "done"


def counted_heads(system: System) -> int:
    return sum(heads(system)[name] for name in ("membership", "campaign", "training"))


@pytest.mark.long
def test_events_lost_in_restore_are_not_counted_after_rebuild(
    tmp_path: Path,
) -> None:
    home, backup = tmp_path / "home", tmp_path / "campaign.db"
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
        fork_server.samtal(["begin-epoch", "campaign"], home, {})
        running = fork_server.start(SERVICES, home, ports=running.ports)
        system.running = dict.fromkeys(SERVICES, running)
        response = system.call("POST", "campaign", "/conversations/batch", report(1))
        assert response.json()["created"] == 1000
        system.settle()
        assert conversations(system) == counted + 1000, "none is taken for a lost one"
        fork_server.samtal(["rebuild"], home, running.env)
        assert conversations(system) == backed_up + 1000
    finally:
        running.close()


def copy_database(source: Path, target: Path) -> None:
    """Copy a closed SQLite database and its journal files, replacing the target."""
    for path in target.parent.glob(f"{target.name}*"):
        path.unlink()
    for path in source.parent.glob(f"{source.name}*"):
        shutil.copy(path, target.parent / path.name.replace(source.name, target.name))
