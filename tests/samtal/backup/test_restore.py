"""Takes a backup under load, destroys the installation and restores it, in each mode."""

import json
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from uuid import uuid4

import pika
import pytest

from infra.config import SERVICES
from infra.transport.rabbitmq import topology
from samtal.backup import archive
from services.access.webhooks.leases import LEASE
from tests.access.webhooks.sample_site import Site, site  # noqa: F401
from tests.conftest import System
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.samtal.backup import mail
from tests.samtal.backup.conftest import VHOST
from tests.samtal.backup.installation import (
    BRANCH,
    CIPHER,
    YEAR,
    Installation,
    get,
    join,
    list_all,
    load,
    report,
)
from tests.samtal.broker_admin import manage
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.servers.smtp import SmtpServer
from tests.support.process import DATA_KEY, eventually
from tests.support.ticker import request_token

pytestmark = pytest.mark.slow
LOGGED = "campaign.conversation_logged"


def back_up_under_load(samtal: Installation, system: System, path: Path) -> Callable[..., None]:
    """Take a backup while writing. Returns a function that checks the restored system."""
    with load(system) as (members, conversations):
        eventually(lambda: len(members) > 10 and len(conversations) > 10, "the load has begun")
        before = len(members), len(conversations)
        assert "A restore also needs the data key" in samtal.samtal("backup", path)
        eventually(lambda: len(conversations) > before[1] + 10, "the load goes on")
    members.append(join(system))
    conversations.append(report(system))

    def check(restored: System) -> None:
        register = {m["id"] for m in list_all(restored, "membership", f"/members?unit={BRANCH}")}
        days = f"unit={BRANCH}&from={YEAR}-01-01&to={YEAR}-12-31"
        logged = {
            conversation["id"]
            for conversation in list_all(restored, "campaign", f"/conversations?{days}")
        }
        assert before[0] <= len(register) < len(members)
        assert before[1] <= len(logged) < len(conversations)
        assert register == set(members[: len(register)])
        assert logged == set(conversations[: len(logged)])
        check_counters(samtal, restored, register, len(logged))

    return check


def check_counters(samtal: Installation, system: System, members: set[str], logged: int) -> None:
    obligations = list_all(system, "training", f"/obligations?unit={BRANCH}")
    assert {obligation["member_id"] for obligation in obligations} == members
    path = f"/goals?unit={BRANCH}&year={YEAR}"
    goals = get(system, "metrics", path)["goals"]
    values = {goal["key"]: goal["value"] for goal in goals}
    assert values["conversations"] == logged
    assert values["members_recruited"] == len(members)
    samtal.samtal("rebuild")
    assert get(system, "metrics", path)["goals"] == goals


def check_webhook_continues(system: System, receiver: Site) -> dict[str, Any]:
    """Check that a new event reaches the webhook in a new epoch, and return that event."""
    new_id = report(system)
    eventually(lambda: receiver.events[-1]["data"]["conversation_id"] == new_id, "it arrives")
    assert receiver.events[-1]["epoch"] != receiver.events[0]["epoch"]
    return receiver.events[-1]


def add_webhook(samtal: Installation, receiver: Site) -> None:
    samtal.samtal("connection", "add", "map")
    receiver.secret = samtal.samtal(
        "webhook", "add", "map", receiver.url, "--events", LOGGED
    ).strip()


@pytest.fixture
def smtp(tmp_path: Path) -> Iterator[SmtpServer]:
    """A mail server that is down until the test starts it."""
    server = SmtpServer(tmp_path / "smtp", free_ports(1)[0])
    yield server
    server.stop()


def test_embedded_backup_under_load_restores_everything(
    tmp_path: Path,
    site: Site,  # noqa: F811
    smtp: SmtpServer,
) -> None:
    samtal = Installation(tmp_path / "var", smtp.env)
    path = tmp_path / "night.backup"
    with samtal.running() as system:
        mailing_id = mail.queue_mail(system)
    with samtal.running([name for name in SERVICES if name != "mail"]) as system:
        # The backup has this join, but not the welcome that follows from it.
        mail.join_today(system, "unheard")
        add_webhook(samtal, site)
        check = back_up_under_load(samtal, system, path)
        eventually(lambda: site.events, "the webhook receives")
        assert "membership runs at" in samtal.samtal("restore", path, ok=False)
    smtp.start()
    with samtal.running():
        eventually(lambda: len(smtp.received()) == 3, "the mail leaves after the backup")
    samtal.destroy_folder()
    output = samtal.samtal("restore", path)
    assert "on may be missing" in output
    assert "The restore is complete" in output
    # If the backup was taken during a call to the webhook, it holds that call's lease, which would
    # delay the next event by up to 50 seconds. Set the services' clock past the lease instead.
    samtal.env[OFFSET_VARIABLE] = str(offset_seconds() + LEASE.seconds)
    with samtal.running() as system:
        check(system)
        check_webhook_continues(system, site)
        mail.check_only_new_mail_leaves(system, smtp, mailing_id)
    with archive.decrypted(path, CIPHER, tmp_path) as file:
        contents = b"".join(file.read(name) for name in file.namelist())
    assert DATA_KEY.encode() not in contents
    assert b"a key for tests alone" not in contents


@pytest.mark.extended
def test_embedded_backup_moves_to_postgresql(
    real_installation: Installation, tmp_path: Path
) -> None:
    embedded = Installation(tmp_path / "embedded", {})
    path = tmp_path / "move.backup"
    with embedded.running() as system:
        members = {join(system)}
        report(system)
        embedded.samtal("backup", path)
    assert "The restore is complete" in real_installation.samtal("restore", path)
    with real_installation.running() as system:
        members.add(join(system))
        report(system)
        system.settle()
        check_counters(real_installation, system, members, 2)


@pytest.mark.extended
def test_backup_without_the_broker_has_the_databases(
    real_installation: Installation, tmp_path: Path
) -> None:
    samtal = real_installation
    path = tmp_path / "no-broker.backup"
    closed = free_ports(1)[0]
    samtal.samtal("migrate")
    with samtal.running() as system:
        members = {join(system)}
        report(system)
    no_broker = {
        "SAMTAL_AMQP_URI": f"amqp://127.0.0.1:{closed}",
        "SAMTAL_BROKER_API": f"http://127.0.0.1:{closed}",
    }
    assert "but not the broker's users" in samtal.samtal("backup", path, **no_broker)
    eventually(lambda: "has data" in samtal.samtal("restore", path, ok=False), "it is stopped")
    assert "no subscribers" in samtal.samtal("restore", "--subscribers-only", path, ok=False)
    assert "lacks the broker's users" in samtal.samtal("restore", "--replace", path)
    with samtal.running() as system:
        check_counters(samtal, system, members, 1)


def add_prospect(system: System) -> str:
    body = {"unit": BRANCH, "name": "Bo Ek", "email": "bo@example.se", "source": "digital"}
    body["consent_at"] = f"{YEAR}-04-05T12:00:00Z"
    response = system.call("POST", "membership", "/prospects", body)
    assert response.status_code == 201, response.text
    return response.json()["id"]


def receive(uri: str, event_id: str) -> dict[str, Any]:
    with closing(pika.BlockingConnection(pika.URLParameters(uri))) as connection:
        for _, _, body in connection.channel().consume("archive", True, inactivity_timeout=60):
            assert body is not None, "the event did not arrive"
            event: dict[str, Any] = json.loads(body)
            if event["id"] == event_id:
                break
    return event


@pytest.mark.extended
def test_real_backup_under_load_restores_everything(
    real_installation: Installation,
    broker: RabbitServer,
    databases: PostgresServer,
    request: pytest.FixtureRequest,
    tmp_path: Path,
    site: Site,  # noqa: F811
) -> None:
    samtal = real_installation
    path = tmp_path / "night.backup"
    request.addfinalizer(lambda: manage(broker, "DELETE", "users/archive"))
    samtal.samtal("migrate")
    with samtal.running() as system:
        system.settle()
        prospect = add_prospect(system)
        printed = samtal.samtal("subscriber", "add", "archive", "--events", LOGGED)
        subscriber = dict(line.split("=", 1) for line in printed.splitlines() if "=" in line)
        add_webhook(samtal, site)
        check = back_up_under_load(samtal, system, path)
        eventually(lambda: site.events, "the webhook receives")
        lost = site.events[-1]
        assert system.call("POST", "membership", f"/prospects/{prospect}/erase", {}).ok
    eventually(lambda: "has data" in samtal.samtal("restore", path, ok=False), "it is stopped")
    manage(broker, "DELETE", f"vhosts/{VHOST}")
    manage(broker, "DELETE", "users/archive")
    manage(broker, "PUT", f"vhosts/{VHOST}")
    leave_stale_message(samtal, lost)
    wrong_api = {"SAMTAL_BROKER_API": f"{broker.api}/api"}
    assert "without /api" in samtal.samtal("restore", "--replace", path, ok=False, **wrong_api)
    check_failed_restore_leaves_nothing(samtal, databases, path)
    output = samtal.samtal("restore", path)
    assert "people erased: 1" in output, output
    with samtal.running() as system:
        assert "ok      subscriber archive" in samtal.samtal("doctor", "--all", ok=None)
        check(system)
        manage(broker, "DELETE", "users/archive")
        samtal.samtal("restore", "--subscribers-only", path)
        event = check_webhook_continues(system, site)
        assert receive(subscriber["AMQP_URI"], event["id"])["epoch"] == event["epoch"]
        token = request_token(subscriber).json()["access_token"]
        feed = system.call("GET", "campaign", "/events?after=0", token=token)
        assert feed.json()["epoch"] == event["epoch"]


def leave_stale_message(samtal: Installation, event: dict[str, Any]) -> None:
    """Put an event that the backup lacks into the queue of metrics."""
    stale = {**event, "id": str(uuid4()), "position": 1_000_000}
    stale["data"] = {**event["data"], "conversation_id": str(uuid4())}
    parameters = pika.URLParameters(samtal.env["SAMTAL_AMQP_URI"])
    with closing(pika.BlockingConnection(parameters)) as connection:
        channel = connection.channel()
        (_, queue) = topology.queues("metrics")
        channel.confirm_delivery()
        channel.queue_declare(queue.name, durable=True, arguments=queue.declared())
        channel.basic_publish("", queue.name, json.dumps(stale))


def check_failed_restore_leaves_nothing(
    samtal: Installation, server: PostgresServer, path: Path
) -> None:
    # The type has the name of a table, so the fourth database fails.
    server.execute("DROP TABLE outbox", "CREATE TYPE outbox AS ENUM ()", database="backup_metrics")
    assert "cannot be backed up" in samtal.samtal("restore", "--replace", path, ok=False)
    output = samtal.samtal("restore", "--replace", "--without-backup", path, ok=False)
    assert "metrics: pg_restore: error" in output
    tables = "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"
    assert server.execute(tables, database="backup_membership") == "0"
    server.execute("DROP TYPE outbox", database="backup_metrics")
