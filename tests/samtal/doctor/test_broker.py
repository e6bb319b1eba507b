"""Tests that `samtal doctor` detects broker problems."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from unittest.mock import Mock
from urllib.parse import urlsplit

import pika
import pytest
from pika.adapters.blocking_connection import BlockingChannel

from infra.config import SERVICES
from samtal.broker import definitions_json, rabbitmq_subscribers
from samtal.broker.management_api import ManagementApi
from samtal.doctor import machine
from samtal.doctor.broker import connection_finding
from samtal.doctor.finding import NAME_WIDTH
from tests.samtal import in_process
from tests.samtal.broker_admin import manage, virtual_host
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.support import fork_server
from tests.support.databases import clone_all_databases
from tests.support.process import ServiceProcess, eventually

pytestmark = [pytest.mark.slow, pytest.mark.extended]
VHOST = "doctor"
QUEUE = "metrics.subscription"
DEAD = f"{QUEUE}.dead"


class Site:
    """A broker virtual host on which only the metrics and campaign services run."""

    def __init__(self, home: Path, broker: RabbitServer, api: str, env: dict[str, str]) -> None:
        self.home = home
        self.broker = broker
        self.api = api
        self.env = env
        self.uri = env["SAMTAL_AMQP_URI"]
        self.ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
        self.running: dict[str, ServiceProcess] = {}

    @property
    def addresses(self) -> dict[str, str]:
        return {f"SAMTAL_{s.upper()}_ADDRESS": f"127.0.0.1:{p}" for s, p in self.ports.items()}

    def start(self, name: str) -> None:
        self.running[name] = fork_server.start([name], self.home, self.env, ports=self.ports)

    def user(self, name: str) -> str:
        """Create a broker user without permissions and return its AMQP URI."""
        manage(self.broker, "PUT", f"users/{name}", {"password": "secret", "tags": ""})
        return self.uri.replace("guest:guest", f"{name}:secret")

    def says(self, *things: str, ok: bool, uri: str = "", api: bool = True) -> str:
        """Rerun `samtal doctor` until the named checks pass.

        With `ok=False`, waits until they fail instead. Returns the output lines of those checks.
        """
        heads = [f"{'ok    ' if ok else 'not ok'}  {what:<{NAME_WIDTH}}  " for what in things]
        return eventually(lambda: self._lines(heads, uri or self.uri, api), f"it says {heads}", 90)

    def _lines(self, heads: list[str], uri: str, api: bool) -> str:
        env = {**self.addresses, **self.env, "SAMTAL_AMQP_URI": uri}
        env |= {"SAMTAL_BROKER_API": self.api} if api else {}
        output = in_process.samtal(
            ["doctor", "--all"], self.home, env, ok=False
        ).stdout.splitlines()
        result = [line for line in output if line.startswith(tuple(heads))]
        return "\n".join(result) if len(result) == len(heads) else ""


@pytest.fixture(scope="module")
def site(
    tmp_path_factory: pytest.TempPathFactory, broker: RabbitServer, databases: PostgresServer
) -> Iterator[Site]:
    home = tmp_path_factory.mktemp("doctor")
    with virtual_host(broker, VHOST) as uri:
        env = {"SAMTAL_AMQP_URI": uri, **clone_all_databases(databases, "doctor")}
        result = Site(home, broker, broker.api, env)
        try:
            result.start("campaign")
            result.start("metrics")
            yield result
        finally:
            for running in result.running.values():
                running.close()


@pytest.fixture
def channel(site: Site) -> Iterator[BlockingChannel]:
    connection = pika.BlockingConnection(pika.URLParameters(site.uri))
    yield connection.channel()
    connection.close()


def test_healthy_broker_is_reported_ok(site: Site) -> None:
    things = ("metrics exchange", "metrics queue", "metrics bindings", "metrics dead-letter queue")
    output = site.says(*things, ok=True)
    assert "0 waiting, 1 consumers" in output
    assert " bindings" in output
    assert f"{'metrics dead-letter queue':<{NAME_WIDTH}}  empty" in output


def test_missing_exchange_and_queue_are_reported_with_fix(site: Site) -> None:
    with virtual_host(site.broker, "empty") as uri:
        output = site.says("training exchange", "training queue", ok=False, uri=uri)
        assert "the queue does not exist" in site.says("training bindings", ok=True, uri=uri)
    assert output.count("does not exist. Create it with: samtal run training") == 2


def test_bindings_check_is_skipped_without_management_api(site: Site) -> None:
    assert "SAMTAL_BROKER_API" in site.says("bindings", ok=True, api=False)


def test_missing_and_unexpected_bindings_are_reported(site: Site, channel: BlockingChannel) -> None:
    binding = (QUEUE, "campaign.events")
    channel.queue_unbind(*binding, "conversation_voided")
    missing = site.says("metrics bindings", ok=False)
    assert "missing campaign.events conversation_voided. Stop metrics" in missing
    channel.queue_bind(*binding, "conversation_voided")
    channel.queue_bind(*binding, "area_assigned")
    assert "unexpected campaign.events area_assigned" in site.says("metrics bindings", ok=False)
    channel.queue_unbind(*binding, "area_assigned")
    site.says("metrics bindings", ok=True)


def test_low_broker_disk_space_is_reported(site: Site) -> None:
    site.says("broker disk", ok=True)
    site.broker.ctl("set_disk_free_limit", "100000GB")
    try:
        assert "blocks publishers below 100000.0. Free some space" in site.says(
            "broker disk", ok=False
        )
    finally:
        site.broker.ctl("set_disk_free_limit", "50MB")


def test_memory_alarm_is_labelled_as_memory(site: Site) -> None:
    site.broker.ctl("set_vm_memory_high_watermark", "absolute", "1MB")
    try:
        assert "out of memory and blocks publishers" in site.says("broker memory", ok=False)
        site.says("broker disk", ok=True)
    finally:
        site.broker.ctl("set_vm_memory_high_watermark", "0.4")
    site.says("broker memory", ok=True)


def test_unused_servers_get_one_line(site, databases, monkeypatch):
    databases.create_databases([f"unused_{service}" for service in SERVICES])
    migrated = clone_all_databases(databases, "unstarted")
    empty = migrated | {"SAMTAL_DATABASE_URL": databases.url("unused_{service}")}
    closed = dict.fromkeys(site.addresses, "127.0.0.1:1")

    def lines(env: dict[str, str], uri: str) -> list[str]:
        env = env | closed | {"SAMTAL_AMQP_URI": uri}
        return in_process.samtal(["doctor"], site.home, env, ok=False).stdout.splitlines()

    with virtual_host(site.broker, "unused") as uri:
        [before] = lines(empty, uri)
        [after] = lines(migrated, uri)
    assert "never run here. Run: samtal migrate && samtal run" in before
    assert "never run here. Run: samtal run" in after
    # The tests run on a shifted clock, which PostgreSQL does not share.
    monkeypatch.setattr(machine, "MAX_CLOCK_DIFFERENCE", timedelta.max)
    [stopped, skipped] = lines(migrated, site.uri)
    assert "stopped, or still starting: membership, campaign" in stopped
    assert skipped.startswith("note    not checked  without ")


def test_missing_gateway_is_reported(site: Site) -> None:
    # Campaign stands in for access: it answers `/health/live`, but passes nothing on.
    alone = site.addresses["SAMTAL_CAMPAIGN_ADDRESS"]
    env = site.addresses | site.env | {"SAMTAL_ACCESS_ADDRESS": alone}
    env["SAMTAL_PUBLIC_URL"] = f"http://{alone}"
    output = in_process.samtal(["doctor", "--all"], site.home, env, ok=False).stdout
    assert "does not pass on /campaign/, /metrics/, /access/. The pages need a gateway" in output


def test_node_outside_cluster_is_reported(site: Site) -> None:
    text = site.says("broker nodes", ok=False, uri=f"{site.uri};{site.uri}")
    assert "outside the cluster of" in text
    assert "rabbitmqctl join_cluster" in text


def test_message_in_dead_letter_queue_is_reported(site: Site, channel: BlockingChannel) -> None:
    channel.basic_publish("", DEAD, b"poison")
    output = site.says("metrics dead-letter queue", ok=False)
    assert f"1 in {DEAD}. Show them" in output
    assert "samtal dead-letters broker show metrics" in output
    channel.queue_purge(DEAD)
    site.says("metrics dead-letter queue", ok=True)


@pytest.mark.parametrize(
    ("uri", "said"),
    [
        ("amqp://guest:wrong@{address}/", "check the user name and password"),
        ("amqp://guest:guest@{address}/missing", "Create it: rabbitmqctl add_vhost"),
        ("amqp://guest:guest@nowhere.invalid:5672/", "The host name does not exist"),
        ("amqp://guest:guest@127.0.0.1:1/", "The port is closed. Check that RabbitMQ is running"),
    ],
)
def test_broker_connection_error_is_reported_with_advice(site: Site, uri: str, said: str) -> None:
    address = urlsplit(site.uri).netloc.partition("@")[2]
    assert said in site.says("broker", ok=False, uri=uri.format(address=address))


def test_refused_login_under_compose_is_answered_with_a_restart(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_INSTALLATION", "compose")
    settings = Mock(embedded=False, amqp_uri=site.uri.replace("guest:guest", "forgotten:secret"))
    assert connection_finding(settings).text == (
        "RabbitMQ is running, but refuses connections. Run: docker compose restart rabbitmq"
    )


def test_missing_vhost_permission_is_reported_with_advice(site: Site) -> None:
    uri = site.user("stranger")
    output = site.says("broker", ok=False, uri=uri)
    assert "no access to the vhost: rabbitmqctl set_permissions" in output


def test_recent_dead_letters_are_reported(site: Site, channel: BlockingChannel) -> None:
    channel.basic_publish("", QUEUE, b"no event at all")
    output = site.says("metrics dead letters", ok=False)
    assert "1, of which 1 are not retried automatically" in output
    assert "1 are from the last hour. List them with: samtal dead-letters list" in output
    env = {**site.addresses, **site.env}
    in_process.samtal(
        ["dead-letters", "discard", "--subscription", "metrics", "--yes"], site.home, env
    )
    site.says("metrics dead letters", ok=True)


def test_half_full_subscriber_queue_is_reported(site: Site, channel: BlockingChannel) -> None:
    management = ManagementApi(Mock(broker_api=site.api, amqp_uri=site.env["SAMTAL_AMQP_URI"]))
    grant = rabbitmq_subscribers.Grant(frozenset({"campaign.area_assigned.v1"}))
    rabbitmq_subscribers.save(management, "sleeper", definitions_json.hashed("secret"), grant, 4)
    assert "0 of 4 waiting, 0 consumers" in site.says("subscriber sleeper", ok=True)
    for _ in range(2):
        channel.basic_publish("campaign.events", "area_assigned", b"{}")
    assert "2 of 4 waiting, 0 consumers. Check that the subscriber is running" in site.says(
        "subscriber sleeper", ok=False
    )
    rabbitmq_subscribers.remove(management, "sleeper")


def test_queue_that_refuses_events_is_reported(site: Site, channel: BlockingChannel) -> None:
    channel.queue_declare("stubborn", durable=True, arguments={"x-overflow": "reject-publish"})
    channel.queue_bind("stubborn", "campaign.events", "area_assigned")
    assert "'stubborn' has x-overflow" in site.says("broker queues", ok=False)
    channel.queue_delete("stubborn")
    site.says("broker queues", ok=True)


def test_other_fault_does_not_hide_the_queue_that_rejects_events(site, channel):
    channel.queue_declare("forgotten", durable=True, arguments={"x-overflow": "reject-publish"})
    channel.queue_bind("forgotten", "campaign.events", "area_assigned")
    env = {**site.addresses, **site.env, "SAMTAL_BROKER_API": site.api}

    output = in_process.samtal(["doctor"], site.home, env, ok=False).stdout
    channel.queue_delete("forgotten")

    assert "stopped, or still starting: membership" in output
    assert "'forgotten' has x-overflow" in output


def test_exchange_check_is_skipped_without_permission(site: Site) -> None:
    uri = site.user("onlooker")
    nothing = dict.fromkeys(("configure", "write", "read"), "^$")
    manage(site.broker, "PUT", f"permissions/{VHOST}/onlooker", nothing)
    output = site.says("campaign exchange", ok=True, uri=uri)
    assert "this user has no permission" in output


def test_queue_without_consumer_is_reported(site: Site) -> None:
    site.running["metrics"].stop()
    output = site.says("metrics queue", ok=False)
    assert f"{QUEUE} has 0 messages and no consumer. Start it with: samtal run metrics" in output


def test_misconfigured_queues_and_exchanges_are_reported(
    site: Site, channel: BlockingChannel
) -> None:
    site.running["metrics"].stop()
    channel.queue_delete(QUEUE)
    channel.queue_declare(QUEUE, durable=True)
    channel.exchange_delete("metrics.events")
    channel.exchange_declare("metrics.events", "fanout", durable=True)
    output = site.says("metrics queue", "metrics exchange", ok=False)
    assert f"another queue {QUEUE} than ours" in output
    assert "delete it" in output
    assert "another exchange metrics.events than ours" in output


@pytest.mark.parametrize("host", ["nowhere.invalid", "127.0.0.1:1"])
def test_stopped_server_of_compose_is_the_only_cause(site: Site, host: str) -> None:
    def says(**env: str) -> list[str]:
        closed = dict.fromkeys(site.addresses, "127.0.0.1:1")
        env = closed | site.env | env | {"SAMTAL_INSTALLATION": "compose"}
        return in_process.samtal(["doctor"], site.home, env, ok=False).stdout.splitlines()

    database = {"SAMTAL_DATABASE_URL": f"postgresql://samtal@{host}/{{service}}"}
    broker = {"SAMTAL_AMQP_URI": f"amqp://{host}/"}
    start = "Run: scripts/compose up --detach"
    # Earlier tests have left faults in the site's own virtual host.
    with virtual_host(site.broker, "faultless") as uri:
        [cause, *notes] = says(**database, SAMTAL_AMQP_URI=uri)
    assert cause == f"not ok  database  PostgreSQL is not running. {start} postgres"
    assert [note.split("  ")[2] for note in notes] == ["off-site copy", "not checked"]
    assert says(**broker)[0] == f"not ok  broker  RabbitMQ is not running. {start} rabbitmq"
    assert says(**database, **broker) == [f"not ok  services  Samtal is stopped. {start}"]
