"""After a rollback, unbinds the events that the earlier version would dead-letter.

The events stay in the feeds. Run this file with the version that you have gone back to.
"""

from infra import config
from infra.transport.rabbitmq.topology import exchange_of, queue_of
from samtal.broker.management_api import ManagementApi
from samtal.feeds.catalogue import all_event_classes
from samtal.feeds.subscriptions import subscriptions

api = ManagementApi(config.load())
routes = {
    event_class.type(): (exchange_of(event_class.event_source), event_class.routing_key())
    for event_class in all_event_classes()
}
handled = {
    (queue_of(subscription.service), *routes[subscription.event_type])
    for subscription in subscriptions()
}
for queue in map(queue_of, config.SERVICES):
    for binding in api.get("queues", api.vhost, queue, "bindings") or []:
        if binding["source"] and (queue, binding["source"], binding["routing_key"]) not in handled:
            api.delete(
                "bindings", api.vhost, "e", binding["source"], "q", queue, binding["properties_key"]
            )
