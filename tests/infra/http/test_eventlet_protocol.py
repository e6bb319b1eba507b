"""Tests for the limits on slow clients and on connections waiting for a request."""

from collections.abc import Callable
from io import BytesIO
from typing import Any

import eventlet
import pytest

from infra.http import eventlet_protocol
from infra.http.eventlet_protocol import BodyReader, PendingRequests


class Connection:
    disconnected = False

    def disconnect(self) -> None:
        self.disconnected = True


@pytest.fixture
def connections(monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    monkeypatch.setattr(eventlet_protocol, "MAX_PENDING_REQUESTS", 2)
    return [Connection() for _ in range(3)]


def disconnected(connections: list[Any]) -> list[bool]:
    return [connection.disconnected for connection in connections]


def test_oldest_pending_connection_is_dropped_when_limit_is_exceeded(
    connections: list[Any],
) -> None:
    pending = PendingRequests()
    for connection in connections:
        pending.add(connection)
    assert disconnected(connections) == [True, False, False]


@pytest.mark.parametrize("proceed", [PendingRequests.remove, PendingRequests.add])
def test_connection_is_not_dropped_once_its_request_arrives(
    connections: list[Any], proceed: Callable[[PendingRequests, Any], None]
) -> None:
    pending = PendingRequests()
    pending.add(connections[0])
    pending.add(connections[1])
    proceed(pending, connections[0])
    pending.add(connections[2])
    assert not connections[0].disconnected


def test_pending_connection_is_dropped_after_timeout(
    connections: list[Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    pending = PendingRequests()
    pending.add(connections[0])
    monkeypatch.setattr(eventlet_protocol, "REQUEST_TIMEOUT_SECONDS", 0.0)
    pending.add(connections[1])
    assert disconnected(connections) == [True, False, False]


def test_reading_body_bytewise_does_not_block_other_threads() -> None:
    others: list[int] = []
    eventlet.spawn(others.append, 1)
    reader = BodyReader(BytesIO(b"x" * 1000))
    while reader.read(1):
        pass
    assert others == [1]


def test_body_reader_rejects_overlong_chunk_header() -> None:
    reader = BodyReader(BytesIO(b"5;" + b"x" * 100_000 + b"\r\n"))
    with pytest.raises(OSError, match="too long"):
        reader.readline()
    with pytest.raises(OSError, match="broken"):
        reader.read(1)


def test_error_outside_a_route_shows_no_traceback() -> None:
    def application(*_: object) -> list[bytes]:
        raise RuntimeError("secret")

    with (
        eventlet.listen(("127.0.0.1", 0)) as listener,
        eventlet.connect(listener.getsockname()) as client,
    ):
        client.sendall(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
        eventlet_protocol.serve_connection(
            eventlet_protocol.new_server(listener, application), *listener.accept()
        )
        response = client.makefile("rb").read()
    assert response.startswith(b"HTTP/1.1 500")
    assert b"secret" not in response
