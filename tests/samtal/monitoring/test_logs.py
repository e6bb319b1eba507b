"""Tests the format of log lines and following a request through the logs by its id."""

import json
import socket
import subprocess
import sys
from pathlib import Path
from uuid import uuid4

import pytest

from infra.config import SERVICES
from samtal.monitoring.log_events import LOG_EVENTS
from tests.conftest import System
from tests.samtal.in_process import samtal
from tests.samtal.monitoring.log_files import followed, logs
from tests.support.process import PROJECT, eventually


def register_club(system: System) -> tuple[str, str]:
    """Register a club, which publishes an event that all services handle.

    Returns the club's code and the request id.
    """
    code = f"1280-{uuid4().hex[:8]}"
    body = {"code": code, "name": "Klubb", "kind": "club", "parent": "1280"}
    response = system.call("POST", "membership", "/units", body)
    assert response.status_code == 201, response.text
    return code, response.headers["X-Request-Id"]


def test_request_is_traced_through_all_services(system: System) -> None:
    _, correlation = register_club(system)
    eventually(
        lambda: {line["service"] for line in followed(system, correlation)} == set(SERVICES),
        "all four tell of it",
    )
    lines = followed(system, correlation)
    first, committed, *others = lines
    assert first["event"] == "request_answered"
    assert first["status"] == 201
    assert first["caller"] == "test"
    assert first["caller_unit"] == "SE"
    assert "unit" not in first
    assert first["route"] == "/units"
    assert first["ms"] > 0
    assert committed["event"] == "events_committed"
    assert committed["type"] == "membership.unit_registered.v1"
    assert {(line["event"], line["type"]) for line in others} == {
        ("events_handled", committed["type"])
    }
    assert [line["timestamp"] for line in lines] == sorted(line["timestamp"] for line in lines)


@pytest.mark.slow
def test_follow_command_prints_only_lines_with_given_correlation_id() -> None:
    correlation = uuid4().hex
    command = [sys.executable, "-m", "samtal", "logs", "follow", correlation]
    expected = {"event": "request_answered", "service": "campaign", "correlation_id": correlation}
    lines = ["no JSON", f"{{{correlation}", json.dumps({**expected, "correlation_id": "another"})]
    lines += [f"campaign-1  | {json.dumps(expected)}"]
    with subprocess.Popen(
        command, cwd=PROJECT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as result:
        assert result.stdin is not None
        assert result.stdout is not None
        result.stdin.write("\n".join(lines) + "\n")
        result.stdin.flush()
        # The line must be printed while stdin is still open.
        assert json.loads(result.stdout.readline()) == expected
        result.stdin.close()
        assert result.wait(90) == 0


@pytest.mark.slow
def test_piped_lines_are_sorted_by_their_start() -> None:
    about = {"correlation_id": "join", "level": "info", "service": "membership"}
    lines = [
        {"timestamp": "2026-03-03T10:00:02.000000Z", "event": "mail_sent", "kind": "welcome"},
        {"timestamp": "2026-03-03T10:00:01.000000Z", "event": "events_committed"},
        {"timestamp": "2026-03-03T10:00:01.200000Z", "event": "request_answered", "ms": 300},
    ]
    piped = "\n".join(f"membership-1  | {json.dumps(about | line)}" for line in lines)
    command = [sys.executable, "-m", "samtal", "logs", "follow", "--text", "join"]
    printed = subprocess.check_output(command, cwd=PROJECT, input=piped, text=True)
    assert [line.split() for line in printed.splitlines()] == [
        ["10:00:00.900", "membership", "request_answered", "ms=300"],
        ["10:00:01.000", "membership", "events_committed"],
        ["10:00:02.000", "membership", "mail_sent", "kind=welcome"],
    ]


def test_line_that_was_saved_twice_is_shown_once(tmp_path: Path) -> None:
    line = json.dumps({"correlation_id": "join", "event": "mail_sent"})
    first = f"2026-03-03T10:00:02.000000001Z {line}"
    second = f"2026-03-03T10:00:02.000000002Z {line}"
    (tmp_path / "log").write_text(f"mail-1  | {first}\nmail-1    | {first}\nmail-1    | {second}")
    result = samtal(["logs", "follow", "join", str(tmp_path / "log")], tmp_path, {})
    assert result.stdout.count("mail_sent") == 2


def test_request_id_without_log_lines_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "log").write_text("{}\n", encoding="utf-8")
    result = samtal(["logs", "follow", "nobody", str(tmp_path / "log")], tmp_path, {}, ok=False)
    assert "No log line belongs to nobody" in result.stderr


@pytest.mark.slow
@pytest.mark.parametrize("files", [[], ["/dev/null"]])
def test_empty_input_is_not_reported_as_a_missing_request(files: list[str]) -> None:
    command = [sys.executable, "-m", "samtal", "logs", "follow", "join", *files]
    result = subprocess.run(
        command, cwd=PROJECT, input="", capture_output=True, text=True, check=False
    )
    assert result.returncode == 1
    assert "No log line belongs" not in result.stderr
    assert "docker compose logs --no-color | samtal logs follow join" in result.stderr


def speak_no_http(system: System) -> None:
    """Send non-HTTP bytes to the membership port, as a port scanner would."""
    address = ("127.0.0.1", system.running["membership"].ports["membership"])
    with socket.create_connection(address, timeout=90) as connection:
        connection.sendall(b"\x00\x01\x02 nonsense\r\n\r\n")
        connection.recv(1000)


def test_only_documented_json_events_are_logged(system: System) -> None:
    for path in ("/nothing", "/units/nowhere", "/health/live"):
        system.call("GET", "membership", path)
    speak_no_http(system)
    for name in logs(system):
        for text in Path(name).read_text(encoding="utf-8").split("\n")[:-1]:
            line = json.loads(text)
            assert line["event"] in LOG_EVENTS
            assert {"timestamp", "level", "service", "replica"} <= line.keys()
            assert None not in line.values()
