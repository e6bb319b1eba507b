"""A lightweight load generator that posts conversations over keep-alive connections."""

import asyncio
import re
import time
from dataclasses import dataclass
from itertools import count
from uuid import uuid4

import orjson

from bench.system import BRANCHES
from infra.localisation import clock
from infra.programme.vocabulary import ARENAS

CONTENT_LENGTH = re.compile(rb"content-length: *(\d+)", re.IGNORECASE)


def new_conversation(number: int) -> dict[str, object]:
    return {
        "id": str(uuid4()),
        "unit": BRANCHES[number % len(BRANCHES)],
        "arena": ARENAS[number % len(ARENAS)],
        "held_on": str(clock.today()),
        "topics": ["skola", "jobb"],
        "logged_by": str(number % 500),
    }


@dataclass
class Load:
    """Posts conversations for a fixed time."""

    port: int
    token: str
    seconds: float
    connections: int = 1

    def run(self) -> float:
        """Return the conversations posted per second. Fails unless every request succeeds."""
        return asyncio.run(self._run())

    async def _run(self) -> float:
        numbers = count()
        start = time.perf_counter()
        await asyncio.gather(*(self._post(numbers, start) for _ in range(self.connections)))
        return next(numbers) / (time.perf_counter() - start)

    async def _post(self, numbers: "count[int]", start: float) -> None:
        reader, writer = await asyncio.open_connection("127.0.0.1", self.port)
        while time.perf_counter() < start + self.seconds:
            writer.write(self._request(next(numbers)))
            head = await reader.readuntil(b"\r\n\r\n")
            body = await reader.readexactly(int(CONTENT_LENGTH.findall(head)[0]))
            if not head.startswith(b"HTTP/1.1 201"):
                raise AssertionError((head + body)[:800])
        writer.close()

    def _request(self, number: int) -> bytes:
        body = orjson.dumps(new_conversation(number))
        head = (
            f"POST /conversations HTTP/1.1\r\nHost: 127.0.0.1:{self.port}\r\n"
            f"Authorization: Bearer {self.token}\r\n"
            f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n"
        )
        return head.encode() + body
