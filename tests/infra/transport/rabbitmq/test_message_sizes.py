"""Tests the size limits of events and RPC messages, without a broker."""

import json
from unittest.mock import Mock, patch

import pytest
from pika.spec import Basic

from infra.config import SERVICES
from infra.events.event import MAX_EVENT_BYTES
from infra.events.subscription import UndecodableMessage
from infra.transport.http.openapi import list_routes
from infra.transport.rabbitmq.deliveries import OVERSIZED_SAMPLE_BYTES, Deliveries
from infra.transport.rabbitmq.topology import RPC_EXCHANGE
from infra.transport.rpc.messages import MAX_MESSAGE_BYTES
from infra.transport.rpc.server import RpcServer
from samtal.installation.run import service_class
from tests.support.process import PROJECT


def test_oversized_event_is_cut_short_unparsed_and_the_next_one_is_read() -> None:
    connection = Mock()
    read = Mock(side_effect=lambda body, _sent_as: body)
    deliveries = Deliveries(connection, "queue", read, Mock())
    deliveries.start()
    receive = connection.ask.call_args.args[2]
    largest = b"x" * MAX_EVENT_BYTES
    for tag, body in enumerate((largest + b"x", largest), start=1):
        receive(None, Basic.Deliver(delivery_tag=tag, exchange="a.events"), None, body)

    oversized, following = deliveries.take(2, 0)

    assert isinstance(oversized, UndecodableMessage)
    assert len(oversized.body) == OVERSIZED_SAMPLE_BYTES
    assert f"has {MAX_EVENT_BYTES + 1} bytes" in str(oversized.error)
    assert following == largest
    assert read.call_count == 1


def test_reply_that_the_broker_would_refuse_becomes_an_error() -> None:
    server = RpcServer()
    server.container = Mock(service_name="membership")
    server.methods["get_unit"] = Mock(handle_call=lambda *_: b"1" * MAX_MESSAGE_BYTES)
    call = Mock(body=b"{}", headers={}, properties={"reply_to": "caller"})
    call.delivery_info = {"exchange": RPC_EXCHANGE, "routing_key": "membership.get_unit"}

    with patch.object(server, "_reply") as send_reply:
        server._answer_and_acknowledge(call)

    reply = json.loads(send_reply.call_args.args[1])
    assert reply["error"]["problem"]["type"] == "too_large"


def test_broker_has_the_limit_that_the_services_expect() -> None:
    settings = (PROJECT / "infra/deploy/rabbitmq/rabbitmq.conf").read_text("utf-8")
    assert f"max_message_size = {MAX_MESSAGE_BYTES}" in settings.splitlines()


@pytest.mark.parametrize("service", SERVICES)
def test_broker_takes_the_largest_call(service: str) -> None:
    limits = [route.max_body for _, route in list_routes(service_class(service))]
    assert max(limits) < MAX_MESSAGE_BYTES
