"""A nameko service that handles Samtal's events, calls it, and has methods and events too."""

import os
import time

import eventlet
import requests
from nameko.events import EventDispatcher, event_handler
from nameko.extensions import DependencyProvider
from nameko.rpc import RpcProxy, rpc
from nameko.timer import timer

counts = {}  # In place of a database, so each start reads the whole feed.
place = {"after": 0}


def keep(event):  # A voided report stays, with the count 0, so order and duplicates don't matter.
    if event["type"] == "campaign.conversation_logged.v1":
        counts.setdefault(event["data"]["conversation_id"], event["data"]["count"])
    elif event["type"] == "campaign.conversation_voided.v1":
        counts[event["data"]["conversation_id"]] = 0


class SignIn(DependencyProvider):
    """Provides a function that puts a token in the context data, which goes with every call."""

    renew_at = 0

    def get_dependency(self, worker_ctx):
        return lambda: worker_ctx.data.update(auth_token=self.get_token())

    def get_token(self):
        if time.monotonic() > self.renew_at:
            client = (os.environ["CLIENT_ID"], os.environ["CLIENT_SECRET"])
            grant = {"grant_type": "client_credentials"}
            response = requests.post(os.environ["TOKEN_URL"], grant, auth=client, timeout=30)
            response.raise_for_status()
            self.token = response.json()["access_token"]
            self.renew_at = time.monotonic() + response.json()["expires_in"] / 2
        return self.token


class Ticker:
    name = "ticker"  # The name of the broker user.
    sign_in = SignIn()
    membership = RpcProxy("membership")
    campaign = RpcProxy("campaign")
    dispatch = EventDispatcher()

    @rpc
    def describe(self, unit, count):
        self.sign_in()
        with eventlet.Timeout(30, TimeoutError):  # RpcProxy alone would wait forever.
            return f"{count} conversations in {self.membership.get_unit(unit)['name']}"

    @rpc
    def total(self):
        return sum(counts.values())

    @timer(int(os.environ.get("CATCH_UP_SECONDS", "30")), eager=True)
    def catch_up(self):  # The queues lack earlier events, and any that were purged or dropped.
        while True:
            self.sign_in()
            with eventlet.Timeout(30, TimeoutError):
                page = self.campaign.list_events(**place)
            for event in page["items"]:
                keep(event)
            place.update(after=page["next"], epoch=page["epoch"])
            if not page["has_more"]:
                return

    @event_handler("campaign", "conversation_voided")
    def take_back(self, event):
        keep(event)
        self.dispatch("announced", self.describe(event["data"]["unit"], -event["data"]["count"]))

    @event_handler("campaign", "conversation_logged")
    def announce(self, event):
        keep(event)
        self.dispatch("announced", self.describe(event["data"]["unit"], event["data"]["count"]))

    @event_handler("ticker", "announced")
    def show(self, line):
        print(line, flush=True)
