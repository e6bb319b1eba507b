"""The log: every line whole, known, and to be followed by a request's id."""

import json
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from infra.config import SERVICES
from samtal.published.log_events import LOG_EVENTS
from tests.conftest import IN_BOTH_MODES, System
from tests.fork_server import samtal
from tests.process import PROJECT, eventually


def logs(system: System) -> list[str]:
    """The files that the services log to."""
    return sorted({str(running.log) for running in system.running.values()})


def register_club(system: System) -> tuple[str, str]:
    """A unit more, which all services hear of: its code, and the id of the request."""
    code = f"1280-{uuid4().hex[:8]}"
    body = {"code": code, "name": "Klubb", "kind": "club", "parent": "1280"}
    answer = system.call("POST", "membership", "/units", body)
    assert answer.status_code == 201, answer.text
    return code, answer.headers["X-Request-Id"]


def followed(system: System, correlation: str) -> list[dict[str, Any]]:
    """What `samtal logs follow` shows of a request, if anything."""
    done = samtal(["logs", "follow", correlation, *logs(system)], Path(), {}, ok=None)
    return [json.loads(line) for line in done.stdout.splitlines()]


@IN_BOTH_MODES
def test_one_post_is_followed_through_all_four_services(system: System) -> None:
    _, correlation = register_club(system)
    eventually(
        lambda: {line["service"] for line in followed(system, correlation)} == set(SERVICES),
        "all four tell of it",
    )
    first, *others = followed(system, correlation)
    assert (first["event"], first["status"], first["caller"]) == ("request_answered", 201, "test")
    assert (first["unit"], first["route"]) == ("SE", "/units")
    assert first["ms"] > 0
    assert {line["event"] for line in others} == {"events_handled"}
    assert [line["timestamp"] for line in others] == sorted(line["timestamp"] for line in others)


def test_a_request_is_followed_as_its_lines_come(system: System) -> None:
    _, correlation = register_club(system)
    command = [sys.executable, "-m", "samtal", "logs", "follow", correlation]
    wanted = {"event": "request_answered", "service": "campaign", "correlation_id": correlation}
    lines = ["no JSON", f"{{{correlation}", json.dumps({**wanted, "correlation_id": "another"})]
    lines += [f"campaign-1  | {json.dumps(wanted)}"]
    with subprocess.Popen(
        command, cwd=PROJECT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as done:
        assert done.stdin is not None
        assert done.stdout is not None
        done.stdin.write("\n".join(lines) + "\n")
        done.stdin.flush()
        # While the input is still open.
        assert json.loads(done.stdout.readline()) == wanted
        done.stdin.close()
        assert done.wait(90) == 0


def test_an_id_that_no_line_tells_of_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "log").write_text("{}\n", encoding="utf-8")
    done = samtal(["logs", "follow", "nobody", str(tmp_path / "log")], tmp_path, {}, ok=False)
    assert "No log line belongs to nobody" in done.stderr


def speak_no_http(system: System) -> None:
    """As whoever looks for open ports."""
    address = ("127.0.0.1", system.running["membership"].ports["membership"])
    with socket.create_connection(address, timeout=90) as connection:
        connection.sendall(b"\x00\x01\x02 nonsense\r\n\r\n")
        connection.recv(1000)


@IN_BOTH_MODES
@pytest.mark.parametrize("path", ["/nothing", "/units/nowhere", "/health/live"])
def test_every_line_is_whole_and_of_a_known_event(system: System, path: str) -> None:
    system.call("GET", "membership", path)
    speak_no_http(system)
    for name in logs(system):
        for text in Path(name).read_text(encoding="utf-8").splitlines():
            line = json.loads(text)
            assert line["event"] in LOG_EVENTS
            assert {"timestamp", "level", "replica"} <= line.keys()
            assert "service" in line or line["event"] in ("shutdown_started", "shutdown_completed")
            assert None not in line.values()
