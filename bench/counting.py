"""Compares how fast Samtal and four other consumers count queued events.

Each event must be counted exactly once. Timing runs from the broker's first delivery until the last
event is committed.
"""

import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from random import Random
from statistics import median, median_high
from typing import Any, NamedTuple
from uuid import uuid4

import amqp
import kombu
import orjson
import psycopg2
from psycopg2.extras import execute_values

from bench.results import Results, Row, interleave, limit_row, size, speed_row
from bench.system import (
    BRANCHES,
    PARENTS,
    PEER_PYTHON,
    PEERS,
    System,
    install_peers,
    start_system,
    wait_until,
)
from infra.localisation import clock
from infra.programme.vocabulary import ARENAS

EVENTS = size(40_000, smoke=1000)
UNBATCHED_EVENTS = size(1500, smoke=300)
DUPLICATES = 100
ROUNDS = size(4, smoke=2)

CLUBS = {f"{branch}-C1": branch for branch in BRANCHES}
UNITS = {**PARENTS, **CLUBS}
NAMEKO_QUEUE = "evt-campaign-conversation_logged--counting.count"

Event = dict[str, Any]


class Contender(NamedTuple):
    label: str
    command: tuple[str | Path, ...]
    queue: str = "peer"
    database: str = "peer"
    clear_markers: str = "TRUNCATE processed_event"
    uses_batches: bool = True

    @property
    def events(self) -> int:
        return EVENTS if self.uses_batches else UNBATCHED_EVENTS


CONTENDERS = {
    "samtal": Contender(
        "Samtal",
        (sys.executable, "-m", "samtal", "run", "metrics"),
        queue="metrics.subscription",
        database="metrics",
        clear_markers="""
            DELETE FROM processed_events WHERE source = 'campaign';
            UPDATE cursor SET position = 0, behind = false WHERE source = 'campaign'""",
    ),
    "nodejs": Contender("Node.js, in batches", ("node", PEERS / "nodejs/consumer.js")),
    "pika": Contender("pika, in batches", (sys.executable, PEERS / "pika_consumer.py")),
    "faststream": Contender(
        "FastStream, event by event",
        (PEER_PYTHON, PEERS / "faststream_consumer.py"),
        uses_batches=False,
    ),
    "nameko": Contender(
        "nameko, event by event",
        (sys.executable, PEERS / "nameko_consumer.py"),
        NAMEKO_QUEUE,
        uses_batches=False,
    ),
}


def measure(home: Path) -> Results:
    npm_options = ("--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error")
    subprocess.run(["npm", "ci", *npm_options], cwd=PEERS / "nodejs", check=True)
    install_peers()
    with start_system(home, ["membership", "campaign", "metrics"]) as system:
        prepare(system)
        events = create_events(EVENTS)
        add_to_feed(system, events)
        batches = []

        def run(name: str) -> float:
            rate = count(system, CONTENDERS[name], events[: CONTENDERS[name].events])
            if name == "samtal":
                batches.append(logged_batches(system.home / "log"))
            return rate

        rates = interleave({name: partial(run, name) for name in CONTENDERS}, ROUNDS)
        return {"events": EVENTS, "per_second": rates, "batches": batches}


def prepare(system: System) -> None:
    """Add a club to each branch, then stop membership and metrics.

    Also creates the tables and queues that the other consumers need.
    """
    membership = system.services["membership"]
    for code, branch in CLUBS.items():
        club = {"code": code, "name": "Klubb", "kind": "club", "parent": branch}
        membership.call("POST", "membership", "/units", club).raise_for_status()
    system.wait_for_consumers()
    system.stop("membership", "metrics")
    system.create_peer_database(UNITS)
    system.databases.execute((PEERS / "counters.sql").read_text(encoding="utf-8"), database="peer")
    with kombu.Connection(system.broker.uri) as connection:
        declare = partial(connection.channel().queue_declare, durable=True, auto_delete=False)
        declare("peer", arguments={"x-queue-type": "quorum"})
        declare(NAMEKO_QUEUE)


def create_events(number: int) -> list[Event]:
    """Build `conversation_logged` events, dated within the last three days."""
    random = Random(1)
    clubs = list(CLUBS)
    events = []
    for _ in range(number):
        event_id = str(uuid4())
        conversation_id = str(uuid4())
        arena = random.choice(ARENAS)
        data = {
            "conversation_id": conversation_id,
            "unit": random.choice(clubs),
            "arena": arena,
            "online": arena == "online",
            "held_on": str(clock.today() - timedelta(days=random.randrange(3))),
            "count": 1,
        }
        events.append(
            {
                "specversion": "1.0",
                "id": event_id,
                "source": "/campaign",
                "type": "campaign.conversation_logged.v1",
                "subject": f"conversation/{conversation_id}",
                "time": datetime.now(UTC).isoformat(),
                "datacontenttype": "application/json",
                "dataschema": "urn:samtal:campaign.conversation_logged.v1",
                "correlationid": event_id,
                "data": data,
            }
        )
    return events


def add_to_feed(system: System, events: list[Event]) -> None:
    """Store the events as published in campaign's feed, and give them their positions in it.

    Samtal checks the feed for missed events while it counts, which is a part of its cost.
    """
    with closing(psycopg2.connect(system.databases.url("campaign"))) as database, database:
        cursor = database.cursor()
        entries = []
        cursor.execute("UPDATE feed_head SET head = head + %s RETURNING epoch, head", [len(events)])
        epoch, head = cursor.fetchone()
        for position, event in enumerate(events, start=head - len(events) + 1):
            body = orjson.dumps(event).decode()
            entries.append((position, event["id"], "conversation_logged", event["time"], body))
            event.update(position=position, epoch=epoch)
        insert = "INSERT INTO feed (position, event_id, name, time, body) VALUES %s"
        execute_values(cursor, insert, entries)
        cursor.execute("UPDATE published SET position = %s; ANALYZE feed", [head])


def count(system: System, contender: Contender, events: list[Event]) -> float:
    """Return how many queued events the consumer counts per second.

    Fails if a counter ends up wrong.
    """
    with (
        kombu.Connection(system.broker.uri) as broker,
        closing(psycopg2.connect(system.databases.url(contender.database))) as database,
    ):
        database.autocommit = True
        channel = broker.channel()
        cursor = database.cursor()
        cursor.execute("TRUNCATE day_counter, year_counter")
        cursor.execute(contender.clear_markers)
        cursor.execute("CHECKPOINT")
        middle = len(events) // 2
        messages = [*events[:middle], *events[:DUPLICATES], *events[middle:]]
        fill_queue(channel, contender.queue, messages)
        with system.run_process(*contender.command):
            start = wait_until(lambda: queue_length(channel, contender.queue) < len(messages))
            wait_until(lambda: party_total(cursor) >= len(events))
            seconds = time.perf_counter() - start
        check_counters(cursor, events)
    return len(events) / seconds


def logged_batches(log: Path) -> int:
    """Return the number of batches in Samtal's log. The lines of a batch share its duration."""
    lines = log.read_bytes().splitlines()
    durations = {orjson.loads(line)["ms"] for line in lines if b'"events_handled"' in line}
    if not durations:
        raise AssertionError("Samtal has logged no batch.")
    return len(durations)


def fill_queue(channel: Any, queue: str, events: list[Event]) -> None:
    channel.queue_purge(queue)
    for event in events:
        body = orjson.dumps(event)
        message = amqp.Message(body, content_type="application/json", delivery_mode=2)
        channel.basic_publish(message, "", queue)
    wait_until(lambda: queue_length(channel, queue) == len(events))


def queue_length(channel: Any, queue: str) -> int:
    return int(channel.queue_declare(queue, passive=True).message_count)


def party_total(cursor: Any) -> int:
    cursor.execute("SELECT sum(value) FROM year_counter WHERE unit = 'SE' AND measure ~ '^conv'")
    return int(cursor.fetchone()[0] or 0)


def check_counters(cursor: Any, events: list[Event]) -> None:
    """Fail if any daily or yearly counter differs from the totals of the events."""
    expected: Counter[tuple[str, ...]] = Counter()
    for event in events:
        data = event["data"]
        unit = data["unit"]
        measure = f"conversations.{data['arena']}"
        day = data["held_on"]
        expected["own", unit, measure, day] += 1
        while unit:
            expected["day", unit, measure, day] += 1
            expected["year", unit, measure, day[:4]] += 1
            unit = UNITS[unit]
    cursor.execute("""
        SELECT 'own', unit, measure, day::text, own FROM day_counter WHERE own <> 0
        UNION ALL SELECT 'day', unit, measure, day::text, value FROM day_counter
        UNION ALL SELECT 'year', unit, measure, year::text, value FROM year_counter""")
    actual = {row[:4]: row[4] for row in cursor}
    if wrong := actual.items() ^ expected.items():
        raise AssertionError(f"Counters are wrong, for example {sorted(wrong)[:4]}")


def rows(results: Results) -> Iterator[Row]:
    rates = results["per_second"]
    start = f"counting {results['events']:,} waiting events, compared"
    for name, peer in CONTENDERS.items():
        if not peer.uses_batches:
            yield Row(f"counting with {peer.label}", f"{median(rates[name]):,.0f} a second")
        elif name != "samtal":
            label = f"{start} with {peer.label}"
            start = "…"
            yield speed_row(label, rates["samtal"], rates[name], f"counting, {name}")
    label = "Samtal's transactions for those events"
    batches = median_high(results["batches"])
    yield limit_row(label, batches, "batches", "batches of counting")
