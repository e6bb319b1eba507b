"""Tests the RPC methods through a plain nameko proxy and in embedded mode."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any
from uuid import uuid4

from services.metrics.programme.goals import GOALS
from tests import fork_server
from tests.conftest import System
from tests.process import TIMEOUT_SECONDS
from tests.servers import RabbitServer

CLIENT = Path(__file__).parent / "rpc_client.py"


Call = tuple[str | None, str, str, list[Any]]
"""A token, a service, a method and its arguments."""


def rpc(broker: RabbitServer, *calls: Call) -> list[dict[str, Any]]:
    """Make the RPC calls through a plain nameko proxy and return one dict per call.

    The dict of a successful call has the key `result`. The dict of a failed call has the keys
    `error` and `value`.
    """
    result = subprocess.run(
        [sys.executable, str(CLIENT), broker.uri, *map(json.dumps, calls)],
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    return [json.loads(line) for line in result.stdout.splitlines()]


def report(unit: str = "1280") -> dict[str, Any]:
    return {"id": str(uuid4()), "unit": unit, "arena": "phone", "held_on": "2026-05-04"}


def test_all_rpc_methods_work_through_plain_nameko_proxy(
    real: System, broker: RabbitServer
) -> None:
    token, member = real.token(), str(uuid4())
    answers = rpc(
        broker,
        (token, "membership", "get_unit", ["1280"]),
        (token, "membership", "list_units", []),
        (token, "campaign", "log_conversations", [[report(), {"unit": 5}]]),
        (token, "training", "get_obligations", [member]),
        (token, "metrics", "get_goals", ["SE", 2025]),
    )
    unit, listed, logged, obligations, board = (answer["result"] for answer in answers)
    assert unit == real.call("GET", "membership", "/units/1280").json()
    assert unit in listed["items"]
    assert len(listed["items"]) >= 322
    assert (logged["created"], logged["rejected"]) == (1, 1)
    assert obligations["items"] == []
    assert (board["unit"], board["year"]) == ("SE", 2025)
    over_http = real.call("GET", "metrics", "/goals?unit=SE&year=2025").json()
    assert board["goals"] == over_http["goals"]


def test_rpc_call_without_permission_is_refused(real: System, broker: RabbitServer) -> None:
    batch = [report()]
    nobody, forged, reading, elsewhere = rpc(
        broker,
        (None, "metrics", "get_goals", ["SE", 2025]),
        ("forged", "metrics", "get_goals", ["SE", 2025]),
        (real.token("campaign:read"), "campaign", "log_conversations", [batch]),
        (real.token("campaign:write", "0114"), "campaign", "log_conversations", [batch]),
    )
    assert nobody["error"] == "Unauthorized"
    assert forged["error"] == "Unauthorized"
    assert reading["error"] == "Forbidden"
    answer = elsewhere["result"]
    assert (answer["created"], answer["rejected"]) == (0, 1)
    assert "unit" in answer["results"][0]["errors"]


def test_invalid_rpc_arguments_return_errors(real: System, broker: RabbitServer) -> None:
    token = real.token()
    *refused, good = rpc(
        broker,
        (token, "metrics", "get_goals", ["SE", "many"]),
        (token, "metrics", "get_goals", [{"a": 1}, 2025]),
        (token, "campaign", "log_conversations", ["none"]),
        (token, "metrics", "get_goals", [1, 2, 3, 4]),
        (token, "metrics", "get_goals", ["SE", 2025]),
    )
    errors = [answer["error"] for answer in refused]
    assert errors == ["Invalid", "Invalid", "Invalid", "IncorrectSignature"]
    assert "result" in good


def test_malformed_rpc_requests_do_not_crash_services(real: System, broker: RabbitServer) -> None:
    poison = Path(__file__).parent / "rpc_poison.py"
    subprocess.run([sys.executable, str(poison), broker.uri], check=True, timeout=TIMEOUT_SECONDS)
    token = real.token()
    for answer in rpc(
        broker,
        (token, "metrics", "get_goals", ["SE", 2025]),
        (token, "campaign", "log_conversations", [[]]),
    ):
        assert "result" in answer
    log = real.running["metrics"].log.read_text(encoding="utf-8")
    assert "rpc_disconnected" not in log


def test_rpc_methods_are_called_directly_in_embedded_mode(tmp_path: Path) -> None:
    script = Path(__file__).parent / "direct_call.py"
    result = fork_server.samtal([str(script), str(tmp_path)], tmp_path, {})
    answers = json.loads(result.stdout.strip().splitlines()[-1])
    assert answers["unit"] == "1280"
    assert answers["board"] == len(GOALS)
    assert answers["created"] == 1
    assert answers["refused"] == ["Forbidden", "Unauthorized"]
