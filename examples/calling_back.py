"""A nameko service that subscribes to an event, and asks Samtal for more over RPC."""

import eventlet

eventlet.monkey_patch()

import os

from kombu import Queue
from nameko.cli.run import run
from nameko.extensions import DependencyProvider
from nameko.messaging import consume
from nameko.rpc import RpcProxy


class Token(DependencyProvider):
    def worker_setup(self, worker_ctx):  # nameko sends the context data with every call.
        worker_ctx.data["auth_token"] = os.environ["TOKEN"]


class Ticker:
    name = "ticker"
    token = Token()
    membership = RpcProxy("membership")

    @consume(Queue(os.environ["AMQP_QUEUE"], no_declare=True))
    def announce(self, event):
        with eventlet.Timeout(30, TimeoutError):  # RpcProxy alone would wait forever.
            unit = self.membership.get_unit(code=event["data"]["unit"])
        print(f"{event['data']['count']} conversations in {unit['name']}", flush=True)


run([Ticker], {"AMQP_URI": os.environ["AMQP_URI"]})
