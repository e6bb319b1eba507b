"""How long one request holds a service: large, malformed and hostile ones.

On a shared machine, the time until `/health/live` answers says little. So this measures the
processor time that the service spends meanwhile, which is the delay on a machine of its own.
"""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import UTC, datetime
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from uuid import uuid4

import orjson

from bench import real
from bench.heavy_requests import Request, heavy_requests
from bench.table import Row
from infra.config import SERVICES
from infra.http.batch import MAX_ITEMS
from infra.http.requests import MAX_BODY, SMALL_BODY
from tests import process
from tests.conftest import System
from tests.process import Running

LIMIT_MS = 100
PHONE_LIKE = "12 34 56 "
"""Text in which the search for telephone numbers takes longest."""

ONE_BYTE_CHUNK = b"1\r\n \r\n"
LAST_CHUNK = b"0\r\n\r\n"


def measure(home: Path) -> dict[str, Any]:
    delays = measure_unusual(home)
    with real.real(home / "real", hosted=SERVICES) as system:
        delays |= measure_heavy(system.services)
    with closing(process.start(SERVICES, home / "embedded")) as running:
        embedded = measure_heavy(System(dict.fromkeys(SERVICES, running), "embedded"))
    return {"delay_ms": delays, "embedded_delay_ms": embedded}


def measure_heavy(system: System) -> dict[str, float]:
    """Handlers and jobs in the same process count too, until the response arrives."""
    delays: dict[str, float] = {}
    for request in heavy_requests():
        system.settle()
        delay, status, body = longest_delay(system.running[request.service], request)
        if status not in (200, 201) or b'"status":"rejected"' in body:
            raise AssertionError(f"{request.path}: {status} {body[:500]!r}")
        if request.name is not None:
            delays[request.name] = max(delay, delays.get(request.name, 0))
    return delays


def measure_unusual(home: Path) -> dict[str, float]:
    delays: dict[str, float] = {}
    # Campaign gets the organisation from membership.
    for service, services in (
        ("membership", ["membership"]),
        ("campaign", ["membership", "campaign"]),
    ):
        running = process.start(services, home / service)
        try:
            for name, (owner, path, body) in requests().items():
                if owner == service:
                    request = Request(name, service, "POST", path, body)
                    # The first request of a kind also compiles statements and reads files.
                    send(running, request)
                    delays[name] = longest_delay(running, request)[0]
        finally:
            running.close()
    return delays


def requests() -> dict[str, tuple[str, str, bytes]]:
    """The service, path and body of each request, by what is unusual about it."""
    today = datetime.now(UTC).date().isoformat()
    conversation = {"unit": "1280", "arena": "door", "held_on": today}
    member = {"unit": "1280", "joined_on": today, "source": "digital", "name": "Anna Andersson"}
    many_fields = {f"x{number}": 1 for number in range(90)}
    units = [many_fields] * 1000
    households = f"/areas/{uuid4()}/households"
    batch, joins = "/conversations/batch", "/members/batch"
    template = {"unit": "SE", "title": "x", "material": PHONE_LIKE * 2000}
    return {
        "unknown fields, without a token": ("membership", "/panel/answers", fields(2000)),
        "unknown fields": ("campaign", "/conversations", fields(SMALL_BODY)),
        "a long text": (
            "campaign",
            "/conversations",
            dumps({**conversation, "logged_by": "1 " * 30_000}),
        ),
        "a long material": ("campaign", "/templates", dumps(template)),
        "many lists": ("campaign", batch, b'{"items":[%s[]]}' % (b"[]," * (MAX_BODY // 4))),
        "many texts": ("campaign", households, dumps({"references": [PHONE_LIKE * 7] * 900})),
        "a bad edition": ("membership", "/units/editions", dumps({"units": units})),
        "a bad batch": ("campaign", batch, dumps({"items": [many_fields] * MAX_ITEMS})),
        "chunks of one byte": ("campaign", batch, ONE_BYTE_CHUNK * 500_000 + LAST_CHUNK),
        "a batch of conversations": (
            "campaign",
            batch,
            dumps({"items": [conversation] * MAX_ITEMS}),
        ),
        "a batch of members": ("membership", joins, dumps({"items": [member] * MAX_ITEMS})),
    }


def fields(size: int) -> bytes:
    """An object with as many fields as fit into `size` bytes."""
    return dumps({f"{number:05}": 1 for number in range(size // 12)})


def dumps(value: Any) -> bytes:
    return json.dumps(value).encode()


def longest_delay(running: Running, request: Request) -> tuple[float, int, bytes]:
    """The most milliseconds that `/health/live` waits during a request, and the response."""
    connection = HTTPConnection("127.0.0.1", running.ports[request.service], timeout=60)
    delays = [time_health(running, connection)]
    with ThreadPoolExecutor(1) as pool:
        response = pool.submit(send, running, request)
        while not response.done():
            delays.append(time_health(running, connection))
    connection.close()
    return round(max(delays), 1), *response.result()


def send(running: Running, request: Request) -> tuple[int, bytes]:
    """The status and body of the response. A request's body is sent as JSON unless it is bytes."""
    body = request.body if isinstance(request.body, bytes | None) else orjson.dumps(request.body)
    headers = {"Content-Type": "application/json"}
    if request.has_token:
        headers["Authorization"] = f"Bearer {running.token()}"
    if request.reads_personal_data:
        headers["X-Purpose"] = "Measuring"
    if body and body.endswith(LAST_CHUNK):
        headers["Transfer-Encoding"] = "chunked"
    connection = HTTPConnection("127.0.0.1", running.ports[request.service], timeout=300)
    connection.request(request.method, request.path, body, headers)
    response = connection.getresponse()
    content = response.read()
    connection.close()
    return response.status, content


def time_health(running: Running, connection: HTTPConnection) -> float:
    before = busy_ms(running)
    connection.request("GET", "/health/live")
    connection.getresponse().read()
    return busy_ms(running) - before


def busy_ms(running: Running) -> float:
    """Milliseconds that the thread with the event loop has worked."""
    schedule = Path(f"/proc/{running.process.pid}/schedstat").read_text(encoding="utf-8")
    return int(schedule.split()[0]) / 1e6


def rows(results: dict[str, Any]) -> Iterator[Row]:
    for key, label in (
        ("delay_ms", "One large request delays the others"),
        ("embedded_delay_ms", "… embedded, with the handlers of all five services"),
    ):
        name, delay = max(results[key].items(), key=lambda item: float(item[1]))
        yield Row(label, f"at most {delay:g} ms ({name})", f"under {LIMIT_MS} ms", delay < LIMIT_MS)
