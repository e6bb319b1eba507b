"""The doctor finds what the broker holds otherwise than it should."""

from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pika
import pytest
from pika.adapters.blocking_connection import BlockingChannel

from infra.config import SERVICES
from infra.database import Database
from infra.events import outbox
from infra.security.auth import Tokens
from infra.security.secrets import Secrets
from samtal.doctor.finding import NAME_WIDTH
from tests import fork_server
from tests.databases import copied_for_all
from tests.infra.samples import ThingHappened
from tests.process import TOKEN_KEY, Running, eventually
from tests.samtal.broker_admin import manage, virtual_host
from tests.servers import PostgresServer, RabbitServer, free_ports

VHOST = "doctor"
QUEUE = "metrics.subscription"
DEAD = f"{QUEUE}.dead"
TOKEN_DAYS = {"campaign": 300, "metrics": 20}


class Site:
    """A virtual host of a broker, and of the services metrics and campaign alone."""

    def __init__(self, home: Path, broker: RabbitServer, api: str, env: dict[str, str]) -> None:
        self.home, self.broker, self.api, self.env = home, broker, api, env
        self.uri = env["SAMTAL_AMQP_URI"]
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.running: dict[str, Running] = {}

    @property
    def addresses(self) -> dict[str, str]:
        return {f"SAMTAL_{s.upper()}_ADDRESS": f"127.0.0.1:{p}" for s, p in self.ports.items()}

    def start(self, name: str) -> None:
        token = Tokens(Secrets(token_key=TOKEN_KEY)).sign(
            f"service:{name}", "events:read", "SE", TOKEN_DAYS[name] * 86400
        )
        env = {**self.env, "SAMTAL_SERVICE_TOKEN": token}
        self.running[name] = fork_server.start([name], self.home, env, ports=self.ports)

    def user(self, name: str) -> str:
        """A new user of the broker, who may do nothing yet; the address with the name."""
        manage(self.broker, "PUT", f"users/{name}", {"password": "secret", "tags": ""})
        return self.uri.replace("guest:guest", f"{name}:secret")

    def says(self, *things: str, ok: bool, uri: str = "", api: bool = True) -> str:
        """What the doctor says of some things, once it is as well with them as is claimed."""
        heads = [f"{'ok    ' if ok else 'not ok'}  {what:<{NAME_WIDTH}}  " for what in things]
        return eventually(lambda: self._lines(heads, uri or self.uri, api), f"it says {heads}", 90)

    def _lines(self, heads: list[str], uri: str, api: bool) -> str:
        env = {**self.addresses, **self.env, "SAMTAL_AMQP_URI": uri}
        env |= {"SAMTAL_BROKER_API": self.api} if api else {}
        said = fork_server.samtal(["doctor"], self.home, env, ok=False).stdout.splitlines()
        found = [line for line in said if line.startswith(tuple(heads))]
        return "\n".join(found) if len(found) == len(heads) else ""


@pytest.fixture(scope="module")
def site(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[Site]:
    home = tmp_path_factory.mktemp("doctor")
    with virtual_host(broker, VHOST) as uri:
        env = {"SAMTAL_AMQP_URI": uri, **copied_for_all(databases, "doctor")}
        found = Site(home, broker, broker.api, env)
        try:
            found.start("campaign")
            found.start("metrics")
            yield found
        finally:
            for running in found.running.values():
                running.close()


@pytest.fixture
def channel(site: Site) -> Iterator[BlockingChannel]:
    connection = pika.BlockingConnection(pika.URLParameters(site.uri))
    yield connection.channel()
    connection.close()


def test_where_the_broker_is_as_it_should_be_the_doctor_says_so(site: Site) -> None:
    things = ("metrics exchange", "metrics queue", "metrics bindings", "metrics dead-letter queue")
    said = site.says(*things, ok=True)
    assert "0 waiting, 1 consumers" in said
    assert " bindings" in said
    assert f"{'metrics dead-letter queue':<{NAME_WIDTH}}  empty" in said


def test_what_is_not_there_is_named_with_what_makes_it(site: Site) -> None:
    with virtual_host(site.broker, "empty") as uri:
        said = site.says("training exchange", "training queue", ok=False, uri=uri)
    assert said.count("does not exist. Create it with: samtal run training") == 2


def test_without_the_management_api_it_says_that_bindings_are_not_looked_at(site: Site) -> None:
    assert "SAMTAL_BROKER_API" in site.says("bindings", ok=True, api=False)


def test_a_service_token_is_renewed_a_month_before_it_expires(site: Site) -> None:
    assert "reads events until" in site.says("campaign token", ok=True)
    assert "Renew it with scripts/secrets" in site.says("metrics token", ok=False)


def test_a_missing_binding_and_a_foreign_one_are_found(
    site: Site, channel: BlockingChannel
) -> None:
    binding = (QUEUE, "campaign.events")
    channel.queue_unbind(*binding, "conversation_voided")
    missing = site.says("metrics bindings", ok=False)
    assert "missing campaign.events conversation_voided. Stop metrics" in missing
    channel.queue_bind(*binding, "conversation_voided")
    channel.queue_bind(*binding, "area_assigned")
    assert "unexpected campaign.events area_assigned" in site.says("metrics bindings", ok=False)
    channel.queue_unbind(*binding, "area_assigned")
    site.says("metrics bindings", ok=True)


@pytest.mark.long
def test_a_broker_whose_disk_is_nearly_full_is_found(site: Site) -> None:
    site.says("broker disk", ok=True)
    site.broker.ctl("set_disk_free_limit", "100000GB")
    try:
        assert "blocks publishers below 100000.0. Free some space" in site.says(
            "broker disk", ok=False
        )
    finally:
        site.broker.ctl("set_disk_free_limit", "50MB")


def test_nodes_that_are_not_one_cluster_are_found(site: Site) -> None:
    text = site.says("broker nodes", ok=False, uri=f"{site.uri};{site.uri}")
    assert "outside the cluster of" in text
    assert "rabbitmqctl join_cluster" in text


def test_what_the_broker_gave_up_is_found(site: Site, channel: BlockingChannel) -> None:
    channel.basic_publish("", DEAD, b"poison")
    said = site.says("metrics dead-letter queue", ok=False)
    assert f"1 in {DEAD}" in said
    assert "samtal dead-letters broker show metrics" in said
    channel.queue_purge(DEAD)
    site.says("metrics dead-letter queue", ok=True)


@pytest.mark.parametrize(
    ("uri", "said"),
    [
        ("amqp://guest:wrong@{address}/", "The user name or password is wrong"),
        ("amqp://guest:guest@{address}/missing", "Create it: rabbitmqctl add_vhost"),
        ("amqp://guest:guest@nowhere.invalid:5672/", "The host name does not exist"),
        ("amqp://guest:guest@127.0.0.1:1/", "The port is closed. Check that RabbitMQ is running"),
    ],
)
def test_why_the_broker_cannot_be_reached_is_said_with_the_way_out(
    site: Site, uri: str, said: str
) -> None:
    address = urlsplit(site.uri).netloc.partition("@")[2]
    assert said in site.says("broker", ok=False, uri=uri.format(address=address))


def test_a_user_without_the_vhosts_permission_is_told_the_way_out(site: Site) -> None:
    uri = site.user("stranger")
    said = site.says("broker", ok=False, uri=uri)
    assert "no access to the vhost: rabbitmqctl set_permissions" in said


@pytest.mark.long
def test_dead_letters_that_grow_are_found(site: Site, channel: BlockingChannel) -> None:
    channel.basic_publish("", QUEUE, b"no event at all")
    said = site.says("metrics dead letters", ok=False)
    assert "1, of which 1 are not retried automatically" in said
    assert "1 are from the last hour. List them with: samtal dead-letters list" in said
    env = {**site.addresses, **site.env}
    fork_server.samtal(
        ["dead-letters", "discard", "--subscription", "metrics", "--yes"], site.home, env
    )
    site.says("metrics dead letters", ok=True)


@pytest.mark.long
def test_a_subscriber_that_does_not_read_is_found(site: Site, channel: BlockingChannel) -> None:
    env = {**site.env, "SAMTAL_BROKER_API": site.api}
    add = [
        "subscriber",
        "add",
        "sleeper",
        "--events",
        "campaign.area_assigned",
        "--max-events",
        "4",
    ]
    fork_server.samtal(add, site.home, env)
    assert "0 of 4 waiting, 0 consumers" in site.says("subscriber sleeper", ok=True)
    for _ in range(2):
        channel.basic_publish("campaign.events", "area_assigned", b"{}")
    assert "2 of 4 waiting, 0 consumers. Check that the subscriber is running" in site.says(
        "subscriber sleeper", ok=False
    )
    channel.queue_delete("sleeper")
    site.broker.ctl("delete_user", "sleeper")


def test_a_user_that_may_not_compare_says_so(site: Site) -> None:
    uri = site.user("onlooker")
    nothing = dict.fromkeys(("configure", "write", "read"), "^$")
    manage(site.broker, "PUT", f"permissions/{VHOST}/onlooker", nothing)
    said = site.says("campaign exchange", ok=True, uri=uri)
    assert "this user has no permission" in said


def test_events_that_no_queue_takes_are_told_of(site: Site, databases: PostgresServer) -> None:
    url = databases.url("doctor_campaign").replace("postgresql://", "postgresql+psycopg2://")
    database = Database(url, "campaign")
    with database.transaction() as session:
        outbox.append(session, ThingHappened(1))
    database.close()
    said = site.says("campaign unroutable", ok=True)
    assert "1 thing_happened" in said


def test_a_queue_that_nobody_takes_from_is_found(site: Site) -> None:
    site.running["metrics"].stop()
    said = site.says("metrics queue", ok=False)
    assert f"{QUEUE} has 0 messages and no consumer. Start it with: samtal run metrics" in said


def test_a_queue_and_an_exchange_that_are_declared_otherwise_are_found(
    site: Site, channel: BlockingChannel
) -> None:
    site.running["metrics"].stop()
    channel.queue_delete(QUEUE)
    channel.queue_declare(QUEUE, durable=True)
    channel.exchange_delete("metrics.events")
    channel.exchange_declare("metrics.events", "fanout", durable=True)
    said = site.says("metrics queue", "metrics exchange", ok=False)
    assert f"another queue {QUEUE} than ours" in said
    assert "delete it" in said
    assert "another exchange metrics.events than ours" in said
