"""Measures what an `Idempotency-Key` adds to a write, over HTTP and over RPC."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from itertools import count
from pathlib import Path
from statistics import median
from uuid import uuid4

from bench.core_events import Item, new_member
from bench.load import new_conversation
from bench.results import Results, Row, interleave, size
from bench.system import System, start_system
from infra.localisation import clock
from tests.support.rpc import PlainCaller, payload

WRITES = size(40, smoke=2)
ROUNDS = size(5, smoke=1)
PURPOSE = {"X-Purpose": "Benchmark"}
WAYS = ("without", "with", "repeated")


@dataclass(frozen=True)
class Write:
    service: str
    operation: str
    method: str
    url: str
    path_values: dict[str, object]
    body: Item


def measure(home: Path) -> Results:
    with (
        start_system(home, ["membership", "campaign"]) as system,
        closing(PlainCaller(system.broker.uri)) as rpc,
    ):
        members = [new_member(number) for number in range(WRITES * ROUNDS)]
        system.post_batch("membership", "/members/batch", members)
        system.wait_for_consumers()
        sender = Sender(system, rpc, system.services["campaign"].token())
        results = {}
        for name, writes in {"conversation": reports(), "payment": payments(members)}.items():
            for transport, send in {"HTTP": sender.request, "RPC": sender.call}.items():
                ways = {way: partial(time_writes, send, writes, way) for way in WAYS}
                results[f"a {name} over {transport}"] = interleave(ways, ROUNDS)
    return {"microseconds": results}


def reports() -> Iterator[Write]:
    for number in count():
        body = new_conversation(number)
        yield Write("campaign", "log_conversation", "POST", "/conversations", {}, body)


def payments(members: list[Item]) -> Iterator[Write]:
    """Each payment is for a later day than the member's last, so that it changes the member."""
    for days in count():
        body: Item = {"paid_until": str(clock.today() + timedelta(days=days))}
        for member in members:
            url = f"/members/{member['id']}/fee"
            yield Write("membership", "set_fee", "PUT", url, {"member_id": member["id"]}, body)


@dataclass(frozen=True)
class Sender:
    system: System
    rpc: PlainCaller
    token: str

    def request(self, write: Write, headers: dict[str, str]) -> None:
        service = self.system.services[write.service]
        sent = (write.method, write.service, write.url, write.body)
        service.call(*sent, self.token, headers).raise_for_status()

    def call(self, write: Write, headers: dict[str, str]) -> None:
        arguments = payload(**write.path_values, **write.body, headers=headers)
        context = {"nameko.auth_token": self.token}
        self.rpc.send(f"{write.service}.{write.operation}", arguments, headers=context)
        if error := self.rpc.reply()["error"]:
            raise AssertionError(error)


def time_writes(
    send: Callable[[Write, dict[str, str]], None], writes: Iterator[Write], way: str
) -> float:
    """Return the median microseconds until the answer, for writes that are sent one at a time."""
    seconds = []
    for _ in range(WRITES):
        write = next(writes)
        headers = PURPOSE if way == "without" else PURPOSE | {"Idempotency-Key": str(uuid4())}
        if way == "repeated":
            send(write, headers)
        start = time.perf_counter()
        send(write, headers)
        seconds.append(time.perf_counter() - start)
    return median(seconds) * 1e6


def rows(results: Results) -> Iterator[Row]:
    start = "without an `Idempotency-Key`, with one, and repeated:"
    for name, rounds in results["microseconds"].items():
        without, keyed, repeated = (median(rounds[way]) / 1000 for way in WAYS)
        yield Row(f"{start} {name}", f"{without:.1f}, {keyed:.1f} and {repeated:.1f} ms")
        start = "…"
