"""A nameko service that handles Samtal's events, calls it, and has methods and events too."""

import os
import time

import eventlet
import requests
from nameko.events import EventDispatcher, event_handler
from nameko.extensions import DependencyProvider
from nameko.rpc import RpcProxy, rpc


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
    dispatch = EventDispatcher()

    @rpc
    def describe(self, unit, count):
        self.sign_in()
        with eventlet.Timeout(30, TimeoutError):  # RpcProxy alone would wait forever.
            return f"{count} conversations in {self.membership.get_unit(code=unit)['name']}"

    @event_handler("campaign", "conversation_logged")
    def announce(self, event):
        self.dispatch("announced", self.describe(event["data"]["unit"], event["data"]["count"]))

    @event_handler("ticker", "announced")
    def show(self, line):
        print(line, flush=True)
