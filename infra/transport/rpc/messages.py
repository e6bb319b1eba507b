"""Checks the addresses on an incoming RPC call, and formats calls and replies for the broker.

A call is a message with the routing key `<service>.<method>`. Its reply is published to the same
exchange, with the call's `reply_to` as the key. Samtal's services call through RPC_EXCHANGE, and
each external system through an exchange of its own.
"""

import re
from typing import Any

import amqp
from kombu import Producer
from nameko.exceptions import serialize

from infra.config import SERVICES
from infra.core.errors import PROBLEMS, Problem
from infra.transport.rabbitmq.topology import (
    INTERNAL_PREFIX,
    RPC_EXCHANGE,
    SUBSCRIBER_RPC_EXCHANGE_PATTERN,
)

CONTENT_TYPE = "application/json"

MAX_MESSAGE_BYTES = 16_000_000
"""The broker's `max_message_size`. It is twice the largest call, a mailing with attachments."""


def has_valid_reply_address(call: amqp.Message) -> bool:
    """Whether it is safe to publish a reply to the call's exchange, with its `reply_to` as key."""
    reply_to = call.properties.get("reply_to")
    if not reply_to:
        return False
    if str(reply_to).partition(".")[0] in SERVICES:
        # A key such as `membership.list_members` would turn the reply into a call to that service.
        return False
    exchange = str(call.delivery_info["exchange"])
    return exchange == RPC_EXCHANGE or bool(re.fullmatch(SUBSCRIBER_RPC_EXCHANGE_PATTERN, exchange))


def permitted_method(call: amqp.Message, service: str) -> str | None:
    """Return the method that a call names, or None if the call may have evaded access control.

    The routing key is `<service>.<method>`. The broker checks that the sender may use that key, but
    an external system has three ways around the check.
    """
    addressee, _, method = str(call.delivery_info["routing_key"]).partition(".")
    if addressee != service:
        # The header `CC: mail.x` also delivers a call with the key `campaign.x` to mail.
        return None
    if "x-death" in (call.headers or {}):
        # The message was dead-lettered from the sender's own queue, which can give it any key.
        return None
    if method.startswith(INTERNAL_PREFIX) and call.delivery_info["exchange"] != RPC_EXCHANGE:
        # An external system controls the exchange through which it calls, so only Samtal's own
        # exchange is trusted with internal calls.
        return None
    return method


def publish_json(
    channel: amqp.Channel, body: bytes, exchange: str, key: str, **options: Any
) -> None:
    """Publish a call or a reply, as a transient message, since it may hold personal data."""
    options |= {"content_type": CONTENT_TYPE, "content_encoding": "utf-8"}
    Producer(channel).publish(body, key, exchange=exchange, delivery_mode="transient", **options)


def serialise_error(error: Exception) -> Any:
    """Return an error in nameko's format. A Problem also gets its document, under `problem`."""
    if not isinstance(error, Problem):
        return serialize(error)
    # nameko's clients show only the type and the text, so the text has the code and the fields.
    fields = [f"{name}: {' '.join(texts)}" for name, texts in error.errors.items()]
    extra_values = [f"{name}: {value}" for name, value in error.more.items()]
    text = "\n".join([f"{error.code}: {error}", *fields, *extra_values])
    # The name of a subclass, such as Erased, could say more than the HTTP response does.
    kind = PROBLEMS.get(error.status, Problem)
    names = {"exc_type": kind.__name__, "exc_path": f"{kind.__module__}.{kind.__name__}"}
    return serialize(Exception(text)) | names | {"problem": error.document()}
