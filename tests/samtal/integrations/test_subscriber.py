"""Tests `samtal subscriber`: queues, limits, tokens and broker permissions."""

import json
import re
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch
from urllib.parse import urlsplit
from uuid import uuid4

import click
import jwt
import pika
import pytest
import requests
from click.testing import CliRunner, Result
from nameko.exceptions import RemoteError
from pika.exceptions import AMQPConnectionError, ChannelClosedByBroker

from infra import config
from infra.transport.rabbitmq.topology import DELIVERY_LIMIT
from samtal.backup import subscribers as backup
from samtal.broker import rabbitmq_subscribers
from samtal.broker.management_api import ManagementApi
from samtal.broker.rabbitmq_subscribers import DEFAULT_USER_LIMITS, Grant
from samtal.doctor.finding import Finding
from samtal.doctor.subscribers import subscriber_findings
from samtal.integrations import connection as connections
from samtal.integrations.excess_access import remove_excess_access
from samtal.integrations.subscriber import command
from samtal.keys.rotate_keys import lock_out_subscribers
from samtal.monitoring import watch
from tests.conftest import System
from tests.samtal.broker_admin import manage, virtual_host
from tests.servers import RabbitServer, free_ports
from tests.support.answer_links import database_of
from tests.support.process import DATA_KEY, TOKEN_KEY, eventually
from tests.support.rpc import stock_proxy
from tests.support.ticker import read_settings, request_token

pytestmark = [pytest.mark.slow, pytest.mark.extended]
LOGGED = "campaign.conversation_logged"
PLANNED = "campaign.activity_planned"
HELD = "campaign.activity_held"
VHOST = "subscribers"


def addresses_of(system: System) -> dict[str, str]:
    env = system.running["campaign"].env
    return {name: value for name, value in env.items() if re.fullmatch("SAMTAL_.*_ADDRESS", name)}


class Operator:
    """Runs `samtal subscriber` commands against a virtual host without services."""

    def __init__(self, home: Path, broker: RabbitServer, feeds: System) -> None:
        self.uri = f"{broker.uri}{VHOST}"
        self.management = ManagementApi(Mock(broker_api=broker.api, amqp_uri=self.uri))
        self._env = {
            "SAMTAL_HOME": str(home),
            "SAMTAL_TOKEN_KEY": TOKEN_KEY,
            "SAMTAL_DATA_KEY": DATA_KEY,
            "SAMTAL_AMQP_URI": self.uri,
            "SAMTAL_DATABASE_URL": "postgresql://nowhere/{service}",
            "SAMTAL_BROKER_API": broker.api,
            **addresses_of(feeds),
        }

    def load_settings(self) -> config.Config:
        """Return the settings with which the commands run."""
        with patch.dict("os.environ", self._env):
            return config.load()

    def says(self, *arguments: str, ok: bool = True, **env: str) -> Result:
        result = CliRunner().invoke(command, arguments, env={**self._env, **env})
        assert (result.exit_code == 0) == ok, result.output
        return result

    def add(self, name: str, *options: str, events: str = LOGGED) -> dict[str, str]:
        """Add a subscriber and return the settings that the command prints."""
        return read_settings(self.says("add", name, "--events", events, *options).stdout)

    def connection(self, *arguments: str) -> str:
        result = CliRunner().invoke(connections.command, arguments, env=self._env)
        assert result.exit_code == 0, result.output
        return result.stdout

    def bindings(self, queue: str) -> set[str]:
        """Return the routing keys of the events that a queue is bound to."""
        bindings = self.management.get("queues", VHOST, queue, "bindings") or []
        return {binding["routing_key"] for binding in bindings if binding["source"]}

    def publish(self, key: str, count: int) -> None:
        """Publish `count` messages, with the bodies 0, 1 and so on. Raises unless all arrive."""
        with pika.BlockingConnection(pika.URLParameters(self.uri)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for number in range(count):
                channel.basic_publish("campaign.events", key, str(number).encode(), mandatory=True)


@pytest.fixture(scope="module")
def operator(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, real: System
) -> Iterator[Operator]:
    with virtual_host(broker, VHOST):
        operator = Operator(tmp_path_factory.mktemp("subscribers"), broker, real)
        yield operator
        for policy in requests.get(f"{broker.api}/api/policies/{VHOST}", timeout=90).json():
            if policy["name"].startswith("subscriber-"):
                operator.says("remove", policy["name"].removeprefix("subscriber-"))


def receive(uri: str, queue: str, count: int) -> list[bytes]:
    with pika.BlockingConnection(pika.URLParameters(uri)) as connection:
        channel = connection.channel()
        bodies = []
        for delivery, _, body in channel.consume(queue, inactivity_timeout=90):
            assert delivery is not None, bodies
            channel.basic_ack(delivery.delivery_tag)
            bodies.append(body)
            if len(bodies) == count:
                return bodies
    raise AssertionError(bodies)


def connect(settings: dict[str, str]) -> pika.BlockingConnection:
    return pika.BlockingConnection(pika.URLParameters(settings["AMQP_URI"]))


def check_refused(settings: dict[str, str]) -> None:
    assert request_token(settings).status_code == 401
    with pytest.raises(AMQPConnectionError, match="ACCESS_REFUSED"):
        connect(settings)


def test_subscriber_reads_its_queue_and_the_feed(operator: Operator) -> None:
    settings = operator.add("atlas")
    operator.publish("conversation_logged", 2)
    assert receive(settings["AMQP_URI"], settings["AMQP_QUEUE"], 2) == [b"0", b"1"]
    token = request_token(settings).json()
    assert token["scope"] == "broker:subscriber events:read"
    headers = {"Authorization": f"Bearer {token['access_token']}"}
    assert requests.get(f"{settings['CAMPAIGN_URL']}/events", headers=headers, timeout=60).ok


def test_event_that_is_handed_back_many_times_stays_in_the_queue(operator: Operator) -> None:
    settings = operator.add("hesitant")
    operator.publish("conversation_logged", 1)
    with connect(settings) as connection:
        channel = connection.channel()
        deliveries = channel.consume(settings["AMQP_QUEUE"], inactivity_timeout=30)
        for _ in range(DELIVERY_LIMIT + 1):
            delivery, _, _ = next(deliveries)
            channel.basic_reject(delivery.delivery_tag, requeue=True)
        _, _, body = next(deliveries)
    assert body == b"0"


def test_token_reads_only_the_granted_events_from_the_feeds(
    operator: Operator, real: System
) -> None:
    def get(service: str, path: str) -> requests.Response:
        return real.call("GET", service, path, token=token)

    granted = "membership.unit_registered.v1"
    token = request_token(operator.add("jade", events=granted)).json()["access_token"]
    page = eventually(
        lambda: get("membership", "/events").json()["items"], "the event is published"
    )
    assert {event["type"] for event in page} == {granted}

    settings = operator.add("jasper", events="membership.member_erased")
    token = request_token(settings).json()["access_token"]
    for query in ("", "?limit=1", f"?after=1&epoch={uuid4()}", "?names=member_erased"):
        assert granted not in {
            event["type"] for event in get("membership", f"/events{query}").json()["items"]
        }
    lines = get("membership", "/events.jsonl")
    assert lines.ok
    assert granted not in {json.loads(line)["type"] for line in lines.text.splitlines()}
    for names in ("unit_registered", "member_erased,unit_registered", "member_erased.v2"):
        assert get("membership", f"/events?names={names}").status_code == 403
    assert get("membership", "/events?names=").status_code == 422
    for path in ("/events", "/events.jsonl", "/events?names=member_erased"):
        assert get("access", path).status_code == 403
    for path in ("/freshness", "/dead-letters", "/connections", "/webhooks"):
        assert get("access", path).status_code == 403
    webhook = {"url": "https://jasper.invalid", "events": ["membership"]}
    for method, path, body in [
        ("POST", "/connections/jasper/webhook", webhook),
        ("PATCH", "/connections/jasper", {"events": [granted]}),
    ]:
        assert real.call(method, "access", path, body, token).status_code == 403


def test_token_reads_only_the_granted_events_over_rpc(
    operator: Operator, broker: RabbitServer
) -> None:
    settings = operator.add("jet", events="membership.member_erased")
    with stock_proxy(broker.uri, request_token(settings).json()["access_token"]) as rpc:
        page = rpc.membership.list_events()
        assert page["head"] > 0
        assert {event["type"] for event in page["items"]} <= {"membership.member_erased.v1"}
        with pytest.raises(RemoteError, match="Forbidden"):
            rpc.membership.list_events(names="unit_registered")
        with pytest.raises(RemoteError, match="Forbidden"):
            rpc.campaign.list_events()


@pytest.fixture(scope="module")
def attacker(operator: Operator) -> dict[str, str]:
    """The settings of a default subscriber, beside another subscriber called victim."""
    operator.add("victim", events=f"{LOGGED},{PLANNED}")
    return operator.add("mole", "--max-events", "2")


REFUSED_BY_DEFAULT: list[tuple[str, tuple[Any, ...]]] = [
    ("queue_declare", ("mole",)),
    ("queue_declare", ("mole.spy",)),
    ("queue_declare", ("",)),
    ("queue_declare", (f"rpc.reply-standalone_rpc_proxy-{uuid4()}",)),
    ("queue_delete", ("mole",)),
    ("queue_bind", ("mole", "campaign.events", "activity_planned")),
    ("queue_bind", ("mole", "campaign.events", "conversation_logged")),
    ("queue_bind", ("mole", "membership.events", "#")),
    ("queue_unbind", ("victim", "campaign.events", "activity_planned")),
    ("queue_purge", ("victim",)),
    ("queue_delete", ("victim",)),
    ("basic_get", ("victim",)),
    ("basic_consume", ("victim", print)),
    ("exchange_declare", ("mole",)),
    ("exchange_declare", ("mole.rpc",)),
    ("exchange_delete", ("campaign.events",)),
    ("exchange_bind", ("amq.fanout", "campaign.events", "#")),
    ("basic_publish", ("", "victim", b"{}")),
    ("basic_publish", ("amq.topic", "mole", b"{}")),
    ("basic_publish", ("campaign.events", "conversation_logged", b"{}")),
    ("basic_publish", ("nameko-rpc", "membership.list_events", b"{}")),
]


@pytest.mark.parametrize(
    ("method", "arguments"), REFUSED_BY_DEFAULT, ids=lambda parameter: str(parameter)[:30]
)
def test_default_user_can_only_consume_its_queue(
    attacker: dict[str, str], method: str, arguments: tuple[Any, ...]
) -> None:
    with connect(attacker) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
            getattr(channel, method)(*arguments)


def test_default_user_cannot_bind_or_use_direct_reply_to(attacker: dict[str, str]) -> None:
    replies = "amq.rabbitmq.reply-to"
    for method, arguments in [
        ("queue_bind", (replies, "campaign.events", "#")),
        ("basic_publish", ("nameko-rpc", "a.b", b"{}", pika.BasicProperties(reply_to=replies))),
    ]:
        with connect(attacker) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_consume(replies, print, auto_ack=True)
            with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
                getattr(channel, method)(*arguments)


def test_default_user_has_no_management_api_or_other_virtual_host(
    attacker: dict[str, str], broker: RabbitServer
) -> None:
    uri = urlsplit(attacker["AMQP_URI"])
    api = urlsplit(broker.api).port
    url = f"http://mole:{uri.password}@127.0.0.1:{api}/api/queues"
    assert requests.get(url, timeout=60).status_code == 401
    with pytest.raises(AMQPConnectionError, match="NOT_ALLOWED"):
        connect({"AMQP_URI": uri._replace(path="/%2F").geturl()})


def test_default_user_that_hoards_everything_delays_nobody(
    operator: Operator, attacker: dict[str, str]
) -> None:
    with ExitStack() as held:
        first = held.enter_context(connect(attacker))
        # RabbitMQ counts connections and channels shortly after they open, so a few more may pass.
        with pytest.raises(AMQPConnectionError, match="connection limit"):
            eventually(lambda: not held.enter_context(connect(attacker)), "it is refused")
        hoarder = first.channel()
        hoarder.basic_qos(prefetch_count=5)
        hoarder.basic_consume("mole", Mock())
        operator.publish("conversation_logged", 20)
        assert len(receive(operator.uri, "victim", 20)) == 20
        with pytest.raises(AMQPConnectionError, match="channels"):
            eventually(lambda: not first.channel(), "it is refused")


def test_fewer_events_narrow_the_queue_the_connections_and_the_tokens(
    operator: Operator, real: System, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings = operator.add("lark", events=f"{LOGGED},{HELD},membership.member_left")
    earlier = request_token(settings).json()["access_token"]
    operator.publish("activity_held", 3)
    connection = connect(settings)
    # One event is unacknowledged, and would return to the queue.
    assert connection.channel().basic_get("lark")[2] == b"0"
    wakes_at = []
    monkeypatch.setattr(
        connections, "sleep", lambda seconds: wakes_at.append(time.time() + seconds)
    )

    assert operator.add("lark") == settings
    assert wakes_at[0] >= jwt.decode(earlier, options={"verify_signature": False})["exp"]
    with pytest.raises(AMQPConnectionError):
        connection.sleep(30)
    assert operator.bindings("lark") == {"conversation_logged"}
    with connect(settings) as connection:
        assert connection.channel().basic_get("lark") == (None, None, None)
    token = request_token(settings).json()["access_token"]
    assert real.call("GET", "membership", "/events", token=token).status_code == 403


@pytest.mark.parametrize("stays_trusted", [True, False])
def test_narrowing_deletes_what_a_trusted_user_has_declared(
    operator: Operator, *, stays_trusted: bool
) -> None:
    def list_names(kind: str) -> set[str]:
        return {resource["name"] for resource in operator.management.get(kind, VHOST)}

    name = "nettle" if stays_trusted else "newt"
    events = f"{LOGGED},{HELD}" if stays_trusted else LOGGED
    result = operator.says("add", name, "--trusted", "--events", events)
    assert "stop everybody's events" in result.stderr
    settings = read_settings(result.stdout)
    key = events.rpartition(".")[2]
    unowned = f"rpc.reply-standalone_rpc_proxy-{uuid4()}"
    connection = connect(settings)
    channel = connection.channel()
    for resource_name in (name, f"{name}.own", unowned):
        channel.queue_declare(
            resource_name, durable=True, arguments={"x-overflow": "reject-publish"}
        )
        channel.queue_bind(resource_name, "campaign.events", key)
        channel.exchange_declare(resource_name, "fanout", durable=True)
        channel.exchange_bind(resource_name, "campaign.events", key)

    operator.add(name, *(["--trusted"] if stays_trusted else []))
    with pytest.raises(AMQPConnectionError):
        connection.sleep(30)
    assert not {name, f"{name}.own", unowned} & list_names("exchanges")
    assert not {f"{name}.own", unowned} & list_names("queues")
    assert (f"{name}.rpc" in list_names("exchanges")) == stays_trusted
    if stays_trusted:
        assert name not in list_names("queues")
    else:
        assert "x-overflow" not in operator.management.get("queues", VHOST, name)["arguments"]
    with connect(settings) as connection:
        channel = connection.channel()
        if stays_trusted:
            channel.queue_declare(name, durable=True)
            channel.queue_bind(name, "campaign.events", "conversation_logged")
        with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
            channel.queue_bind(name, "campaign.events", key)


def test_interrupted_narrowing_is_completed_by_repeating_the_command(operator: Operator) -> None:
    settings = operator.add("osprey", events=f"{LOGGED},{HELD}")
    operator.connection("change", "osprey", "--events", LOGGED)
    operator.management.delete("permissions", VHOST, "osprey")
    assert read_settings(operator.says("add", "osprey").stdout) == settings
    assert operator.bindings("osprey") == {"conversation_logged"}


def test_watcher_removes_the_user_of_a_system_that_was_revoked_over_the_api(
    operator: Operator, real: System, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings = operator.add("sparrow")
    operator.publish("conversation_logged", 2)
    connection = connect(settings)
    connection.channel().basic_consume("sparrow", Mock())
    assert real.call("DELETE", "access", "/connections/sparrow").ok
    # The doctor's checks would need the databases. Access answers, whatever else is down.
    doctor_run = Mock(running=["access"], essentials_work=False, check_essentials=list)
    doctor_run.configure_mock(check_details=list, skip=lambda name, _: [Finding(True, name, "")])
    monkeypatch.setattr(watch, "DoctorRun", Mock(return_value=doctor_run))
    watcher = watch.Watcher(operator.load_settings(), None)
    monkeypatch.setattr(watcher, "_client", Mock())

    watcher.run_round()

    management = operator.management
    eventually(lambda: not rabbitmq_subscribers.is_subscriber(management, "sparrow"), "it is gone")
    with pytest.raises(AMQPConnectionError):
        connection.sleep(30)
    check_refused(settings)
    assert not management.get("queues", VHOST, "sparrow")


def test_narrowed_connection_loses_its_waiting_events_and_keeps_the_rest_of_its_access(
    operator: Operator,
) -> None:
    settings = operator.add("swift", "--max-events", "7", events=f"{LOGGED},{HELD}")
    operator.publish("activity_held", 2)
    connection = connect(settings)
    assert connection.channel().basic_get("swift")[2] == b"0"
    operator.connection("change", "swift", "--events", LOGGED)

    remove_excess_access(operator.load_settings())

    with pytest.raises(AMQPConnectionError):
        connection.sleep(30)
    assert operator.bindings("swift") == {"conversation_logged"}
    assert rabbitmq_subscribers.load_limits(operator.management)["swift"] == 7
    operator.publish("conversation_logged", 1)
    assert take_message(settings) == b"0"
    with connect(settings) as connection:
        assert connection.channel().basic_get("swift") == (None, None, None)


def test_system_that_is_no_longer_trusted_cannot_declare_queues(operator: Operator) -> None:
    settings = operator.add("starling", "--trusted")
    operator.connection("change", "starling", "--scope", "events:read broker:subscriber")

    remove_excess_access(operator.load_settings())

    assert operator.bindings("starling") == {"conversation_logged"}
    with connect(settings) as connection, pytest.raises(ChannelClosedByBroker):
        connection.channel().queue_declare("starling.own", durable=True)


def test_trusted_system_that_lost_its_topic_permissions_is_limited_again(
    operator: Operator,
) -> None:
    settings = operator.add("shrike", "--trusted")
    operator.management.delete("topic-permissions", VHOST, "shrike")
    with connect(settings) as connection:
        connection.channel().queue_declare("shrike", durable=True)
        connection.channel().queue_bind("shrike", "campaign.events", "#")

    remove_excess_access(operator.load_settings())

    assert operator.bindings("shrike") == set()
    grant = rabbitmq_subscribers.load_grants(operator.management)["shrike"]
    assert grant.events == {f"{LOGGED}.v1"}


def test_subscriber_within_its_grant_keeps_its_connection_and_events(operator: Operator) -> None:
    settings = operator.add("stork")
    operator.publish("conversation_logged", 1)
    with connect(settings) as connection:
        remove_excess_access(operator.load_settings())
        assert connection.channel().basic_get("stork")[2] == b"0"


def test_nothing_is_taken_away_while_access_does_not_answer(operator: Operator) -> None:
    settings = operator.add("snipe")
    with patch.dict(operator._env, SAMTAL_ACCESS_ADDRESS=f"127.0.0.1:{free_ports(1)[0]}"):
        without_access = operator.load_settings()
    with pytest.raises(click.ClickException, match="access does not answer"):
        remove_excess_access(without_access)
    connect(settings).close()


def test_subscriber_to_events_cannot_be_limited_to_a_unit(operator: Operator) -> None:
    refusal = operator.says("add", "tern", "--events", LOGGED, "--unit", "1280", ok=False)
    assert "events of all units" in refusal.stderr
    assert "tern" not in operator.says("list").stdout + operator.connection("list")
    operator.add("tern")
    assert "events of all units" in operator.says("add", "tern", "--unit", "1280", ok=False).stderr
    assert connections.find(operator.load_settings(), "tern")["unit"] == "SE"
    operator.says("add", "teal", "--trusted", "--unit", "1280")


@pytest.fixture
def outdated(operator: Operator) -> Iterator[dict[str, str]]:
    """The settings of a subscriber whose secrets were derived from an earlier key."""
    name = f"magpie{uuid4().hex[:8]}"
    earlier_secrets = ["a" * 40, "a" * 40]
    with patch(
        "samtal.integrations.subscriber_secrets._derive_credentials", return_value=earlier_secrets
    ):
        settings = operator.add(name)
    yield settings
    # The tests share the broker, so leave no outdated secrets for the doctor to find.
    operator.add(name)


def name_of(subscriber: dict[str, str]) -> str:
    return subscriber["AMQP_QUEUE"]


def doctors_notes(operator: Operator) -> list[str]:
    """Return the names of the doctor's findings about subscribers that are notes, not faults."""
    findings = subscriber_findings(operator.load_settings())
    return [finding.name for finding in findings if finding.ok and finding.remark == "note"]


def rotate_keys(operator: Operator, real: System) -> None:
    """Run the step of a key rotation that concerns subscribers."""
    # The operator's settings name no real database, so supply that of the running access service.
    database = closing(database_of(real.running["access"], "access"))
    with patch("samtal.keys.rotate_keys.open_database", return_value=database):
        lock_out_subscribers(operator.load_settings(), operator.management)


def take_message(subscriber: dict[str, str]) -> bytes:
    with connect(subscriber) as connection:
        _, _, body = connection.channel().basic_get(subscriber["AMQP_QUEUE"], auto_ack=True)
    return bytes(body)


def test_doctor_names_only_the_subscriber_with_secrets_from_an_earlier_key(
    operator: Operator, outdated: dict[str, str]
) -> None:
    operator.add("raven")
    assert doctors_notes(operator) == [f"subscriber {name_of(outdated)}"]


def test_rotation_locks_out_secrets_from_an_earlier_key(
    operator: Operator, real: System, outdated: dict[str, str]
) -> None:
    assert request_token(outdated).ok

    rotate_keys(operator, real)

    assert request_token(outdated).status_code == 401
    with pytest.raises(AMQPConnectionError):
        connect(outdated)
    assert doctors_notes(operator) == [f"subscriber {name_of(outdated)}"]


def test_rotation_spares_a_subscriber_with_current_secrets(
    operator: Operator, real: System
) -> None:
    current = operator.add("rook")
    operator.publish("conversation_logged", 1)

    rotate_keys(operator, real)

    assert request_token(current).ok
    assert take_message(current) == b"0"


def test_locked_out_subscriber_keeps_its_events_when_it_is_added_again(
    operator: Operator, real: System, outdated: dict[str, str]
) -> None:
    operator.publish("conversation_logged", 1)
    rotate_keys(operator, real)

    renewed = operator.add(name_of(outdated))

    assert request_token(renewed).ok
    assert take_message(renewed) == b"0"
    assert doctors_notes(operator) == []


def test_repeating_the_command_restores_lost_topic_permissions(operator: Operator) -> None:
    settings = operator.add("heron", "--trusted")
    operator.management.delete("topic-permissions", VHOST, "heron")
    with pika.BlockingConnection(pika.URLParameters(settings["AMQP_URI"])) as connection:
        connection.channel().queue_declare("heron", durable=True)
        connection.channel().queue_bind("heron", "campaign.events", "#")
    operator.says("add", "heron", "--trusted")
    assert operator.bindings("heron") == set()
    assert rabbitmq_subscribers.load_grants(operator.management)["heron"].events == {f"{LOGGED}.v1"}


def test_restore_never_widens_a_subscriber(operator: Operator) -> None:
    management = operator.management
    names = ("pine", "poplar", "privet", "plum")
    for name in names:
        operator.add(name, *(["--trusted"] if name == "privet" else []), events=f"{LOGGED},{HELD}")
    saved = backup.export(management)
    allowed = rabbitmq_subscribers.load_grants(management)
    operator.add("pine")
    for name in names[1:]:
        rabbitmq_subscribers.remove(management, name)
    narrow = Grant(frozenset({f"{LOGGED}.v1"}))
    allowed |= {"pine": narrow, "poplar": narrow, "privet": allowed["plum"]}

    assert sorted(backup.restore(management, saved, allowed)) == ["poplar", "privet"]
    grants = rabbitmq_subscribers.load_grants(management)
    assert [grants.get(name) for name in names] == [narrow, None, None, allowed["plum"]]
    assert operator.bindings("pine") == {"conversation_logged"}
    assert operator.bindings("plum") == {"conversation_logged", "activity_held"}
    assert not management.get("queues", VHOST, "poplar")
    assert not management.get("exchanges", VHOST, "privet.rpc")
    assert management.get("user-limits", "plum")[0]["value"] == DEFAULT_USER_LIMITS
    for name in ("poplar", "privet"):
        operator.connection("revoke", name)


def test_default_subscriber_needs_events_and_an_unused_queue_name(operator: Operator) -> None:
    assert "--events" in operator.says("add", "quince", ok=False).stderr
    with connect({"AMQP_URI": operator.uri}) as connection:
        connection.channel().queue_declare("quince", durable=True)
    assert "another queue" in operator.says("add", "quince", "--events", LOGGED, ok=False).stderr


def test_limit_also_applies_to_queues_that_subscriber_declares(operator: Operator) -> None:
    settings = operator.add("kompass", "--trusted", "--max-events", "2", events=HELD)
    assert "AMQP_QUEUE" not in settings
    assert re.search("kompass.*no queue", operator.says("list").stdout)
    queue = "evt-campaign-activity_held--kompass.handle"
    with connect(settings) as connection:
        connection.channel().queue_declare(queue, durable=True)
        connection.channel().queue_bind(queue, "campaign.events", "activity_held")
        connection.channel().queue_declare("kompass.private", exclusive=True)
        connection.channel().queue_bind("kompass.private", "campaign.events", "activity_held")
        operator.publish("activity_held", 4)
        assert re.search("kompass.*2 of 2", operator.says("list").stdout)
    assert receive(settings["AMQP_URI"], queue, 2) == [b"2", b"3"]


def test_reply_queue_that_has_no_owner_is_limited(operator: Operator, broker: RabbitServer) -> None:
    queue = f"rpc.reply-standalone_rpc_proxy-{uuid4()}"
    with connect(operator.add("drift", "--trusted")) as connection:
        connection.channel().queue_declare(queue, durable=True, auto_delete=False)
    policies = requests.get(f"{broker.api}/api/policies/{VHOST}", timeout=90).json()
    (policy,) = (
        listed_policy for listed_policy in policies if re.search(listed_policy["pattern"], queue)
    )
    assert {"max-length", "expires"} <= policy["definition"].keys()


def test_full_queue_drops_oldest_events(
    operator: Operator,
) -> None:
    settings = operator.add(
        "sleeper", "--max-events", "3", events=f"{LOGGED},campaign.activity_planned"
    )
    operator.publish("activity_planned", 5)
    eventually(lambda: "full, drops the oldest" in operator.says("list").stdout, "told of", 90)
    assert receive(settings["AMQP_URI"], "sleeper", 3) == [b"2", b"3", b"4"]


def test_repeated_add_prints_the_same_working_settings(operator: Operator) -> None:
    settings = operator.add("beacon", "--scope", "metrics:read", "--max-events", "9")
    operator.publish("conversation_logged", 1)
    assert operator.add("beacon", events=f"{LOGGED},{PLANNED}") == settings
    assert read_settings(operator.says("add", "beacon").stdout) == settings
    assert request_token(settings).json()["scope"] == "broker:subscriber events:read metrics:read"
    assert re.search("beacon.*1 of 9", operator.says("list").stdout)
    operator.publish("activity_planned", 1)
    assert receive(settings["AMQP_URI"], "beacon", 2) == [b"0", b"0"]


def test_new_password_ends_old_settings_and_open_connections(operator: Operator) -> None:
    first = operator.add("gale")
    connection = connect(first)
    second = operator.add("gale", "--new-password")
    check_refused(first)
    with pytest.raises(AMQPConnectionError):
        connection.sleep(30)
    assert request_token(second).ok
    connect(second).close()


@pytest.mark.parametrize("change", [("revoke",), ("change", "--new-secret")])
def test_repeated_add_never_restores_an_ended_secret(
    operator: Operator, change: tuple[str, ...]
) -> None:
    first = operator.add("iris")
    operator.connection(*change, "iris")
    result = operator.says("add", "iris", "--events", LOGGED)
    assert "no longer work" in result.stderr
    check_refused(first)
    assert request_token(read_settings(result.stdout)).ok


def test_add_reconnects_a_subscriber_that_the_doctor_finds_cut_off(operator: Operator) -> None:
    operator.add("wren")
    settings = operator.load_settings()

    def faults() -> str:
        found = subscriber_findings(settings)
        return " ".join(e.text for e in found if e.name == "subscriber wren" and not e.ok)

    with connect({"AMQP_URI": operator.uri}) as connection:
        connection.channel().queue_unbind("wren", "campaign.events", "conversation_logged")
    assert "samtal subscriber add wren" in faults()
    assert not re.search("wren.*no queue", operator.says("list").stdout)
    operator.says("add", "wren")
    assert not faults()
    rabbitmq_subscribers.remove(ManagementApi(settings), "wren")
    assert "broker user" in faults()
    assert "no longer work" in operator.says("add", "wren").stderr
    assert not faults()
    rabbitmq_subscribers.remove(ManagementApi(settings), "wren")
    assert "wren was removed" in operator.says("remove", "wren").stdout
    assert not faults()


def test_add_does_not_take_over_another_connection(operator: Operator) -> None:
    fees = read_settings(operator.connection("add", "flare", "--scope", "membership:read"))
    assert "connection without a broker user" in operator.says("add", "flare", ok=False).stderr
    assert "nothing was removed" in operator.says("remove", "flare").stdout
    assert request_token(fees).ok
    operator.connection("revoke", "flare")


@pytest.mark.parametrize("wrong", [("--scope", "ops"), ("--unit", "nowhere")])
def test_refused_scope_or_unit_creates_no_user(operator: Operator, wrong: tuple[str, str]) -> None:
    assert wrong[0][2:] in operator.says("add", "ochre", "--trusted", *wrong, ok=False).stderr
    assert "ochre" not in operator.says("list").stdout + operator.connection("list")


def test_printed_addresses_are_the_public_ones(operator: Operator) -> None:
    env = {
        "SAMTAL_PUBLIC_URL": "https://samtal.example",
        "SAMTAL_BROKER_PORT": "5671",
        "SAMTAL_TLS": "on",
    }
    result = operator.says("add", "delta", "--events", LOGGED, ok=True, **env)
    settings = read_settings(result.stdout)
    assert re.fullmatch(rf"amqps://delta:\w+@samtal\.example:5671/{VHOST}", settings["AMQP_URI"])
    assert settings["CAMPAIGN_URL"] == "https://samtal.example/campaign"
    assert settings["TOKEN_URL"] == "https://samtal.example/access/oauth/token"
    assert "SAMTAL_BROKER_BIND" in result.stderr
    assert not operator.says("add", "delta", ok=True, SAMTAL_BROKER_BIND="192.0.2.1", **env).stderr
    other = operator.add("delta", "--broker", "amqp://broker.example")["AMQP_URI"]
    assert other.endswith(f"@broker.example/{VHOST}")
    assert "is not a URL" in operator.says("add", "delta", "--broker", "x:1", ok=False).stderr


def test_subscriber_is_not_removed_if_revocation_fails(operator: Operator) -> None:
    settings = operator.add("haze")
    closed = f"127.0.0.1:{free_ports(1)[0]}"
    refusal = operator.says("remove", "haze", ok=False, SAMTAL_ACCESS_ADDRESS=closed)
    assert "access does not answer" in refusal.stderr
    operator.says("remove", "haze")
    check_refused(settings)


def test_remove_deletes_all_of_one_subscriber_and_repeats(
    operator: Operator, broker: RabbitServer
) -> None:
    def list_names() -> set[str]:
        urls = [f"{broker.api}/api/{kind}/{VHOST}" for kind in ("queues", "exchanges", "policies")]
        return {
            resource["name"] for url in urls for resource in requests.get(url, timeout=90).json()
        }

    neighbour = operator.add("comet_2")
    before = list_names()
    settings = operator.add("comet", "--trusted")
    with connect(settings) as connection:
        for queue in ("rpc-comet", "evt-campaign-activity_planned--comet.handle"):
            connection.channel().queue_declare(queue, durable=True)
    assert "comet was removed" in operator.says("remove", "comet").stdout
    assert list_names() == before
    assert "nothing was removed" in operator.says("remove", "comet").stdout
    assert request_token(operator.add("comet")).ok
    check_refused(settings)
    assert request_token(neighbour).ok


@pytest.mark.parametrize(
    ("name", "events", "says"),
    [
        ("metrics", LOGGED, "small letters"),
        ("atlas", "campaign.nothing", "no such event: campaign.nothing"),
        ("atlas", "campaign.area_assigned", "listed in docs/events.md"),
        ("atlas", "mail", "listed in docs/events.md"),
        ("outsider", LOGGED, "with other permissions"),
    ],
)
def test_subscriber_with_invalid_name_or_unknown_event_is_refused(
    operator: Operator, broker: RabbitServer, name: str, events: str, says: str
) -> None:
    if name == "outsider":
        manage(broker, "PUT", f"users/{name}", {"password": "of another", "tags": ""})
        may = dict.fromkeys(("configure", "write", "read"), "^rpc")
        manage(broker, "PUT", f"permissions/{VHOST}/{name}", may)
    assert says in operator.says("add", name, "--events", events, ok=False).stderr


def test_missing_broker_or_management_api_is_reported(operator: Operator) -> None:
    assert "SAMTAL_BROKER_API" in operator.says("list", ok=False, SAMTAL_BROKER_API="").stderr
    embedded = {"SAMTAL_AMQP_URI": "", "SAMTAL_DATABASE_URL": ""}
    assert "Embedded mode has no broker" in operator.says("list", ok=False, **embedded).stderr
