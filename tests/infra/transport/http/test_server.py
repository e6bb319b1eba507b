"""Tests what the web server adds to nameko's."""

import gc
import socket
import weakref
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import eventlet
import pytest
from eventlet.green import threading
from eventlet.green.http.client import HTTPConnection
from nameko.containers import ServiceContainer

from infra.core.errors import Conflict
from infra.service import Service, http
from infra.transport.api.admission import HEAVY_BODY, MAX_HEAVY
from infra.transport.http.batch import Batch, load_items
from tests.servers import free_ports


@dataclass(frozen=True, kw_only=True)
class Parcel:
    weight: int


class Porter:
    name = "campaign"
    hosts_others = False
    find_page = Service.find_page
    entered: Any
    may_answer: Any
    batches: list[weakref.ref[Batch]]

    @http("GET", "/door", None)
    def knock(self) -> dict[str, bool]:
        """Answer when the test allows it."""
        self.entered.send()
        self.may_answer.wait()
        return {"open": True}

    @http("POST", "/parcels", None)
    def deliver(self, body: Batch) -> dict[str, int]:
        """Count the valid parcels when the test allows it. Refuse an empty batch."""
        self.batches.append(weakref.ref(body))
        self.may_answer.wait()
        if not body.items:
            raise Conflict("already_ended", "Nothing to deliver.")
        return {"valid": len(load_items(Parcel, body.items, 1).valid)}


def start(port: int) -> ServiceContainer:
    container = ServiceContainer(Porter, {"WEB_SERVER_ADDRESS": f"127.0.0.1:{port}"})
    container.start()
    return container


@pytest.fixture
def port(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[int]:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    Porter.entered = eventlet.Event()
    Porter.may_answer = eventlet.Event()
    Porter.batches = []
    with eventlet.Timeout(60):
        yield free_ports(1)[0]


def test_second_server_on_one_port_is_refused(port: int) -> None:
    first = start(port)
    with pytest.raises(OSError, match="in use"):
        start(port)
    first.stop()


def test_stop_answers_the_running_request_and_refuses_others(port: int) -> None:
    container = start(port)
    client = HTTPConnection("127.0.0.1", port)
    client.request("GET", "/door")
    Porter.entered.wait()
    stopping = eventlet.spawn(container.stop)
    while is_listening(port):
        eventlet.sleep(0.01)
    Porter.may_answer.send()
    answer = client.getresponse()
    assert answer.read() == b'{"open":true}'
    assert answer.headers["Connection"] == "close"
    client.close()
    stopping.wait()


def send_batch(port: int, items: str) -> HTTPConnection:
    client = HTTPConnection("127.0.0.1", port)
    body = f'{{"items": {items}}}' + " " * HEAVY_BODY
    client.request("POST", "/parcels", body, {"Content-Type": "application/json"})
    return client


def status(client: HTTPConnection) -> int:
    with closing(client):
        return int(client.getresponse().status)


def test_stop_answers_waiting_batches_with_503(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    # Without eventlet's patch, each waiting batch would block the process until it times out.
    monkeypatch.setattr("infra.database.fair_semaphore.Event", threading.Event)
    container = start(port)
    clients = [send_batch(port, "[1]") for _ in range(MAX_HEAVY + 3)]
    while len(Porter.batches) < MAX_HEAVY:
        eventlet.sleep(0.01)
    stopping = eventlet.spawn(container.stop)
    while is_listening(port):
        eventlet.sleep(0.01)
    Porter.may_answer.send()
    assert sorted(map(status, clients)) == [200] * MAX_HEAVY + [503] * 3
    stopping.wait()


@pytest.mark.parametrize(("items", "expected"), [("[]", 409), ('[{"weight": "a"}]', 200)])
def test_errors_free_the_body_without_garbage_collection(
    port: int, items: str, expected: int
) -> None:
    container = start(port)
    Porter.may_answer.send()
    gc.disable()
    try:
        assert status(send_batch(port, items)) == expected
        container.stop()
        assert Porter.batches[0]() is None
    finally:
        gc.enable()


def test_killed_service_stops_listening(port: int) -> None:
    start(port).kill()
    assert not is_listening(port)


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
