"""Counts conversations exactly, despite corrections, crashes and outages. Uses FastStream."""

import asyncio
import os
import sqlite3
import sys

import requests
from faststream import AckPolicy
from faststream.rabbit import Channel, RabbitBroker, RabbitQueue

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


async def catch_up(_connection=None):
    # The queue lacks earlier events, and any that the broker has dropped or lost.
    while True:
        place = db.execute("SELECT position, epoch FROM feed").fetchone() or ()
        try:
            page = await asyncio.to_thread(read_feed, *place)
        except OSError as error:
            print(f"Reading the feed again after {error!r}", file=sys.stderr)
            await asyncio.sleep(2)
            continue
        with db:
            for event in page["items"]:
                keep(event)
            db.execute("REPLACE INTO feed VALUES (1, :next, :epoch)", page)
        if not page["has_more"]:
            return


broker = RabbitBroker(
    os.environ["AMQP_URI"],
    fail_fast=False,  # Also wait for a broker that is down when the program starts.
    on_reconnected=[catch_up],
    default_channel=Channel(prefetch_count=100),
)
queue = RabbitQueue(os.environ["AMQP_QUEUE"], declare=False)


@broker.subscriber(queue, ack_policy=AckPolicy.NACK_ON_ERROR)
async def handle(event: dict):
    try:
        with db:
            keep(event)
    except Exception:
        await asyncio.sleep(2)  # Raising hands the event back, and it returns at once.
        raise


async def main():
    async with broker:
        await broker.start()
        while True:
            await catch_up()  # Repeat this, because nothing tells you that the queue was purged.
            await asyncio.sleep(CATCH_UP_SECONDS)


asyncio.run(main())
