"""Stores each reported conversation once, even after a crash. Uses pika."""

import json
import os
import sqlite3
from urllib.parse import urlencode
from urllib.request import Request, urlopen

import pika

db = sqlite3.connect("conversations.db", isolation_level=None)  # Each statement is a commit.
db.execute("CREATE TABLE IF NOT EXISTS conversation (id PRIMARY KEY, count)")
db.execute("CREATE TABLE IF NOT EXISTS feed (id PRIMARY KEY, place)")


def keep(event):  # A duplicate has the same id, and changes nothing.
    if event["type"] == "campaign.conversation_logged.v1":
        db.execute("REPLACE INTO conversation VALUES (:conversation_id, :count)", event["data"])
    return f"after={event['position']}&epoch={event['epoch']}"


# The queue may lack older events, so read the feed first, from the stored position.
(place,) = db.execute("SELECT place FROM feed").fetchone() or ["after=0"]
url = f"{os.environ['CAMPAIGN_URL']}/events.jsonl?{place}"
client = {"client_id": os.environ["CLIENT_ID"], "client_secret": os.environ["CLIENT_SECRET"]}
grant = urlencode({"grant_type": "client_credentials", **client}).encode()
access_token = json.load(urlopen(os.environ["TOKEN_URL"], grant, timeout=60))["access_token"]
token = {"Authorization": f"Bearer {access_token}"}
db.execute("BEGIN")
for line in urlopen(Request(url, headers=token), timeout=60):
    place = keep(json.loads(line))
db.execute("REPLACE INTO feed VALUES (1, ?)", [place])
db.execute("COMMIT")

channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URI"])).channel()
for delivery, _, body in channel.consume(os.environ["AMQP_QUEUE"]):
    keep(json.loads(body))
    channel.basic_ack(delivery.delivery_tag)
