"""Tests that excess requests are rejected quickly and slow clients delay no others."""

import json
import select
import socket
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import closing
from itertools import islice
from uuid import uuid4

import psycopg2
import pytest
import requests

from infra.config import SERVICES
from infra.transport.api import admission
from tests.conftest import System
from tests.servers import PostgresServer
from tests.support import fork_server
from tests.support.process import ServiceProcess, eventually
from tests.support.slow_clients import connect, send_one_byte, stalled_connections

pytestmark = [pytest.mark.slow, pytest.mark.extended]

EXCESS = 100


@pytest.fixture(scope="module")
def alone(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServiceProcess]:
    """An embedded instance used only by this module's tests."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("overload"))
    yield running
    running.close()


def raw_report(running: ServiceProcess, unit: str = "1280") -> bytes:
    """Return the raw bytes of an HTTP request that logs a conversation."""
    conversation = {"id": str(uuid4()), "unit": unit, "arena": "door", "held_on": "2026-05-04"}
    body = json.dumps(conversation).encode()
    head = (
        "POST /conversations HTTP/1.1\r\nHost: here\r\nContent-Type: application/json\r\n"
        f"Authorization: Bearer {running.token()}\r\nContent-Length: {len(body)}\r\n\r\n"
    )
    return head.encode() + body


def status(client: socket.socket) -> int:
    return int(client.recv(4096).split(b" ", 2)[1])


def answered(clients: list[socket.socket]) -> list[socket.socket]:
    return select.select(clients, [], [], 0)[0]


@pytest.mark.parametrize("system", ["real"], indirect=True)
def test_requests_above_limit_are_rejected_immediately_with_503(
    system: System, databases: PostgresServer
) -> None:
    campaign = system.running["campaign"]
    url = campaign.url("campaign")
    with closing(psycopg2.connect(databases.url("campaign"))) as holding:
        holding.cursor().execute("LOCK TABLE conversation")
        with stalled_connections(
            url, admission.MAX_RUNNING + admission.MAX_QUEUE + EXCESS, raw_report(campaign)
        ) as clients:
            refused = eventually(lambda: answered(clients), "requests are refused")
            assert requests.get(f"{url}/health/live", timeout=90).ok
            assert requests.get(f"{url}/health/ready", timeout=90).ok
            assert campaign.call("GET", "campaign", "/areas?limit=1").ok
            holding.rollback()
            answers = {client: client.recv(4096) for client in clients}
    for client in refused:
        assert b" 503 " in answers[client].splitlines()[0]
        assert b"Retry-After: 1" in answers[client]
        assert b"The service is at capacity" in answers[client]
    served = [answer for answer in answers.values() if answer.startswith(b"HTTP/1.1 20")]
    assert len(served) >= admission.MAX_RUNNING + admission.MIN_QUEUE
    # All requests are identical, so one creates the conversation and the rest are replays.
    created = [answer for answer in answers.values() if b" 201 " in answer.splitlines()[0]]
    assert len(created) == 1


@pytest.mark.parametrize("sent", [0, 1, 40, -5])
def test_thousand_slow_clients_do_not_delay_others(alone: ServiceProcess, sent: int) -> None:
    with stalled_connections(alone.url("campaign"), 1000, raw_report(alone)[:sent]) as clients:
        times = []
        for _ in range(20):
            assert send_one_byte(clients[:50], b"") == 0
            answer = alone.call("GET", "campaign", "/conversations?limit=1")
            assert answer.status_code == 200
            times.append(answer.elapsed.total_seconds())
    assert min(times) < 0.5


@pytest.mark.parametrize("is_json", [False, True])
def test_truncated_body_returns_400(alone: ServiceProcess, is_json: bool) -> None:
    whole = raw_report(alone)
    with connect(alone.url("campaign")) as client:
        client.sendall(whole.replace(b"Length: ", b"Length: 1") if is_json else whole[:-5])
        client.shutdown(socket.SHUT_WR)
        assert status(client) == 400
    assert "request_failed" not in alone.log.read_text(encoding="utf-8")


def batch_of_reports() -> dict[str, object]:
    raw_report = {"unit": "1280", "arena": "door", "held_on": "2026-05-04"}
    return {"items": [{"id": str(uuid4()), **raw_report} for _ in range(100)]}


@pytest.mark.parametrize("system", ["real"], indirect=True)
def test_excess_batches_get_503_while_small_requests_flow(
    system: System, databases: PostgresServer
) -> None:
    excess = 6
    with (
        ThreadPoolExecutor(admission.MAX_HEAVY + excess) as senders,
        closing(psycopg2.connect(databases.url("campaign"))) as holding,
    ):
        holding.cursor().execute("LOCK TABLE conversation")
        sent = [
            senders.submit(system.call, "POST", "campaign", "/conversations/batch", body)
            for body in [batch_of_reports() for _ in range(admission.MAX_HEAVY + excess)]
        ]
        assert system.call("GET", "campaign", "/areas?limit=1").status_code == 200
        refused = [future.result() for future in islice(as_completed(sent), excess)]
        holding.rollback()
    assert {(response.status_code, response.headers["Retry-After"]) for response in refused} == {
        (503, "1")
    }
    stored = [future.result().json()["created"] for future in sent if future.result().ok]
    assert stored == [100] * admission.MAX_HEAVY
