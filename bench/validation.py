"""The processor time for reading one event: `python -m bench.validation` prints two tables.

The first compares plain and fast decoding and validation. The second has batches of 1,000
conversations, from their bytes to the counters of metrics in SQLite, and adds a side that does not
validate. All values are the lowest of several rounds.
"""

import tempfile
import time
import timeit
from collections.abc import Callable, Mapping
from datetime import date
from typing import Any
from unittest import mock
from uuid import UUID, uuid4

import orjson
from rich.console import Console
from rich.table import Table
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database, migrate
from infra.errors import DecodeError
from infra.events import subscription as subscription_module
from infra.events.event import Event, Fact, Load, decode
from infra.events.fast_validation import Fields, make_fast
from infra.events.feed_table import with_position
from infra.events.outbox import encode
from infra.events.subscription import Handler, Subscription
from infra.organisation.units import VersionCache
from infra.validation.fields import Data
from services.campaign.conversations.events import ConversationLogged
from services.membership.members.events import MemberJoined
from services.metrics.counters.use_cases import add_increments, load_history
from services.metrics.counting.goal_rules import conversation_logged
from services.metrics.counting.schemas import ConversationData, JoinedData, ObligationData
from services.training.obligations.events import ObligationOpened

ROUNDS = 15
CALLS_PER_ROUND = 3000
BATCH_SIZE = 1000
EPOCH = "0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11"
ONE_DAY = date(2026, 5, 1)
FACTS: tuple[tuple[Fact, type[Data]], ...] = (
    (ConversationLogged(uuid4(), "1280", "door", False, ONE_DAY, 3), ConversationData),
    (MemberJoined(uuid4(), "1280", ONE_DAY, "digital", False), JoinedData),
    (
        ObligationOpened(
            uuid4(), uuid4(), "1280", "digital_introduction", ONE_DAY, 1, date(2026, 6, 1)
        ),
        ObligationData,
    ),
)
"""Three facts, each with the fields that metrics reads."""


def plain_decode(body: bytes) -> Event:
    """As `decode`, slower and simpler. `decode` must refuse the same messages."""
    try:
        envelope = orjson.loads(body)
    except orjson.JSONDecodeError as error:
        raise DecodeError("the body is not JSON") from error
    if not isinstance(envelope, dict):
        raise DecodeError("the body is not a JSON object")
    try:
        return Event(
            id=UUID(envelope["id"]),
            source=_short(envelope, "source").lstrip("/"),
            type=_text(envelope, "type"),
            time=_text(envelope, "time"),
            data=_mapping(envelope, "data"),
            position=_position(envelope),
            epoch=_short(envelope, "epoch"),
            correlation_id=envelope.get("correlationid"),
            causation_id=envelope.get("causationid"),
            traceparent=envelope.get("traceparent"),
            body=body,
        )
    except (KeyError, ValueError, AttributeError, TypeError) as error:
        raise DecodeError(f"the envelope is wrong: {type(error).__name__}: {error}") from error


def main() -> None:
    measure_reading()
    with tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder:
        measure_counting(Database(f"sqlite:///{folder}/metrics.db", "metrics"))


def measure_reading() -> None:
    table = Table("event", "part", "plain, µs", "fast, µs", "ratio")
    for fact, data_class in FACTS:
        for part, plain, fast in _parts(fact, data_class):
            plain_us, fast_us = compare(plain, fast)
            ratio = f"{plain_us / fast_us:.1f}"
            table.add_row(fact.event_name, part, f"{plain_us:.2f}", f"{fast_us:.2f}", ratio)
    Console().print(table)


def compare(plain: Callable[[], Any], fast: Callable[[], Any]) -> tuple[float, float]:
    """Microseconds per call."""

    def time_call(call: Callable[[], Any]) -> float:
        seconds = timeit.timeit(call, timer=time.process_time, number=CALLS_PER_ROUND)
        return seconds / CALLS_PER_ROUND * 1e6

    rounds = [(time_call(plain), time_call(fast)) for _ in range(ROUNDS)]
    return min(us for us, _ in rounds), min(us for _, us in rounds)


def measure_counting(database: Database) -> None:
    migrate.upgrade(database.engine, "metrics")
    histories = VersionCache(load_history)

    def count(session: Session, events: list[Event]) -> None:
        increments = [each for event in events for each in conversation_logged(event.data)]
        add_increments(session, histories.get(session, lock=True), increments)

    sides: dict[str, tuple[Fields, Any]] = {
        "plain": (ConversationData(), _plain_load),
        "fast": (make_fast(ConversationData()), decode),
        "unvalidated": (Unvalidated(), decode),
    }
    times: dict[str, list[float]] = {name: [] for name in sides}
    for batch in range(ROUNDS):
        for name, (fields, read) in sides.items():
            subscription = Subscription(name, database)
            subscription.add(Handler(ConversationLogged.type(), fields, count))
            first = batch * BATCH_SIZE + 1
            bodies = [_conversation(position) for position in range(first, first + BATCH_SIZE)]
            with mock.patch.object(subscription_module, "decode", read):
                start = time.process_time()
                subscription.process(bodies)
            times[name].append((time.process_time() - start) / BATCH_SIZE * 1e6)
    table = Table("1,000 conversations, bytes to counters", "µs per event", "× unvalidated")
    lowest = {name: min(rounds) for name, rounds in times.items()}
    for name, us in lowest.items():
        table.add_row(name, f"{us:.1f}", f"{us / lowest['unvalidated']:.2f}")
    Console().print(table)


class Unvalidated:
    """Loads any data. The counters need a date, so the day is always the same."""

    def load(self, data: Mapping[str, Any]) -> Any:
        return {**data, "held_on": ONE_DAY}


def _conversation(position: int) -> bytes:
    fact = ConversationLogged(uuid4(), "SE", "door", False, ONE_DAY, 3)
    return with_position(encode(fact, uuid4(), clock.now()), position, EPOCH)


def _plain_load(body: bytes, load: Load) -> Event:
    event = plain_decode(body)
    return event._replace(data=load(event.type, event.data))


def _parts(
    fact: Fact, data_class: type[Data]
) -> list[tuple[str, Callable[[], Any], Callable[[], Any]]]:
    body = with_position(encode(fact, uuid4(), clock.now()), 4711, EPOCH)
    schema, data = data_class(), dict(decode(body).data)
    fields = make_fast(schema)
    return [
        ("data", lambda: schema.load(data), lambda: fields.load(data)),
        ("envelope", lambda: plain_decode(body), lambda: decode(body)),
        (
            "both",
            lambda: _plain_load(body, lambda _, data: schema.load(data)),
            lambda: decode(body, lambda _, data: fields.load(data)),
        ),
    ]


def _short(envelope: dict[str, Any], key: str) -> str:
    value = _text(envelope, key)
    if not 0 < len(value) <= 36 or not value.isprintable():
        raise ValueError(f"{key} must be a short name")
    return value


def _text(envelope: dict[str, Any], key: str) -> str:
    value = envelope[key]
    if not isinstance(value, str) or not value:
        raise ValueError(f"{key} must be a text")
    return value


def _mapping(envelope: dict[str, Any], key: str) -> dict[str, Any]:
    value = envelope[key]
    if not isinstance(value, dict):
        raise ValueError(f"{key} must be an object")
    return value


def _position(envelope: dict[str, Any]) -> int:
    value = envelope["position"]
    if not isinstance(value, int) or isinstance(value, bool) or not 0 < value < 2**53:
        raise ValueError("position must be a whole number above 0")
    return value


if __name__ == "__main__":
    main()
