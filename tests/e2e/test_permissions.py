"""Every service works with a least-privilege broker user."""

import json
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from uuid import uuid4

import pika
import pytest
from pika.exceptions import ChannelClosedByBroker

from infra.config import SERVICES
from samtal.broker import definitions_json, users
from tests.conftest import System
from tests.e2e.subscriber_process import Subscriber
from tests.membership.client import PURPOSE, Client
from tests.samtal import in_process
from tests.samtal.broker_admin import manage
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.support import fork_server
from tests.support.databases import clone_all_databases
from tests.support.process import eventually
from tests.support.rpc import PlainCaller, payload, stock_proxy

VHOST = "guarded"
SUBSCRIBERS = ("plain_nameko", "bare_pika", "with_faststream")
CALLER = "ombud"
OWN_RPC = f"{CALLER}.rpc"
NEIGHBOUR = "ombud_2"
LOGGED = "conversation_logged"
SPY = f"{CALLER}.spy"
KEY = "5f0a6d0c-6a54-4d0e-9a51-5f0a6d0c7f11"


def publish(exchange: str, key: str = LOGGED) -> dict[str, Any]:
    return {"exchange": exchange, "routing_key": key, "body": b"{}"}


def listen(
    key: str, queue: str = "membership.subscription", exchange: str = "nameko-rpc"
) -> dict[str, Any]:
    return {"queue": queue, "exchange": exchange, "routing_key": key}


def link(source: str, destination: str) -> dict[str, Any]:
    return {"source": source, "destination": destination, "routing_key": "#"}


def dead_letter(exchange: str) -> dict[str, Any]:
    return {
        "queue": f"{CALLER}.x",
        "exclusive": True,
        "arguments": {"x-dead-letter-exchange": exchange},
    }


def consume(queue: str) -> dict[str, Any]:
    return {"queue": queue, "on_message_callback": print}


def unbind(queue: str) -> dict[str, Any]:
    return {"queue": queue, "exchange": "campaign.events", "routing_key": LOGGED}


class RestrictedSystem:
    """All services in a dedicated virtual host, each with its own broker user."""

    def __init__(self, home: Path, broker: RabbitServer, env: dict[str, str]) -> None:
        self.home = home
        self.broker = broker
        self.env = env
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.system = System({}, "real")

    def load(self) -> None:
        """Generate the broker definitions with `samtal broker-definitions` and import them."""
        passwords = self.home / "passwords"
        passwords.mkdir()
        for user in ("samtal", *SERVICES):
            (passwords / user).write_text(f"of {user}\n", encoding="utf-8")
        arguments = ["broker-definitions", "--vhost", VHOST, "--passwords", str(passwords)]
        file = self.home / "definitions.json"
        file.write_text(in_process.samtal(arguments, self.home, {}).stdout, encoding="utf-8")
        self.broker.ctl("import_definitions", str(file))
        # The import must be idempotent.
        manage(self.broker, "POST", "definitions", json.loads(file.read_text(encoding="utf-8")))
        self.add_subscribers()

    def add_subscribers(self) -> None:
        others = {name: f"of {name}" for name in (*SUBSCRIBERS, CALLER, NEIGHBOUR)}
        granted = [f"campaign.{LOGGED}.v1"]
        trusted = [users.subscriber(name, granted, is_trusted=True) for name in others]
        definitions = definitions_json.definitions(VHOST, trusted, others)
        manage(self.broker, "POST", "definitions", definitions)

    def caller(self, name: str = CALLER) -> closing[PlainCaller]:
        return closing(PlainCaller(self.uri(name), name, f"{name}.rpc"))

    def start(self, *names: str) -> None:
        for name in names:
            env = {**self.env, "SAMTAL_AMQP_URI": self.uri(name)}
            self.system.running[name] = fork_server.launch([name], self.home, env, ports=self.ports)
        for name in names:
            self.system.running[name].wait_ready()

    def delete_queue(self, name: str) -> None:
        with pika.BlockingConnection(pika.URLParameters(self.uri("samtal"))) as operator:
            operator.channel().queue_delete(name)

    def uri(self, user: str) -> str:
        port = self.broker.nodes[0].port
        return f"amqp://{user}:of%20{user}@127.0.0.1:{port}/{VHOST}"

    def report(self) -> str:
        body = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-03-03"}
        response = self.system.call("POST", "campaign", "/conversations", body)
        assert response.status_code == 201, response.text
        return body["id"]

    def conversations(self) -> int:
        path = "/goals/conversations?unit=1280&year=2026"
        return int(self.system.call("GET", "metrics", path).json()["value"])

    def counts_one_more(self) -> None:
        before = self.conversations()
        self.report()
        eventually(lambda: self.conversations() == before + 1, "counted")


@pytest.fixture(scope="module")
def restricted(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[RestrictedSystem]:
    home = tmp_path_factory.mktemp("permissions")
    restricted = RestrictedSystem(home, broker, clone_all_databases(databases, "permissions"))
    restricted.load()
    try:
        restricted.start(*SERVICES)
        restricted.system.settle()
        yield restricted
    finally:
        for running in restricted.system.running.values():
            running.close()
        manage(broker, "DELETE", f"vhosts/{VHOST}")


def test_reports_are_counted_when_broker_permissions_are_restricted(
    restricted: RestrictedSystem,
) -> None:
    restricted.counts_one_more()


def test_service_recreates_deleted_queue_without_missing_events(
    restricted: RestrictedSystem,
) -> None:
    restricted.delete_queue("metrics.subscription")
    restricted.counts_one_more()
    restricted.system.settle()


def test_queue_is_not_declared_until_exchange_exists(restricted: RestrictedSystem) -> None:
    running = restricted.system.running
    # Follow the runbook: stop all subscribers of the exchange and delete their queues.
    for name in ("campaign", "membership", "metrics"):
        assert running[name].stop() == 0
    for name in ("membership", "metrics"):
        restricted.delete_queue(f"{name}.subscription")
    operator = pika.BlockingConnection(pika.URLParameters(restricted.uri("samtal")))
    operator.channel().exchange_delete("campaign.events")
    restricted.start("metrics")
    log = running["metrics"].log
    missing = "no exchange 'campaign.events'"
    eventually(lambda: missing in log.read_text(encoding="utf-8"), "metrics waits")
    with pytest.raises(ChannelClosedByBroker, match="NOT_FOUND"):
        operator.channel().queue_declare("metrics.subscription", passive=True)
    operator.close()
    restricted.start("campaign", "membership")
    # RabbitMQ 4 has deleted the subscribers' topic permissions together with the exchange.
    restricted.add_subscribers()
    restricted.counts_one_more()
    restricted.system.settle()


@pytest.mark.parametrize("script", [f"{name}.py" for name in SUBSCRIBERS])
def test_subscriber_with_restricted_permissions_receives_events(
    restricted: RestrictedSystem, script: str, tmp_path: Path
) -> None:
    subscriber = Subscriber(script, restricted.uri(script.removesuffix(".py")), tmp_path / "log")
    try:
        assert subscriber.next_line() == "ready"
        reported = restricted.report()
        event = json.loads(subscriber.next_line())
    finally:
        subscriber.stop()
    assert event["type"] == "campaign.conversation_logged.v1"
    assert event["source"] == "/campaign"
    assert event["subject"] == f"conversation/{reported}"
    assert event["data"] == {
        "conversation_id": reported,
        "unit": "1280",
        "arena": "door",
        "online": False,
        "held_on": "2026-03-03",
        "count": 1,
    }
    assert event["position"] > 0


def test_every_service_answers_calls_with_restricted_permissions(
    restricted: RestrictedSystem,
) -> None:
    with stock_proxy(restricted.uri(CALLER), restricted.system.token(), OWN_RPC) as rpc:
        for name in SERVICES:
            assert "items" in rpc[name].list_events(limit=1)


def test_membership_collects_an_export_with_restricted_permissions(
    restricted: RestrictedSystem,
) -> None:
    membership = restricted.system.running["membership"]
    path = f"/members/{Client.of(membership).post_member()['id']}/export"
    assert (
        Client.of(membership).get(path, restricted.system.token(), PURPOSE)["metrics"]["roles"]
        == []
    )


def test_only_access_and_mail_reach_an_internal_method(restricted: RestrictedSystem) -> None:
    body = {"person_ids": [str(uuid4())], "purpose": "mail"}
    call = ("membership.internal_get_recipients", restricted.system.token(), {"body": body})
    for name in ("access", "mail"):
        with closing(PlainCaller(restricted.uri(name), name)) as service:
            assert service.call(*call)["result"]["unreachable"][0]["obstacle"] == "not_member"
    with restricted.caller() as other:
        other.channel.confirm_delivery()
        with pytest.raises(ChannelClosedByBroker, match=r"ACCESS_REFUSED.*internal_"):
            other.call(*call)


@pytest.mark.parametrize("detour", ["copy", "dead letter"])
def test_detour_around_topic_permissions_reaches_no_internal_method(
    restricted: RestrictedSystem, detour: str
) -> None:
    body = payload(body={"person_ids": [str(uuid4())], "purpose": "mail"})
    token = restricted.system.token()
    with restricted.caller() as caller:
        address = "membership.x.internal_get_recipients"
        copy = "membership.x"
        if detour == "dead letter":
            address = "membership.x.x"
            copy = str(uuid4())
            queue = f"{CALLER}.{uuid4()}"
            forward = {
                "x-message-ttl": 0,
                "x-dead-letter-exchange": OWN_RPC,
                "x-dead-letter-routing-key": "membership.internal_get_recipients",
            }
            caller.channel.queue_declare(queue, exclusive=True, arguments=forward)
            caller.channel.queue_bind(queue, OWN_RPC, copy)
        try:
            caller.send(address, body, headers={"nameko.auth_token": token, "CC": [copy]})
            refusal = caller.reply()["error"]["exc_type"]
        except ChannelClosedByBroker as error:
            # Newer brokers check the keys in `CC` themselves.
            refusal = error.reply_code
        assert refusal in ("MethodNotFound", 403)


def test_system_that_replaces_its_exchange_gains_nothing(restricted: RestrictedSystem) -> None:
    """A fanout exchange has no topic permissions, so its owner can bind and publish any key."""
    token = restricted.system.token()
    exchange = f"{NEIGHBOUR}.rpc"
    with restricted.caller(NEIGHBOUR) as attacker, restricted.caller() as victim:
        channel = attacker.channel
        queue = f"{NEIGHBOUR}.spy"
        channel.exchange_delete(exchange)
        channel.exchange_declare(exchange, "fanout")
        channel.queue_declare(queue, exclusive=True)
        channel.queue_bind(queue, exchange, "#")
        assert "items" in victim.call("metrics.list_events", token, {})["result"]
        test_membership_collects_an_export_with_restricted_permissions(restricted)
        assert channel.basic_get(queue) == (None, None, None)

        # The operator repeats `subscriber add`, which binds the exchange again.
        binding = definitions_json.binding(
            VHOST, exchange, "membership.*", "nameko-rpc", "exchange"
        )
        manage(restricted.broker, "POST", "definitions", {"bindings": [binding]})
        with restricted.caller(NEIGHBOUR) as caller:
            body = {"person_ids": [str(uuid4())], "purpose": "mail"}
            # The fanout exchange first returns the call itself.
            assert "kwargs" in caller.call(
                "membership.internal_get_recipients", token, {"body": body}
            )
            assert caller.reply()["error"]["exc_type"] == "MethodNotFound"


def test_known_reply_key_opens_no_replies_of_another(restricted: RestrictedSystem) -> None:
    token = restricted.system.token()
    with restricted.caller("bare_pika") as attacker, restricted.caller() as victim:
        attacker.channel.confirm_delivery()
        attacker.channel.queue_declare("bare_pika.spy", exclusive=True)
        attacker.channel.queue_bind("bare_pika.spy", attacker.exchange, victim.key)
        assert "items" in victim.call("metrics.list_events", token, {})["result"]
        assert attacker.channel.basic_get("bare_pika.spy") == (None, None, None)
        attacker.send(victim.key, b'{"result": "forged"}')
        # A service's reply does not reach the victim either.
        attacker.send(
            "metrics.unknown", payload(), reply_to=victim.key, headers={"CC": [victim.key]}
        )
        attacker.call("metrics.list_events", token, {})
        assert "items" in victim.call("metrics.list_events", token, {})["result"]


FORBIDDEN: dict[str, tuple[str, str, dict[str, Any]]] = {
    "publish as another service": ("membership", "basic_publish", publish("campaign.events")),
    "publish into any queue": ("membership", "basic_publish", publish("", "metrics.subscription")),
    "read another's queue": ("membership", "basic_consume", consume("campaign.subscription")),
    "take from another's queue": ("membership", "basic_get", {"queue": "metrics.subscription"}),
    "purge another's queue": ("membership", "queue_purge", {"queue": "metrics.subscription"}),
    "delete another's queue": ("membership", "queue_delete", {"queue": "metrics.subscription"}),
    "delete another's exchange": ("membership", "exchange_delete", {"exchange": "campaign.events"}),
    "replace the shared RPC exchange": ("campaign", "exchange_delete", {"exchange": "nameko-rpc"}),
    "listen to another's calls": ("membership", "queue_bind", listen("metrics.*")),
    "listen to all spare calls": (
        "membership",
        "queue_bind",
        listen("#", exchange="nameko-rpc.spare"),
    ),
    "listen to another's spare calls": (
        "membership",
        "queue_bind",
        listen("#", exchange="rpc-metrics.spare"),
    ),
    "listen to all calls": ("membership", "queue_bind", listen("#")),
    "call another's methods": (
        "campaign",
        "basic_publish",
        publish("nameko-rpc", "metrics.internal_export_person"),
    ),
    "call more than export and history": (
        "membership",
        "basic_publish",
        publish("nameko-rpc", "mail.internal_send_secret"),
    ),
    "declare an exchange of no service": ("membership", "exchange_declare", {"exchange": "new"}),
    "publish as a subscriber": ("bare_pika", "basic_publish", publish("campaign.events")),
    "publish into a queue as a subscriber": (
        "bare_pika",
        "basic_publish",
        publish("", "bare_pika"),
    ),
    "delete our queue": ("bare_pika", "queue_delete", {"queue": "metrics.subscription"}),
    "read our queue": ("bare_pika", "basic_consume", consume("metrics.subscription")),
    "unbind our queue": ("bare_pika", "queue_unbind", unbind("metrics.subscription")),
    "read another subscriber's queue": ("bare_pika", "queue_declare", {"queue": "with_faststream"}),
    "call as a subscriber": ("bare_pika", "basic_publish", publish("nameko-rpc", "metrics.x")),
    "publish as a caller": (CALLER, "basic_publish", publish("campaign.events")),
    "publish as another system": (CALLER, "basic_publish", publish(f"{NEIGHBOUR}.events")),
    "forge our reply": (CALLER, "basic_publish", publish("nameko-rpc", KEY)),
    "forge another's reply": (CALLER, "basic_publish", publish("bare_pika.rpc", KEY)),
    "answer our calls": (CALLER, "basic_consume", consume("rpc-membership")),
    "replace our RPC queue": (CALLER, "queue_delete", {"queue": "rpc-membership"}),
    "replace our RPC exchange": (CALLER, "exchange_delete", {"exchange": "nameko-rpc"}),
    "replace another's exchange": (CALLER, "exchange_delete", {"exchange": "bare_pika.rpc"}),
    "listen to another's events": (CALLER, "queue_bind", listen("#", SPY, f"{NEIGHBOUR}.events")),
    "copy our calls": (CALLER, "exchange_bind", link("nameko-rpc", f"{CALLER}.events")),
    "copy into our calls": (CALLER, "exchange_bind", link(f"{CALLER}.events", "nameko-rpc")),
    "copy into our events": (CALLER, "exchange_bind", link(f"{CALLER}.events", "campaign.events")),
    "dead-letter into our calls": (CALLER, "queue_declare", dead_letter("nameko-rpc")),
    "dead-letter to another": (CALLER, "queue_declare", dead_letter("bare_pika.rpc")),
    "bind another service's event": (
        CALLER,
        "queue_bind",
        listen("member_left", SPY, "membership.events"),
    ),
    "bind an exchange to all events": (
        CALLER,
        "exchange_bind",
        link("campaign.events", f"{CALLER}.events"),
    ),
    **{
        f"bind the events {key}": (CALLER, "queue_bind", listen(key, SPY, "campaign.events"))
        for key in ("#", "*", "area_assigned", f"{LOGGED}.#", f"#.{LOGGED}", f"{LOGGED}.v2")
    },
    **{
        f"bind {key} on {exchange}": (CALLER, "queue_bind", listen(key, SPY, exchange))
        for exchange in ("nameko-rpc", "bare_pika.rpc", OWN_RPC)
        for key in ("#", "*", "*.*", "metrics.*", "#.get_lag")
    },
}


@pytest.mark.parametrize(("user", "method", "arguments"), FORBIDDEN.values(), ids=FORBIDDEN)
def test_broker_refuses_operations_outside_user_permissions(
    restricted: RestrictedSystem, user: str, method: str, arguments: dict[str, Any]
) -> None:
    connection = pika.BlockingConnection(pika.URLParameters(restricted.uri(user)))
    try:
        if arguments.get("queue") == SPY:
            connection.channel().queue_declare(SPY, durable=True)
        channel = connection.channel()
        channel.confirm_delivery()
        with pytest.raises(ChannelClosedByBroker) as refused:
            getattr(channel, method)(**arguments)
    finally:
        connection.close()
    assert refused.value.reply_code == 403
