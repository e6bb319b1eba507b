"""Stores each reported conversation once, even after a crash. Uses plain nameko."""

import eventlet

eventlet.monkey_patch()

import json
import os
import sqlite3
from urllib.parse import urlencode
from urllib.request import Request, urlopen

from kombu import Queue
from nameko.cli.run import run
from nameko.messaging import consume

db = sqlite3.connect("conversations.db", isolation_level=None)  # Each statement is a commit.
db.execute("CREATE TABLE IF NOT EXISTS conversation (id PRIMARY KEY, count)")
db.execute("CREATE TABLE IF NOT EXISTS feed (id PRIMARY KEY, place)")


class Conversations:
    name = "conversations"

    @consume(Queue(os.environ["AMQP_QUEUE"], no_declare=True), requeue_on_error=True)
    def keep(self, event):  # A duplicate has the same id, and changes nothing.
        if event["type"] == "campaign.conversation_logged.v1":
            db.execute("REPLACE INTO conversation VALUES (:conversation_id, :count)", event["data"])
        return f"after={event['position']}&epoch={event['epoch']}"


(place,) = db.execute("SELECT place FROM feed").fetchone() or ["after=0"]
url = f"{os.environ['CAMPAIGN_URL']}/events.jsonl?{place}"
client = {"client_id": os.environ["CLIENT_ID"], "client_secret": os.environ["CLIENT_SECRET"]}
grant = urlencode({"grant_type": "client_credentials", **client}).encode()
access_token = json.load(urlopen(os.environ["TOKEN_URL"], grant, timeout=60))["access_token"]
token = {"Authorization": f"Bearer {access_token}"}
db.execute("BEGIN")  # The queue may lack older events, so read the feed first.
for line in urlopen(Request(url, headers=token), timeout=60):
    place = Conversations().keep(json.loads(line))
db.execute("REPLACE INTO feed VALUES (1, ?)", [place])
db.execute("COMMIT")
uri = os.environ["AMQP_URI"]
# With this, nameko checks that the broker's certificate has the host name of the URI.
ssl = {"server_hostname": None} if uri.startswith("amqps:") else False
run([Conversations], {"AMQP_URI": uri, "AMQP_SSL": ssl})
