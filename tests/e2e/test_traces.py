"""One POST request produces a single trace across all services."""

import json
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest
import requests
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

from infra import tracing
from infra.config import SERVICES
from infra.core.errors import ConfigError
from tests.conftest import System
from tests.e2e.scripted import start_traced
from tests.samtal.broker_admin import virtual_host
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.support import fork_server
from tests.support.databases import clone_all_databases, copy_empty_file
from tests.support.process import eventually

pytestmark = [pytest.mark.slow, pytest.mark.extended]

TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
CALLER = "00f067aa0ba902b7"


@dataclass
class Traced:
    """The running services under test and the files that receive their trace spans."""

    system: System
    files: list[Path]

    def stop(self) -> list[dict[str, Any]]:
        """Stop the services and return the spans that belong to the test's trace."""
        for running in {id(service): service for service in self.system.running.values()}.values():
            assert running.stop() == 0
        spans = [span for file in self.files for span in json.loads(file.read_text("utf-8"))]
        return [span for span in spans if span["trace"] == TRACE]


@pytest.fixture
def embedded_traced(tmp_path: Path) -> Iterator[Traced]:
    for name in SERVICES:
        copy_empty_file(name, tmp_path / f"{name}.db")
    running, file = start_traced(tmp_path, [*SERVICES], {}, None)
    yield Traced(System(dict.fromkeys(SERVICES, running), "embedded"), [file])
    running.close()


@pytest.fixture
def real_traced(
    tmp_path: Path, broker: RabbitServer, databases: PostgresServer
) -> Iterator[Traced]:
    """The publisher in one process, and its subscribers in another."""
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    with virtual_host(broker, "traced") as uri, ExitStack() as stack:
        env = {"SAMTAL_AMQP_URI": uri, **clone_all_databases(databases, "traced")}
        traced = Traced(System({}, "real"), [])
        for names in (SERVICES[:1], SERVICES[1:]):
            running, file = start_traced(tmp_path, [*names], env, ports)
            stack.callback(running.close)
            traced.system.running |= dict.fromkeys(names, running)
            traced.files.append(file)
        yield traced


def register_club(system: System) -> None:
    """Register a unit in a traced request and wait until all services have stored it."""
    system.settle()
    before = units(system, "membership")
    response = requests.post(
        f"{system.url('membership')}/units",
        json={"code": "1280-traced", "name": "Klubb", "kind": "club", "parent": "1280"},
        headers={
            "Authorization": f"Bearer {system.token()}",
            "traceparent": f"00-{TRACE}-{CALLER}-01",
        },
        timeout=60,
    )
    assert response.status_code == 201, response.text
    assert response.headers["X-Request-Id"] == TRACE
    for name in SERVICES:
        eventually(lambda at=name: units(system, at) == before + 1, f"{name} has heard of it")


def units(system: System, service: str) -> int:
    """Return the number of units that a service has stored."""
    return int(requests.get(f"{system.url(service)}/health/ready", timeout=30).json()["units"])


@pytest.mark.parametrize("mode", ["embedded", "real"])
def test_one_request_produces_one_trace_across_all_services(
    request: pytest.FixtureRequest, mode: str
) -> None:
    traced: Traced = request.getfixturevalue(f"{mode}_traced")
    register_club(traced.system)
    spans = traced.stop()
    assert {span["service"] for span in spans} == {f"samtal-{name}" for name in SERVICES}
    [first] = [span for span in spans if span["parent"] == CALLER]
    assert first["name"] == "POST /units"
    assert first["kind"] == "SERVER"
    assert first["attributes"] == {"http.response.status_code": 201, "samtal.request_id": TRACE}
    children = [span for span in spans if span["parent"] == first["id"]]
    assert {"INSERT outbox", "COMMIT"} <= {span["name"] for span in children}
    of_events = [span for span in children if span["kind"] in ("PRODUCER", "CONSUMER")]
    below = {(span["service"], span["name"]) for span in of_events}
    handled = {(f"samtal-{n}", "handle membership.unit_registered.v1") for n in SERVICES[1:]}
    published = {("samtal-membership", "publish unit_registered")} if mode == "real" else set()
    assert below == handled | published


@pytest.fixture
def collector() -> Iterator[tuple[str, list[bytes]]]:
    """Run a fake trace collector, and yield its URL and the request bodies it receives."""
    sent: list[bytes] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            sent.append(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_: Any) -> None:
            """Suppress the request log."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/v1/traces", sent
        server.shutdown()


def test_spans_are_exported_to_otlp_collector(
    tmp_path: Path, collector: tuple[str, list[bytes]]
) -> None:
    url, sent = collector
    running = fork_server.start(["membership"], tmp_path, {"SAMTAL_TRACES": url})
    try:
        assert running.call("GET", "membership", "/units").ok
        assert running.stop() == 0
    finally:
        running.close()
    resource_spans = [
        one for body in sent for one in ExportTraceServiceRequest.FromString(body).resource_spans
    ]
    about = {
        one.value.string_value
        for span_group in resource_spans
        for one in span_group.resource.attributes
    }
    assert "samtal-membership" in about
    spans = [
        span
        for span_group in resource_spans
        for scope in span_group.scope_spans
        for span in scope.spans
    ]
    assert "GET /units" in {span.name for span in spans}


def test_missing_trace_exporter_raises_config_error(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    missing = "opentelemetry.exporter.otlp.proto.http.trace_exporter"
    monkeypatch.setitem(sys.modules, missing, None)
    with pytest.raises(ConfigError, match="SAMTAL_TRACES needs an extra"):
        tracing.configure(["metrics"], "http://127.0.0.1:1/v1/traces")
