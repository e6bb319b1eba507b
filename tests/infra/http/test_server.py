"""Tests what the web server adds to nameko's."""

import socket
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import eventlet
import pytest
from eventlet.green.http.client import HTTPConnection
from nameko.containers import ServiceContainer

from infra.http import route
from tests.servers import free_ports


class Porter:
    name = "campaign"
    hosts_others = False
    entered: Any
    may_answer: Any

    @route("GET", "/door", None)
    def knock(self) -> dict[str, bool]:
        """Answer when the test allows it."""
        self.entered.send()
        self.may_answer.wait()
        return {"open": True}


def start(port: int) -> ServiceContainer:
    container = ServiceContainer(Porter, {"WEB_SERVER_ADDRESS": f"127.0.0.1:{port}"})
    container.start()
    return container


@pytest.fixture
def port(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[int]:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    Porter.entered, Porter.may_answer = eventlet.Event(), eventlet.Event()
    with eventlet.Timeout(60):
        yield free_ports(1)[0]


def test_second_server_on_one_port_is_refused(port: int) -> None:
    first = start(port)
    with pytest.raises(OSError, match="in use"):
        start(port)
    first.stop()


def test_stop_answers_the_running_request_and_refuses_others(port: int) -> None:
    container, client = start(port), HTTPConnection("127.0.0.1", port)
    client.request("GET", "/door")
    Porter.entered.wait()
    stopping = eventlet.spawn(container.stop)
    while is_listening(port):
        eventlet.sleep(0.01)
    Porter.may_answer.send()
    assert client.getresponse().read() == b'{"open":true}'
    client.close()
    stopping.wait()


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
