"""After a rollback, unbinds the events that the earlier version would dead-letter.

The events stay in the feeds. Run this file with the version that you have gone back to.
"""

from infra import config
from infra.rabbitmq.topology import exchange_of, queue_of
from samtal.broker.management_api import ManagementApi
from samtal.feeds.catalogue import facts
from samtal.feeds.subscriptions import subscriptions

api = ManagementApi(config.load())
routes = {fact.type(): (exchange_of(fact.event_source), fact.routing_key()) for fact in facts()}
handled = {(queue_of(each.service), *routes[each.event_type]) for each in subscriptions()}
for queue in map(queue_of, config.SERVICES):
    for each in api.get("queues", api.vhost, queue, "bindings") or []:
        if each["source"] and (queue, each["source"], each["routing_key"]) not in handled:
            api.delete(
                "bindings", api.vhost, "e", each["source"], "q", queue, each["properties_key"]
            )
