"""Helpers that make event handlers fail, using bad events or failing writes."""

import json
import sqlite3
import struct
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pika

from tests.servers import PostgresServer

LOGGED = "campaign.conversation_logged.v1"
CLOSED = "the table is closed"


def event(**data: Any) -> dict[str, Any]:
    """Return a valid campaign event envelope with arbitrary data."""
    event_id = str(uuid4())
    return {
        "specversion": "1.0",
        "id": event_id,
        "source": "/campaign",
        "type": LOGGED,
        "subject": f"conversation/{event_id}",
        "time": "2026-03-03T10:00:00Z",
        "data": data,
    }


def insert_into_outbox(home: Path, envelope: dict[str, Any]) -> None:
    """Insert an event into the campaign service's SQLite outbox, ready to be published."""
    event_id = envelope["id"].replace("-", "")
    row = (event_id, LOGGED.split(".")[1], envelope["time"], json.dumps(envelope))
    with closing(sqlite3.connect(home / "campaign.db", timeout=10)) as database, database:
        database.execute("INSERT INTO outbox (event_id, name, time, body) VALUES (?, ?, ?, ?)", row)


def publish_to_exchange(uri: str, body: bytes) -> None:
    """Publish a raw message directly to the campaign service's exchange."""
    connection = pika.BlockingConnection(pika.URLParameters(uri))
    connection.channel().basic_publish("campaign.events", LOGGED.split(".")[1], body)
    connection.close()


@contextmanager
def failing_counters_on_sqlite(home: Path, unit: str) -> Iterator[None]:
    """Make writes to the unit's counters fail inside the `with` block.

    The counters of fulfilled commitments stay writable, because events from other tests may update
    them.
    """
    path = home / "metrics.db"
    _run(
        path,
        "CREATE TRIGGER closed BEFORE INSERT ON day_counter "
        f"WHEN {_no_commitment_in(unit)} BEGIN SELECT RAISE(ABORT, '{CLOSED}'); END",
    )
    try:
        yield
    finally:
        _run(path, "DROP TRIGGER closed")


@contextmanager
def failing_counters_on_postgresql(server: PostgresServer, unit: str) -> Iterator[None]:
    """Make writes to the unit's counters fail inside the `with` block.

    The counters of fulfilled commitments stay writable, because events from other tests may update
    them.
    """
    server.execute(
        "CREATE FUNCTION closed() RETURNS trigger LANGUAGE plpgsql "
        f"AS $$ BEGIN RAISE EXCEPTION '{CLOSED}'; END $$",
        "CREATE TRIGGER closed BEFORE INSERT ON day_counter FOR EACH ROW "
        f"WHEN ({_no_commitment_in(unit)}) EXECUTE FUNCTION closed()",
        database="metrics",
    )
    try:
        yield
    finally:
        server.execute(
            "DROP TRIGGER closed ON day_counter", "DROP FUNCTION closed", database="metrics"
        )


def _no_commitment_in(unit: str) -> str:
    return f"NEW.unit = '{unit}' AND NEW.measure NOT LIKE 'commitment%'"


def _run(path: Path, statement: str) -> None:
    with closing(sqlite3.connect(path, timeout=10)) as database, database:
        database.execute(statement)


class RawHeader(pika.BasicProperties):  # type: ignore[misc]
    """Properties with one header, whose value is already encoded."""

    def __init__(self, value: bytes) -> None:
        super().__init__()
        self._table = b"\x01x" + value

    def encode(self) -> list[bytes]:
        return [struct.pack(">HI", self.FLAG_HEADERS, len(self._table)), self._table]


def nested_header(depth: int) -> bytes:
    """Return an encoded header value of arrays within arrays."""
    value = b"V"
    for _ in range(depth):
        value = b"A" + struct.pack(">I", len(value)) + value
    return value
