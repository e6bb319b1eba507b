"""Counts events with pika and psycopg2: one transaction and one acknowledgement per batch."""

import os
from collections import Counter

import orjson
import pika
import psycopg2

BATCH_SIZE = 5000
IDLE_SECONDS = 0.02

MARK_PROCESSED = """
    INSERT INTO processed_event SELECT unnest(%s::uuid[])
    ON CONFLICT DO NOTHING RETURNING event_id"""
# Rows are locked in key order, so that replicas cannot deadlock.
INCREMENT = """
    WITH batch AS (
        SELECT * FROM unnest(%s::text[], %s::text[], %s::date[], %s::bigint[], %s::bigint[])
        AS batch (unit, measure, day, value, own)
    ), days AS (
        INSERT INTO day_counter AS old SELECT * FROM batch ORDER BY 1, 2, 3
        ON CONFLICT (unit, measure, day)
        DO UPDATE SET value = old.value + excluded.value, own = old.own + excluded.own
    )
    INSERT INTO year_counter AS old
    SELECT unit, measure, extract(year FROM day)::int, sum(value) FROM batch
    GROUP BY 1, 2, 3 ORDER BY 1, 2, 3
    ON CONFLICT (unit, measure, year) DO UPDATE SET value = old.value + excluded.value"""


def array(values):
    """Format the values as a PostgreSQL array literal.

    Passing a literal is faster than letting psycopg2 convert a list. The JSON encoder does the
    quoting, because both formats quote strings the same way.
    """
    return "{" + orjson.dumps(list(values)).decode()[1:-1] + "}"


def count(cursor, parents, events):
    by_id = {event["id"]: event["data"] for event in events}
    cursor.execute(MARK_PROCESSED, [array(by_id)])
    own = Counter()
    totals = Counter()
    for (event_id,) in cursor.fetchall():
        data = by_id[event_id]
        own[data["unit"], f"conversations.{data['arena']}", data["held_on"]] += data["count"]
    for (club, measure, day), amount in own.items():
        unit = club
        while unit:
            totals[unit, measure, day] += amount
            unit = parents[unit]
    if rows := [(*key, value, own[key]) for key, value in totals.items()]:
        cursor.execute(INCREMENT, [array(column) for column in zip(*rows, strict=True)])


def main():
    database = psycopg2.connect(os.environ["PEER_DATABASE_URL"])
    with database, database.cursor() as cursor:
        cursor.execute("SELECT code, parent FROM unit")
        parents = dict(cursor.fetchall())
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["SAMTAL_AMQP_URI"])).channel()
    # The broker sends the next batch while this one is stored.
    channel.basic_qos(prefetch_count=2 * BATCH_SIZE)
    events = []
    for delivery, _, body in channel.consume("peer", inactivity_timeout=IDLE_SECONDS):
        if delivery:
            events.append(orjson.loads(body))
            last_tag = delivery.delivery_tag
        if len(events) == BATCH_SIZE or (events and not delivery):
            with database, database.cursor() as cursor:
                count(cursor, parents, events)
            channel.basic_ack(last_tag, multiple=True)
            events = []


if __name__ == "__main__":
    main()
