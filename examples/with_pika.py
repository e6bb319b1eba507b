"""Counts conversations exactly, despite corrections, crashes and outages. Uses pika."""

import json
import os
import sqlite3
import sys
import time

import pika
import requests
from pika.exceptions import AMQPError

CATCH_UP_SECONDS = int(os.environ.get("CATCH_UP_SECONDS", "30"))

db = sqlite3.connect("conversations.db")
db.execute("CREATE TABLE IF NOT EXISTS conversation (id PRIMARY KEY, held_on, count)")
db.execute("CREATE TABLE IF NOT EXISTS feed (id PRIMARY KEY, position, epoch)")


def keep(event):  # A voided report stays, with the count 0, so order and duplicates don't matter.
    data = event["data"]
    if event["type"] == "campaign.conversation_logged.v1":
        db.execute(
            "INSERT OR IGNORE INTO conversation VALUES (:conversation_id, :held_on, :count)", data
        )
    elif event["type"] == "campaign.conversation_voided.v1":
        db.execute("REPLACE INTO conversation VALUES (:conversation_id, :held_on, 0)", data)


def read_feed(after=0, epoch=None):
    client = (os.environ["CLIENT_ID"], os.environ["CLIENT_SECRET"])
    grant = {"grant_type": "client_credentials"}
    token = requests.post(os.environ["TOKEN_URL"], grant, auth=client, timeout=30)
    token.raise_for_status()
    headers = {"Authorization": f"Bearer {token.json()['access_token']}"}
    url = f"{os.environ['CAMPAIGN_URL']}/events"
    page = requests.get(url, {"after": after, "epoch": epoch}, headers=headers, timeout=30)
    page.raise_for_status()
    return page.json()


def catch_up():  # The queue lacks earlier events, and any that the broker has dropped or lost.
    while True:
        page = read_feed(*db.execute("SELECT position, epoch FROM feed").fetchone() or ())
        with db:
            for event in page["items"]:
                keep(event)
            db.execute("REPLACE INTO feed VALUES (1, :next, :epoch)", page)
        if not page["has_more"]:
            return


def handle(channel, delivery, body):
    try:
        with db:
            keep(json.loads(body))
    except sqlite3.Error as error:
        print(f"Handing the event back after {error!r}", file=sys.stderr)
        channel.connection.sleep(2)  # The event returns at once, so pause first.
        channel.basic_nack(delivery.delivery_tag)
    else:
        channel.basic_ack(delivery.delivery_tag)
        print(body.decode(), flush=True)


def subscribe():
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URI"])) as broker:
        catch_up()  # Connect first, so that no event falls between the feed and the queue.
        channel = broker.channel()
        channel.basic_qos(prefetch_count=100)
        print("Caught up with the feed. Waiting for new conversations ...", flush=True)
        catch_up_at = time.monotonic() + CATCH_UP_SECONDS
        for delivery, _, body in channel.consume(os.environ["AMQP_QUEUE"], inactivity_timeout=1):
            if delivery:
                handle(channel, delivery, body)
            if time.monotonic() > catch_up_at:  # Nothing tells you that the queue was purged.
                catch_up()
                catch_up_at = time.monotonic() + CATCH_UP_SECONDS


while True:
    try:
        subscribe()
    except (OSError, AMQPError, sqlite3.Error) as error:
        print(f"Connecting again after {error!r}", file=sys.stderr)
    time.sleep(2)
