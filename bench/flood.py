"""A load generator for more requests than a service can serve, which notes every answer."""

import asyncio
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from itertools import count
from typing import NamedTuple

import orjson

from bench.load import CONTENT_LENGTH

TIMEOUT_SECONDS = 30
"""How long a client waits for an answer, as docs/calling.md recommends."""

RETRY_AFTER_SECONDS = 1
NO_ANSWER = 0

_numbers = count()


class Request(NamedTuple):
    service: str
    path: str
    body: object = None
    token: str | None = None
    write_method: str = "POST"
    """A request without a body is a GET."""


NewRequest = Callable[[int], Request]
"""Makes a request from a number that no other request has."""


class Probe(NamedTuple):
    """A request that is sent at regular intervals during a flood, each time by a new client."""

    new_request: NewRequest
    interval_seconds: float


class Answer(NamedTuple):
    status: int
    seconds: float
    refusal: bytes
    """The body, unless the request was served."""

    @property
    def is_served(self) -> bool:
        return 200 <= self.status < 300


@dataclass
class Target:
    """The services' own ports, or the gateway's port if `gateway` is set."""

    ports: Mapping[str, int]
    gateway: int | None = None

    def encode(self, request: Request, address: str) -> bytes:
        path = request.path
        if self.gateway and request.service != "access":
            path = f"/{request.service}{path}"
        body = b"" if request.body is None else orjson.dumps(request.body)
        head = f"{request.write_method if body else 'GET'} {path} HTTP/1.1\r\nHost: localhost\r\n"
        head += f"X-Forwarded-For: {address}\r\n"
        if request.token:
            head += f"Authorization: Bearer {request.token}\r\n"
        if body:
            head += f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n"
        return f"{head}\r\n".encode() + body


class Client:
    """Sends one request at a time, over a connection that it keeps open.

    Each client has a loopback address of its own, so that the limits per IP address, which stop a
    single flooder, do not stop the crowd.
    """

    def __init__(self, target: Target) -> None:
        self._target = target
        number = next(_numbers)
        self._address = f"127.{1 + number // 62_500}.{number // 250 % 250}.{1 + number % 250}"
        self._streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def ask(self, new_request: NewRequest) -> Answer:
        request = new_request(next(_numbers))
        start = time.perf_counter()
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                status, body = await self._exchange(request)
        except (OSError, EOFError):
            self.close()
            status = NO_ANSWER
            body = b""
        return Answer(status, time.perf_counter() - start, body if status >= 300 else b"")

    def close(self) -> None:
        if self._streams:
            self._streams[1].close()
            self._streams = None

    async def _exchange(self, request: Request) -> tuple[int, bytes]:
        if self._streams is None:
            port = self._target.gateway or self._target.ports[request.service]
            local = (self._address, 0)
            self._streams = await asyncio.open_connection("127.0.0.1", port, local_addr=local)
        reader, writer = self._streams
        writer.write(self._target.encode(request, self._address))
        head = await reader.readuntil(b"\r\n\r\n")
        body = await reader.readexactly(int(CONTENT_LENGTH.findall(head)[0]))
        if b"connection: close" in head.lower():
            self.close()
        return int(head[9:12]), body


async def measure_capacity(target: Target, new_request: NewRequest, seconds: float) -> float:
    """Return how many requests a second eight clients get served. Fails if one is refused."""
    start = time.perf_counter()

    async def count_served() -> int:
        served = 0
        client = Client(target)
        while time.perf_counter() < start + seconds:
            answer = await client.ask(new_request)
            if not answer.is_served:
                raise AssertionError(answer)
            served += 1
        client.close()
        return served

    counts = await asyncio.gather(*(count_served() for _ in range(8)))
    return sum(counts) / (time.perf_counter() - start)


async def flood(
    target: Target,
    new_request: NewRequest,
    clients: int,
    seconds: int,
    probes: Mapping[str, Probe],
) -> tuple[list[Answer], dict[str, list[Answer]]]:
    """Let each client send a request a second, and return their answers, and each probe's.

    A client waits for its answer before it sends again, and after a refusal also as long as
    `Retry-After` says. The probes begin after a second, when all clients have started.
    """
    start = time.perf_counter()
    answers: list[Answer] = []

    async def keep_asking(delay: float) -> None:
        client = Client(target)
        due = start + delay
        while due < start + seconds:
            await asyncio.sleep(due - time.perf_counter())
            answer = await client.ask(new_request)
            answers.append(answer)
            pause = 0 if answer.is_served else RETRY_AFTER_SECONDS
            due = max(due + 1, time.perf_counter() + pause)
        client.close()

    async def ask_once(probe: NewRequest, delay: float) -> Answer:
        await asyncio.sleep(delay)
        client = Client(target)
        answer = await client.ask(probe)
        client.close()
        return answer

    probing = {}
    for name, (probe, interval) in probes.items():
        delays = [1 + step * interval for step in range(round((seconds - 1) / interval))]
        probing[name] = asyncio.gather(*(ask_once(probe, delay) for delay in delays))
    await asyncio.gather(*(keep_asking(number / clients) for number in range(clients)))
    return answers, {name: await probed for name, probed in probing.items()}
