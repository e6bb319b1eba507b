"""Stores each reported conversation once, even after a crash or an outage. Uses pika."""

import json
import os
import sqlite3
import sys
import time

import pika
import requests
from pika.exceptions import AMQPError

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


def subscribe():
    with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URI"])) as broker:
        catch_up()  # Connect first, so that no event falls between the feed and the queue.
        channel = broker.channel()
        channel.basic_qos(prefetch_count=100)
        print("Caught up with the feed. Waiting for new conversations ...", flush=True)
        for delivery, _, body in channel.consume(os.environ["AMQP_QUEUE"]):
            with db:
                keep(json.loads(body))
            channel.basic_ack(delivery.delivery_tag)
            print(body.decode(), flush=True)


while True:
    try:
        subscribe()
    except (OSError, AMQPError) as error:
        print(f"Connecting again after {error!r}", file=sys.stderr)
    time.sleep(2)
