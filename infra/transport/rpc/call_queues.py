"""The two queues in which calls to a service wait: its main queue and its spare queue.

The main queue lives on one node of the broker, and is unusable while that node is down. For
example, mail's calls then take another way (decision 0006):

    normally           RPC_EXCHANGE -> queue `rpc-mail`
    the node is down   RPC_EXCHANGE -> its alternate exchange -> exchange `rpc-mail.spare`
                       -> queue `rpc-mail.spare`, on a node that is up

RabbitMQ gives an alternate exchange the messages that match no binding. A service therefore
switches to its spare queue by unbinding its main queue, and back by binding it again.
"""

from contextlib import suppress

import amqp

from infra.transport.rabbitmq.channel_pool import ChannelPool
from infra.transport.rabbitmq.connections import AMQP_ERRORS, time_limit
from infra.transport.rabbitmq.topology import RPC_EXCHANGE, rpc_queue_of, spare_queue_of

BIND_TIMEOUT_SECONDS = 5.0

CLASSIC = {"x-queue-type": "classic"}
"""A broker's default type may be the quorum queue, which writes every call to disk."""

SPARE_ARGUMENTS = {**CLASSIC, "x-expires": 30_000}
"""An unused spare queue expires, so that the next one is created on a node that is alive."""


class CallQueues:
    """Declares one service's queues for calls. `main` and `spare` are their names."""

    def __init__(self, service: str, channels: ChannelPool) -> None:
        self.main = rpc_queue_of(service)
        self.spare = spare_queue_of(service)
        self._binding_key = f"{service}.*"
        self._channels = channels

    def try_declare_main(self) -> bool:
        """Declare the main queue, and return whether it is a classic queue on a node that is up."""
        with suppress(*AMQP_ERRORS), self._channels.borrow() as channel, time_limit():
            channel.queue_declare(self.main, durable=True, auto_delete=False, arguments=CLASSIC)
            return True
        return False

    def declare_spare(self, channel: amqp.Channel) -> None:
        """Declare the spare queue, and bind it to the exchange of the same name."""
        channel.queue_declare(
            self.spare, durable=True, auto_delete=False, arguments=SPARE_ARGUMENTS
        )
        channel.queue_bind(self.spare, exchange=self.spare, routing_key=self._binding_key)

    def direct_calls_to(self, queue: str, channel: amqp.Channel) -> None:
        """Make the broker put new calls in `queue`, which is `main` or `spare`."""
        with time_limit(BIND_TIMEOUT_SECONDS):
            if queue == self.main:
                channel.queue_bind(self.main, RPC_EXCHANGE, self._binding_key)
            else:
                # RabbitMQ 3.10 refuses to unbind a queue whose node is down, but it has already
                # suspended the binding by itself.
                with suppress(amqp.NotFound):
                    channel.queue_unbind(self.main, RPC_EXCHANGE, self._binding_key)
