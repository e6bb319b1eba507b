"""The RPC server survives any message and an outage, and stops gracefully."""

import signal
import struct
from contextlib import closing
from typing import Any
from uuid import uuid4

import pika
import psycopg2
import pytest
import requests

from tests.infra.transport.rpc.conftest import EXCHANGE, VHOST, Callee
from tests.infra.transport.rpc.sample_requests import NAME, joining
from tests.servers import PostgresServer
from tests.support.poison import RawHeader, nested_header
from tests.support.process import eventually
from tests.support.rpc import PlainCaller, payload

pytestmark = pytest.mark.extended

MAIN_QUEUE = "rpc-membership"
GET_UNIT = "membership.get_unit"
MALMO = payload(code="1280")
WAITING = "SELECT count(*) FROM pg_locks WHERE relation = 'member'::regclass AND NOT granted"


def is_answered(plain_caller: PlainCaller, token: str) -> bool:
    return bool(plain_caller.call(GET_UNIT, token, {"code": "1280"})["result"]["code"] == "1280")


@pytest.mark.parametrize(
    ("body", "kind"),
    [
        (b"", "MalformedRequest"),
        (b"[1, 2]", "MalformedRequest"),
        (b'{"args": 5, "kwargs": []}', "MalformedRequest"),
        (b"\xff\xfe" + NAME.encode(), "Malformed"),
        (b'{"kwargs": {"items": %s}}' % (b"[" * 20_000 + b"]" * 20_000), "Malformed"),
        (payload(items={"__type__": "uuid", "__value__": NAME}), "Malformed"),
        (payload(items="\ud800"), "Invalid"),
        (payload(**{"\ud800": 1}), "IncorrectSignature"),
        (b'{"args": 5, "kwargs": {}}', "MalformedRequest"),
        (payload(items=[NAME * 850_000]), "TooLarge"),
    ],
    ids=range(10),
)
def test_bad_body_gets_an_error_and_a_log_line(
    callee: Callee, plain_caller: PlainCaller, token: str, body: bytes, kind: str
) -> None:
    plain_caller.send("membership.join_batch", body, headers={"nameko.auth_token": token})
    error = plain_caller.reply()["error"]
    assert error["exc_type"] == callee.logged("call_answered")[-1]["error"] == kind
    assert NAME not in str(error) + callee.membership.log.read_text(encoding="utf-8")


@pytest.mark.parametrize("value", [5, None, b"\xff", "\n" * 300, [5, [""]], {"a": 1}], ids=repr)
def test_odd_context_data_is_ignored_or_refused(
    plain_caller: PlainCaller, token: str, value: Any
) -> None:
    names = ("call_id_stack", "correlation_id", "traceparent", "caller", "auth_token")
    headers = {f"nameko.{name}": value for name in names}
    plain_caller.send(GET_UNIT, MALMO, headers=headers)
    assert plain_caller.reply()["error"]["exc_type"] == "Unauthorized"
    plain_caller.send(GET_UNIT, MALMO, headers={**headers, "nameko.auth_token": token})
    assert plain_caller.reply()["result"]["code"] == "1280"


@pytest.mark.parametrize("content_type", [None, "application/x-python-serialize"])
def test_call_in_another_format_is_told_to_use_json(
    plain_caller: PlainCaller, token: str, content_type: str | None
) -> None:
    plain_caller.send(
        GET_UNIT, b"\x80", content_type=content_type, headers={"nameko.auth_token": token}
    )
    assert "not JSON" in plain_caller.reply()["error"]["value"]


@pytest.mark.slow
def test_unreadable_calls_are_dropped_and_others_answered(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    times = [b"T" + struct.pack(">Q", seconds) for seconds in (2**40, 2**62, 2**64 - 1)]
    for value in (*times, nested_header(5000)):
        plain_caller.channel.basic_publish(EXCHANGE, GET_UNIT, MALMO, RawHeader(value))
        assert is_answered(plain_caller, token)
    for properties in (
        {"reply_to": b"\xff"},
        {"reply_to": None},
        {"reply_to": "membership.join"},
        {"reply_to": "nobody", "content_type": b"\xff"},
        {"reply_to": "nobody", "headers": {b"\xff": 1}},
    ):
        plain_caller.send(GET_UNIT, MALMO, **properties)
        assert is_answered(plain_caller, token)
    plain_caller.send(b"membership.\xff", MALMO, reply_to="nobody")
    assert is_answered(plain_caller, token)
    assert callee.logged("call_dropped")
    assert_nothing_is_left(callee)


@pytest.mark.slow
def test_reply_that_the_broker_refuses_is_given_up(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    key = str(uuid4())
    full = {"x-max-length": 0, "x-overflow": "reject-publish"}
    plain_caller.channel.queue_declare(f"rpc.reply-ombud-{key}", exclusive=True, arguments=full)
    plain_caller.channel.queue_bind(f"rpc.reply-ombud-{key}", EXCHANGE, key)
    plain_caller.send(GET_UNIT, MALMO, reply_to=key)
    assert is_answered(plain_caller, token)
    assert_nothing_is_left(callee)


@pytest.mark.slow
def test_call_through_another_exchange_is_dropped(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    dropped = len(callee.logged("call_dropped"))
    plain_caller.channel.exchange_declare("ombud.detour", "fanout", auto_delete=True)
    plain_caller.channel.exchange_bind(EXCHANGE, "ombud.detour")
    plain_caller.channel.basic_publish(
        "ombud.detour", GET_UNIT, MALMO, pika.BasicProperties(reply_to="x")
    )
    eventually(lambda: len(callee.logged("call_dropped")) > dropped, "the call is dropped")
    assert is_answered(plain_caller, token)
    assert_nothing_is_left(callee)


def assert_nothing_is_left(callee: Callee) -> None:
    def is_empty() -> bool:
        counts = callee.broker.ctl("list_queues", "-p", "calls", "name", "messages")
        return "rpc-membership\t0" in counts

    eventually(is_empty, "every call is acknowledged", 30)
    assert callee.logged("service_died") == []


@pytest.mark.slow
def test_calls_are_answered_again_after_an_outage(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    assert is_answered(plain_caller, token)

    def broker_outages() -> int:
        return sum(line["down"] == "broker" for line in callee.logged("outage_started"))

    before = broker_outages()
    callee.proxy.cut()
    eventually(lambda: broker_outages() > before, "membership notices")
    plain_caller.send(GET_UNIT, MALMO, headers={"nameko.auth_token": token})
    callee.proxy.heal()
    assert plain_caller.reply()["result"]["code"] == "1280"
    assert broker_outages() == before + 1


@pytest.mark.slow
def test_spare_queue_takes_calls_only_while_main_queue_is_unusable(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    main = "rpc-membership"
    spare = "rpc-membership.spare"
    login = pika.URLParameters(callee.uri("membership"))
    # One node cannot be lost, but another connection's exclusive queue is just as unusable.
    with pika.BlockingConnection(login) as connection:
        channel = connection.channel()
        lost = len(callee.logged("rpc_queue_lost"))

        def status(queue: str) -> Any:
            return channel.queue_declare(queue, passive=True).method

        callee.proxy.cut()
        channel.queue_delete(main)
        channel.queue_declare(main, exclusive=True)
        callee.proxy.heal()
        eventually(lambda: len(callee.logged("rpc_queue_lost")) > lost, "membership notices")
        assert is_answered(plain_caller, token)
        channel.queue_delete(main)
        eventually(lambda: status(spare).consumer_count == 0, "membership leaves the spare queue")
        assert is_answered(plain_caller, token)
        assert status(spare).message_count == 0


def replace_main_queue(callee: Callee, arguments: dict[str, str]) -> None:
    """Let membership find a main queue that was declared with these arguments."""
    callee.proxy.cut()
    with pika.BlockingConnection(pika.URLParameters(callee.uri("membership"))) as connection:
        channel = connection.channel()
        channel.queue_delete(MAIN_QUEUE)
        channel.queue_declare(MAIN_QUEUE, durable=True, arguments=arguments)
    callee.proxy.heal()


def read_main_queue(callee: Callee) -> Any:
    return requests.get(f"{callee.broker.api}/api/queues/{VHOST}/{MAIN_QUEUE}", timeout=60).json()


def count_main_consumers(callee: Callee) -> int:
    with pika.BlockingConnection(pika.URLParameters(callee.uri("membership"))) as connection:
        declared = connection.channel().queue_declare(MAIN_QUEUE, passive=True)
    return int(declared.method.consumer_count)


@pytest.mark.slow
def test_classic_queue_that_names_no_type_stays_in_use(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    replace_main_queue(callee, {})
    eventually(lambda: count_main_consumers(callee) == 1, "membership uses the queue")
    assert is_answered(plain_caller, token)


@pytest.mark.slow
def test_quorum_queue_takes_no_calls_and_is_followed_by_a_classic_queue(
    callee: Callee, plain_caller: PlainCaller, token: str
) -> None:
    lost = len(callee.logged("rpc_queue_lost"))
    replace_main_queue(callee, {"x-queue-type": "quorum"})
    eventually(lambda: len(callee.logged("rpc_queue_lost")) > lost, "membership notices")
    assert is_answered(plain_caller, token)
    assert count_main_consumers(callee) == 0

    with pika.BlockingConnection(pika.URLParameters(callee.uri("membership"))) as connection:
        connection.channel().queue_delete(MAIN_QUEUE)
    eventually(lambda: read_main_queue(callee).get("type") == "classic", "the queue is replaced")
    eventually(lambda: count_main_consumers(callee) == 1, "membership uses the new queue")
    assert is_answered(plain_caller, token)
    assert read_main_queue(callee)["arguments"] == {"x-queue-type": "classic"}


@pytest.mark.slow
def test_stop_answers_the_calls_in_progress(
    callee: Callee, plain_caller: PlainCaller, token: str, databases: PostgresServer
) -> None:
    def queue() -> Any:
        with pika.BlockingConnection(pika.URLParameters(callee.uri("membership"))) as connection:
            return connection.channel().queue_declare("rpc-membership", passive=True).method

    body = joining()
    with closing(psycopg2.connect(databases.url("calls_membership"))) as holding:
        holding.cursor().execute("LOCK TABLE member")
        plain_caller.send("membership.join", payload(**body), headers={"nameko.auth_token": token})
        eventually(lambda: databases.execute(WAITING, database="calls_membership") != "0", "waits")
        callee.membership.process.send_signal(signal.SIGTERM)
        eventually(lambda: queue().consumer_count == 0, "new calls go to other replicas")
    try:
        assert plain_caller.reply()["result"]["id"] == body["id"]
        assert callee.membership.process.wait(60) == 0
        assert queue().message_count == 0
    finally:
        callee.membership.close()
        callee.start()
