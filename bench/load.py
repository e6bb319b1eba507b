"""The load generator: a process that posts prepared requests over kept-alive connections.

`run` starts it. It reads its order as JSON from standard input and prints its results as JSON. Any
response but the expected one ends it with an error.
"""

import asyncio
import json
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from uuid import uuid4

CREATED, OK = b"HTTP/1.1 201", b"HTTP/1.1 200"
LENGTH = b"content-length:"
PROJECT = Path(__file__).resolve().parents[1]


def run(order: dict[str, Any]) -> dict[str, Any]:
    """Run the load generator; returns `answered`, `per_second`, `ended_at`, `p50_ms`, `p99_ms`.

    `order` has `port`, `token`, `units`, `held_on`, `concurrency`, `seconds` and the number of
    `requests`, and may have `rate` (requests per second), `batch` (items per request) and `kind`,
    which is `conversations` or `members`.
    """
    command = [sys.executable, "-m", "bench.load"]
    completed = subprocess.run(
        command,
        input=json.dumps(order) + "\n",
        cwd=PROJECT,
        capture_output=True,
        text=True,
        check=False,
        timeout=order["seconds"] + 90,
    )
    if completed.returncode:
        raise RuntimeError(f"the load failed: {completed.stderr[-2000:]}")
    results: dict[str, Any] = json.loads(completed.stdout)
    return results


def requests(order: dict[str, Any]) -> Iterator[bytes]:
    """The prepared requests, over the units in turn."""
    batch = order.get("batch", 0)
    kind = order.get("kind", "conversations")
    make = MAKE[kind]
    path = f"/{kind}/batch" if batch else f"/{kind}"
    head = (
        f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1:{order['port']}\r\n"
        f"Authorization: Bearer {order['token']}\r\nContent-Type: application/json\r\n"
    )
    for number in range(order["requests"]):
        if batch:
            first = number * batch
            content: Any = {"items": [make(order, each) for each in range(first, first + batch)]}
        else:
            content = make(order, number)
        body = json.dumps(content, separators=(",", ":"))
        yield f"{head}Content-Length: {len(body)}\r\n\r\n{body}".encode()


def report(order: dict[str, Any], number: int) -> dict[str, Any]:
    return {
        "id": str(uuid4()),
        "unit": order["units"][number % len(order["units"])],
        "arena": "door",
        "held_on": order["held_on"],
        "count": 1 + number % 5,
        "topics": ["skola", "jobb"],
        "logged_by": f"volunteer-{number % 500}",
    }


def join(order: dict[str, Any], number: int) -> dict[str, Any]:
    """A new member who is no duplicate of another."""
    member_id = str(uuid4())
    return {
        "id": member_id,
        "unit": order["units"][number % len(order["units"])],
        "joined_on": order["held_on"],
        "source": "digital",
        "name": f"Medlem {member_id}",
        "email": f"{member_id}@example.se",
        "birth_date": f"{1940 + number % 60}-05-06",
        "interests": ["skola", "vård"],
    }


MAKE = {"conversations": report, "members": join}


class Run:
    """The state that all connections share."""

    def __init__(self, order: dict[str, Any]) -> None:
        self.prepared = list(requests(order))
        self.loop = asyncio.get_running_loop()
        self.done = self.loop.create_future()
        self.times: list[float] = []
        self.open = order["concurrency"]
        self.expected_status = OK if order.get("batch") else CREATED
        self.rate = order.get("rate", 0)
        self.sent = 0
        self.starts = self.last_response = time.perf_counter()
        self.ends = self.starts + order["seconds"]

    def next(self) -> bytes | None:
        """The next request; None if all are sent or the time is over."""
        if not self.prepared or time.perf_counter() > self.ends:
            return None
        return self.prepared.pop()

    def pause(self) -> float:
        """Seconds until the next request is due; 0 without a rate."""
        self.sent += 1
        due = self.starts + self.sent / self.rate if self.rate else 0.0
        return max(0.0, due - time.perf_counter())

    def fail(self, reason: str) -> None:
        if not self.done.done():
            self.done.set_exception(RuntimeError(reason))

    def closed(self) -> None:
        self.open -= 1
        if self.open == 0 and not self.done.done():
            self.done.set_result(None)


class Connection(asyncio.Protocol):
    """A connection that sends a request once the one before is answered."""

    def __init__(self, run: Run) -> None:
        self.run = run
        self.buffer = b""
        self.finished = False

    def connection_made(self, transport: Any) -> None:
        self.transport = transport
        self.send_when_due()

    def send_when_due(self) -> None:
        pause = self.run.pause()
        if pause:
            self.run.loop.call_later(pause, self.send)
        else:
            self.send()

    def send(self) -> None:
        """Send the next request, or close the connection."""
        request = self.run.next()
        if request is None:
            self.finished = True
            self.transport.close()
            self.run.closed()
            return
        self.sent = time.perf_counter()
        self.transport.write(request)

    def data_received(self, data: bytes) -> None:
        """Send the next request once the response is complete."""
        self.buffer += data
        head, gap, body = self.buffer.partition(b"\r\n\r\n")
        if not gap:
            return
        if not head.startswith(self.run.expected_status):
            self.run.fail(self.buffer[:500].decode(errors="replace"))
            return
        lowered = head.lower()
        at = lowered.index(LENGTH) + len(LENGTH)
        if len(body) < int(lowered[at : at + 8].split(b"\r")[0]):
            return
        self.run.last_response = time.perf_counter()
        self.run.times.append(self.run.last_response - self.sent)
        self.buffer = b""
        self.send_when_due()

    def connection_lost(self, exc: Exception | None) -> None:
        """Fail if the server closed the connection."""
        if not self.finished:
            self.run.fail(f"the connection was closed: {exc}")


async def drive(order: dict[str, Any]) -> dict[str, Any]:
    run = Run(order)
    began = time.perf_counter()
    for _ in range(order["concurrency"]):
        await run.loop.create_connection(lambda: Connection(run), "127.0.0.1", order["port"])
    await asyncio.wait_for(run.done, order["seconds"] + 15)
    # At a low rate, connections wait long after the last response for a turn that never comes.
    took, ended_at = run.last_response - began, time.time()
    times = sorted(run.times)
    at = {name: times[int(len(times) * share)] * 1000 for name, share in SHARES.items()}
    rate = len(times) / took
    return {"answered": len(times), "per_second": rate, "ended_at": ended_at, **at}


SHARES = {"p50_ms": 0.5, "p99_ms": 0.99}

if __name__ == "__main__":
    print(json.dumps(asyncio.run(drive(json.loads(sys.stdin.readline())))))
