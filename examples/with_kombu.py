"""Stores each reported conversation once, even after a crash or an outage. Uses kombu."""

import os
import sqlite3
import sys
import time
from contextlib import suppress

import requests
from amqp import AMQPError
from kombu import Connection, Queue
from kombu.exceptions import OperationalError

db = sqlite3.connect("conversations.db")
db.execute("CREATE TABLE IF NOT EXISTS conversation (id PRIMARY KEY, count)")
db.execute("CREATE TABLE IF NOT EXISTS feed (id PRIMARY KEY, position, epoch)")


def keep(event):  # A duplicate has the same id, and changes nothing.
    if event["type"] == "campaign.conversation_logged.v1":
        db.execute("REPLACE INTO conversation VALUES (:conversation_id, :count)", event["data"])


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
        if page["next"] >= page["head"]:
            return


def handle(event, message):
    with db:
        keep(event)
    message.ack()


def subscribe():
    uri, queue = os.environ["AMQP_URI"], Queue(os.environ["AMQP_QUEUE"], no_declare=True)
    # With this, kombu checks that the broker's certificate has the host name of the URI.
    ssl = {"server_hostname": None} if uri.startswith("amqps:") else False
    with Connection(uri, ssl=ssl, heartbeat=60) as broker:
        broker.connect()
        catch_up()  # Connect first, so that no event falls between the feed and the queue.
        broker.Consumer(queue, callbacks=[handle], prefetch_count=100).consume()
        while True:
            with suppress(TimeoutError):
                broker.drain_events(timeout=1)
            broker.heartbeat_check()


while True:
    try:
        subscribe()
    except (OSError, AMQPError, OperationalError) as error:
        print(f"Connecting again after {error!r}", file=sys.stderr)
    time.sleep(2)
