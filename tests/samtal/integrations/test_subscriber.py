"""Tests `samtal subscriber`: queues, limits, tokens and broker permissions."""

import re
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pika
import pytest
import requests
from click.testing import CliRunner, Result
from pika.exceptions import AMQPConnectionError

from samtal.integrations import connection as connections
from samtal.integrations.subscriber import command
from tests.conftest import System
from tests.samtal.broker_admin import manage, virtual_host
from tests.servers import RabbitServer, free_ports
from tests.support.process import DATA_KEY, TOKEN_KEY, eventually
from tests.support.ticker import read_settings, request_token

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
        return read_settings(self.says("add", name, "--events", events, *options).stdout)

    def connection(self, *arguments: str) -> str:
        result = CliRunner().invoke(connections.command, arguments, env=self._env)
        assert result.exit_code == 0, result.output
        return result.stdout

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
    assert token["scope"] == "events:read"
    headers = {"Authorization": f"Bearer {token['access_token']}"}
    assert requests.get(f"{settings['CAMPAIGN_URL']}/events", headers=headers, timeout=60).ok


def test_limit_also_applies_to_queues_that_subscriber_declares(operator: Operator) -> None:
    settings = read_settings(operator.says("add", "kompass", "--max-events", "2").stdout)
    assert "AMQP_QUEUE" not in settings
    assert re.search("kompass.*no queue", operator.says("list").stdout)
    queue = "evt-campaign-area_released--kompass.handle"
    with connect(settings) as connection:
        connection.channel().queue_declare(queue, durable=True)
        connection.channel().queue_bind(queue, "campaign.events", "area_released")
        connection.channel().queue_declare("kompass.private", exclusive=True)
        connection.channel().queue_bind("kompass.private", "campaign.events", "area_released")
        operator.publish("area_released", 4)
        assert re.search("kompass.*2 of 2", operator.says("list").stdout)
    assert receive(settings["AMQP_URI"], queue, 2) == [b"2", b"3"]


def test_reply_queue_that_has_no_owner_is_limited(operator: Operator, broker: RabbitServer) -> None:
    queue = f"rpc.reply-standalone_rpc_proxy-{uuid4()}"
    with connect(operator.add("drift")) as connection:
        connection.channel().queue_declare(queue, durable=True, auto_delete=False)
    policies = requests.get(f"{broker.api}/api/policies/{VHOST}", timeout=90).json()
    (policy,) = (each for each in policies if re.search(each["pattern"], queue))
    assert {"max-length", "expires"} <= policy["definition"].keys()


def test_full_queue_drops_oldest_events(
    operator: Operator,
) -> None:
    settings = operator.add(
        "sleeper", "--max-events", "3", events=f"{LOGGED},campaign.area_assigned"
    )
    operator.publish("area_assigned", 5)
    eventually(lambda: "full, drops the oldest" in operator.says("list").stdout, "told of", 90)
    assert receive(settings["AMQP_URI"], "sleeper", 3) == [b"2", b"3", b"4"]


def test_repeated_add_prints_the_same_working_settings(operator: Operator) -> None:
    settings = operator.add("beacon", "--scope", "metrics:read", "--max-events", "9")
    assert operator.add("beacon", events="campaign.area_assigned") == settings
    assert read_settings(operator.says("add", "beacon").stdout) == settings
    assert request_token(settings).json()["scope"] == "events:read metrics:read"
    assert re.search("beacon.*0 of 9", operator.says("list").stdout)
    operator.publish("area_assigned", 1)
    operator.publish("conversation_logged", 1)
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
    result = operator.says("add", "iris")
    assert "no longer work" in result.stderr
    check_refused(first)
    assert request_token(read_settings(result.stdout)).ok


def test_add_does_not_take_over_another_connection(operator: Operator) -> None:
    fees = read_settings(operator.connection("add", "flare", "--scope", "membership:read"))
    assert "connection without a broker user" in operator.says("add", "flare", ok=False).stderr
    assert "nothing was removed" in operator.says("remove", "flare").stdout
    assert request_token(fees).ok
    operator.connection("revoke", "flare")


@pytest.mark.parametrize("wrong", [("--scope", "ops"), ("--unit", "nowhere")])
def test_refused_scope_or_unit_creates_no_user(operator: Operator, wrong: tuple[str, str]) -> None:
    assert wrong[0][2:] in operator.says("add", "ochre", *wrong, ok=False).stderr
    assert "ochre" not in operator.says("list").stdout + operator.connection("list")


def test_printed_addresses_are_the_public_ones(operator: Operator) -> None:
    env = {
        "SAMTAL_PUBLIC_ADDRESS": "https://samtal.example",
        "SAMTAL_BROKER_PORT": "5671",
        "SAMTAL_TLS": "on",
    }
    result = operator.says("add", "delta", ok=True, **env)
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
        return {each["name"] for url in urls for each in requests.get(url, timeout=90).json()}

    neighbour = operator.add("comet_2")
    before = list_names()
    settings = operator.add("comet")
    with connect(settings) as connection:
        for queue in ("rpc-comet", "evt-campaign-area_assigned--comet.handle"):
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
