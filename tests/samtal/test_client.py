"""Tests how the CLI's HTTP client retries an unreachable or overloaded service."""

import socket
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from types import SimpleNamespace

import pytest

from infra import config
from samtal import client as module
from samtal.client import RETRY_DELAYS_SECONDS, Client, Refused, Unreachable
from tests.servers import free_ports
from tests.support.process import TOKEN_KEY

RETRY_AFTER_SECONDS = 3


class Answering(BaseHTTPRequestHandler):
    """Refuses `/heavy` as an overloaded service does, and answers other paths with `{}`."""

    busy_responses = 0

    def do_GET(self) -> None:
        if self.path == "/heavy" and Answering.busy_responses:
            Answering.busy_responses -= 1
            self.send_response(503)
            self.send_header("Retry-After", str(RETRY_AFTER_SECONDS))
        elif self.path == "/moved":
            self.send_response(301)
            self.send_header("Location", "/")
        else:
            self.send_response(200)
        self.end_headers()
        self.wfile.write(b"{}")

    def log_message(self, *_: object) -> None:
        """Suppress request logging."""


class Metrics:
    """A fake metrics service that records the client's retry delays.

    The `back_after` attribute is the number of delays after which the service starts responding.
    `meanwhile` runs during each delay, in place of the client's other threads.
    """

    def __init__(self, port: int) -> None:
        self.port = port
        self.slept = list[float]()
        self.back_after = 0
        self.meanwhile: Callable[[], object] = lambda: None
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
        self.meanwhile()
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
    with pytest.raises(Unreachable, match=r"Start it with: samtal run$"):
        client.get("metrics", "/goals")
    assert sum(metrics.slept) < 0.5


@pytest.mark.usefixtures("metrics")
def test_remedy_names_the_service_in_real_mode() -> None:
    client = Client(replace(config.load(), amqp_uri="amqp://broker"), ["metrics:read"])
    with pytest.raises(Unreachable, match="Start it with: samtal run metrics"):
        client.get("metrics", "/goals")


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


def test_client_retries_after_retry_after_while_other_requests_complete(
    client: Client, metrics: Metrics
) -> None:
    Answering.busy_responses = 20
    metrics.meanwhile = lambda: client.get("metrics", "/goals")
    with metrics.up():
        assert client.get("metrics", "/heavy") == {}
    assert metrics.slept == [RETRY_AFTER_SECONDS] * 20


def test_client_gives_up_on_503_without_progress(client: Client, metrics: Metrics) -> None:
    Answering.busy_responses = 20
    with metrics.up(), pytest.raises(Refused, match="503"):
        client.get("metrics", "/heavy")
    assert metrics.slept == [3, 3, 3, 3, 3, 4]


def test_client_does_not_repeat_request_that_timed_out(
    client: Client, metrics: Metrics, monkeypatch: pytest.MonkeyPatch
) -> None:
    with metrics.up():
        client.get("metrics", "/goals")
    monkeypatch.setattr(module, "CONNECT_READ_TIMEOUTS", (3.0, 0.05))
    silent = socket.create_server(("127.0.0.1", metrics.port))
    with silent, pytest.raises(Unreachable, match="timed out"):
        client.post("metrics", "/heavy", {})
    assert metrics.slept == []


def test_redirect_is_a_refusal(metrics: Metrics) -> None:
    with metrics.up(), pytest.raises(Refused, match="301"):
        Client(config.load(), []).get("metrics", "/moved")
