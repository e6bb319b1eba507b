"""Tests how the CLI's HTTP client retries an unreachable service."""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from types import SimpleNamespace

import pytest

from infra import config
from samtal import client as module
from samtal.client import RETRY_DELAYS_SECONDS, Client, Unreachable
from tests.process import TOKEN_KEY
from tests.servers import free_ports


class Answering(BaseHTTPRequestHandler):
    """Responds to every GET request with an empty JSON object."""

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"{}")

    def log_message(self, *_: object) -> None:
        """Suppress request logging."""


class Metrics:
    """A fake metrics service that records the client's retry delays.

    The `back_after` attribute is the number of delays after which the service starts responding.
    """

    def __init__(self, port: int) -> None:
        self.port, self.slept, self.back_after = port, list[float](), 0
        self.stack = ExitStack()

    @contextmanager
    def up(self) -> Iterator[None]:
        with HTTPServer(("127.0.0.1", self.port), Answering) as server:
            Thread(target=server.serve_forever, args=(0.01,)).start()
            try:
                yield
            finally:
                server.shutdown()

    def sleep(self, seconds: float) -> None:
        self.slept.append(seconds)
        if len(self.slept) == self.back_after:
            self.stack.enter_context(self.up())


@pytest.fixture
def metrics(monkeypatch: pytest.MonkeyPatch) -> Iterator[Metrics]:
    service = Metrics(free_ports(1)[0])
    monkeypatch.setenv("SAMTAL_METRICS_ADDRESS", f"127.0.0.1:{service.port}")
    monkeypatch.setenv("SAMTAL_TOKEN_KEY", TOKEN_KEY)
    timing = SimpleNamespace(sleep=service.sleep, monotonic=time.monotonic)
    monkeypatch.setattr(module, "time", timing)
    with service.stack:
        yield service


@pytest.fixture
def client(metrics: Metrics) -> Client:
    return Client(config.load(), ["metrics:read"])


def test_client_fails_fast_if_service_was_never_reachable(client: Client, metrics: Metrics) -> None:
    with pytest.raises(Unreachable, match="Start it with: samtal run metrics"):
        client.get("metrics", "/goals")
    assert sum(metrics.slept) < 0.5


def test_client_retries_if_service_was_reachable_before(client: Client, metrics: Metrics) -> None:
    with metrics.up():
        client.get("metrics", "/goals")
    metrics.back_after = 4
    assert client.get("metrics", "/goals") == {}
    assert metrics.slept == list(RETRY_DELAYS_SECONDS[:4])


def test_client_raises_unreachable_after_last_retry(client: Client, metrics: Metrics) -> None:
    with metrics.up():
        client.get("metrics", "/goals")
    with pytest.raises(Unreachable):
        client.get("metrics", "/goals")
    assert metrics.slept == list(RETRY_DELAYS_SECONDS)
