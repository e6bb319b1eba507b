"""A helper script that prints the event type inferred from each message's routing.

The script publishes two messages through an exchange and one directly to the queue. It runs in its
own process, with eventlet's monkey patching.

Usage: `green_addresses.py URI`
"""

import infra.startup.runner  # noqa: F401, I001  it patches the standard library, so it comes first

import sys

import amqp

from infra.rabbitmq.connections import connect
from infra.rabbitmq.deliveries import Deliveries

QUEUE = "green.addresses"
uri = sys.argv[1]
connection = connect(uri)
channel = connection.channel()
channel.exchange_declare("sample.events", "topic", durable=True, auto_delete=False)
channel.queue_declare(QUEUE, durable=True, auto_delete=False)
channel.queue_bind(QUEUE, "sample.events", "#")
channel.confirm_select()
for exchange, key in (("sample.events", "visited"), ("sample.events", "visited.v2"), ("", QUEUE)):
    channel.basic_publish_confirm(amqp.Message(b"{}"), exchange, key)
read: list[str | None] = []
deliveries = Deliveries(uri, QUEUE, lambda _, sent_as: read.append(sent_as), lambda: None)  # type: ignore[arg-type,func-returns-value]
while len(read) < 3:
    deliveries.take(3, 1.0)
deliveries.close()
channel.queue_delete(QUEUE)
connection.collect()
print(*read)
