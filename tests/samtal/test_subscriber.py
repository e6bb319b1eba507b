"""Tests `samtal subscriber`: queues, limits, tokens and broker permissions."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pika
import pytest
import requests
from click.testing import CliRunner, Result
from pika.exceptions import ChannelClosedByBroker

from infra.errors import Forbidden
from infra.security.auth import Tokens
from infra.security.secrets import Secrets
from samtal.subscriber import command
from tests.conftest import System
from tests.samtal.broker_admin import manage, virtual_host
from tests.servers import RabbitServer, free_ports
from tests.support.process import DATA_KEY, TOKEN_KEY, eventually

pytestmark = pytest.mark.long
LOGGED = "campaign.conversation_logged"
VHOST = "subscribers"


def addresses_of(system: System) -> dict[str, str]:
    env = system.running["campaign"].env
    return {name: value for name, value in env.items() if re.fullmatch("SAMTAL_.*_ADDRESS", name)}


class Operator:
    """Runs `samtal subscriber` commands against a virtual host without services."""

    def __init__(self, home: Path, broker: RabbitServer, feeds: System) -> None:
        self.uri = f"{broker.uri}{VHOST}"
        self._env = {
            "SAMTAL_HOME": str(home),
            "SAMTAL_TOKEN_KEY": TOKEN_KEY,
            "SAMTAL_DATA_KEY": DATA_KEY,
            "SAMTAL_AMQP_URI": self.uri,
            "SAMTAL_DATABASE_URL": "postgresql://nowhere/{service}",
            "SAMTAL_BROKER_API": broker.api,
            **addresses_of(feeds),
        }

    def says(self, *arguments: str, ok: bool = True, **env: str) -> Result:
        result = CliRunner().invoke(command, arguments, env={**self._env, **env})
        assert (result.exit_code == 0) == ok, result.output
        return result

    def add(self, name: str, *options: str, events: str = LOGGED) -> dict[str, str]:
        """Add a subscriber and return the settings that the command prints."""
        result = self.says("add", name, "--events", events, *options).stdout
        return dict(line.split("=", 1) for line in result.splitlines())

    def publish(self, key: str, count: int) -> None:
        """Publish `count` messages with publisher confirms. Raises if one is not confirmed."""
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
        yield Operator(tmp_path_factory.mktemp("subscribers"), broker, real)


def taken(uri: str, queue: str, count: int) -> list[bytes]:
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


def test_subscriber_can_only_consume_its_own_queue(operator: Operator) -> None:
    settings = operator.add("atlas")
    assert set(settings) == {"AMQP_URI", "AMQP_QUEUE", "CAMPAIGN_URL", "FEED_TOKEN"}
    operator.publish("conversation_logged", 2)
    assert taken(settings["AMQP_URI"], settings["AMQP_QUEUE"], 2) == [b"0", b"1"]
    refused: list[tuple[str, dict[str, Any]]] = [
        ("queue_declare", {"queue": "atlas.more", "durable": True}),
        ("basic_publish", {"exchange": "campaign.events", "routing_key": "x", "body": b""}),
        ("basic_publish", {"exchange": "", "routing_key": "atlas", "body": b""}),
        ("queue_delete", {"queue": "atlas"}),
        ("queue_bind", {"queue": "atlas", "exchange": "campaign.events", "routing_key": "#"}),
    ]
    with pika.BlockingConnection(pika.URLParameters(settings["AMQP_URI"])) as connection:
        for method, arguments in refused:
            channel = connection.channel()
            channel.confirm_delivery()
            with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
                getattr(channel, method)(**arguments)


def test_full_queue_drops_oldest_events(
    operator: Operator,
) -> None:
    settings = operator.add(
        "sleeper", "--max-events", "3", events=f"{LOGGED},campaign.area_assigned"
    )
    operator.publish("area_assigned", 5)
    eventually(lambda: "full, drops the oldest" in operator.says("list").stdout, "told of", 90)
    assert taken(settings["AMQP_URI"], "sleeper", 3) == [b"2", b"3", b"4"]


def test_adding_existing_subscriber_extends_its_subscriptions(operator: Operator) -> None:
    settings = operator.add("beacon")
    again = operator.says("add", "beacon", "--events", "campaign.area_assigned")
    assert again.stdout == ""
    assert "--new-password" in again.stderr
    operator.publish("area_assigned", 1)
    assert taken(settings["AMQP_URI"], "beacon", 1) == [b"0"]
    renewed = operator.add("beacon", "--new-password")
    assert renewed["AMQP_URI"] != settings["AMQP_URI"]
    result = operator.says(
        "add", "beacon", "--events", LOGGED, "--max-events", "9", ok=False
    ).stderr
    assert "has another limit" in result


def test_printed_urls_use_given_broker_and_gateway(operator: Operator, real: System) -> None:
    ours = operator.add("delta")
    assert ours["CAMPAIGN_URL"] == real.url("campaign")
    outside = ["--broker", "amqps://broker.example", "--gateway", "https://samtal.example/"]
    settings = operator.add("delta", "--new-password", *outside)
    assert re.fullmatch(rf"amqps://delta:[\w-]+@broker\.example/{VHOST}", settings["AMQP_URI"])
    assert settings["CAMPAIGN_URL"] == "https://samtal.example/campaign"
    wrong = ["--events", LOGGED, "--gateway", "samtal.example:8080"]
    assert "is not a URL" in operator.says("add", "delta", *wrong, ok=False).stderr


def test_feed_token_is_limited_to_subscribed_services(operator: Operator) -> None:
    operator.add("ember", events="training")
    header = f"Bearer {operator.add('ember', '--new-password')['FEED_TOKEN']}"
    secrets = Secrets(token_key=TOKEN_KEY)
    for service in ("campaign", "training"):
        assert Tokens(secrets, service).caller(header).subject == "ember"
    with pytest.raises(Forbidden):
        Tokens(secrets, "membership").caller(header)


def test_subscriber_cannot_have_excessive_ttl_or_revoked_name(operator: Operator) -> None:
    add = ("add", "flare", "--events", LOGGED)
    assert "at most 366d" in operator.says(*add, "--ttl", "367d", ok=False).stderr
    revoked = operator.says(*add, ok=False, SAMTAL_REVOKED_SUBJECTS="ember, flare")
    assert "Use another name" in revoked.stderr


def test_replaced_or_removed_subscriber_token_stops_working(
    operator: Operator, system: System, broker: RabbitServer, tmp_path: Path
) -> None:
    def status(settings: dict[str, str], path: str = "/events?limit=1") -> int:
        return system.call("GET", "campaign", path, token=settings["FEED_TOKEN"]).status_code

    operator, name = Operator(tmp_path, broker, system), f"gale_{system.mode}"
    first, other = operator.add(name), operator.add(f"other_{name}")
    assert status(first) == 200
    second = operator.add(name, "--new-password")
    assert (status(first), status(second)) == (401, 200)
    operator.says("remove", name)
    assert (status(second), status(second, "/events.jsonl"), status(other)) == (401, 401, 200)
    assert (status(operator.add(name)), status(second)) == (200, 401)


def test_removing_subscriber_revokes_token_for_all_feeds(operator: Operator, real: System) -> None:
    operator.add("iris")
    token = real.token("events:read", subject="iris")
    assert real.call("GET", "membership", "/events?limit=1", token=token).status_code == 200
    operator.says("remove", "iris")
    assert real.call("GET", "membership", "/events?limit=1", token=token).status_code == 401


def test_subscriber_is_not_removed_if_token_revocation_fails(operator: Operator) -> None:
    operator.add("haze")
    closed = f"127.0.0.1:{free_ports(1)[0]}"
    refusal = operator.says("remove", "haze", ok=False, SAMTAL_CAMPAIGN_ADDRESS=closed)
    assert "campaign does not answer" in refusal.stderr
    operator.says("remove", "haze")


def test_removing_subscriber_deletes_broker_user_and_queue(
    operator: Operator, broker: RabbitServer
) -> None:
    operator.add("comet")
    assert operator.says("remove", "comet").stdout == "comet was removed.\n"
    assert "comet" not in operator.says("list").stdout
    for path in ("users/comet", f"queues/{VHOST}/comet"):
        assert requests.get(f"{broker.api}/api/{path}", timeout=90).status_code == 404
    assert "There is no subscriber comet" in operator.says("remove", "comet", ok=False).stderr


@pytest.mark.parametrize(
    ("name", "events", "says"),
    [
        ("metrics", LOGGED, "small letters"),
        ("atlas", "campaign.nothing", "no such event: campaign.nothing"),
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


def test_rpc_permission_is_kept_and_allows_only_calls(operator: Operator) -> None:
    operator.says("add", "kompass", ok=False)
    printed = operator.says("add", "kompass", "--rpc").stdout
    settings = dict(line.split("=", 1) for line in printed.splitlines())
    assert set(settings) == {"AMQP_URI", "AMQP_QUEUE"}
    operator.add("kompass")
    assert "kompass" in operator.says("list").stdout
    with pika.BlockingConnection(pika.URLParameters(settings["AMQP_URI"])) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("nameko-rpc", "metrics.get_goals", b"")
        for exchange, key in [("nameko-rpc", "a-reply"), ("campaign.events", "x"), ("", "kompass")]:
            channel = connection.channel()
            channel.confirm_delivery()
            with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
                channel.basic_publish(exchange, key, b"")
    operator.says("remove", "kompass")
