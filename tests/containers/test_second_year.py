"""Story 17: the operator upgrades, rolls back, backs up, and restores on another machine."""

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from threading import Event

import pika
import pytest
from pika.exceptions import AMQPError

from infra.database import migrate
from tests.containers.stack import BRANCH, DAY, Caller, Failed, Stack, is_well, report
from tests.containers.subscribers import add_subscriber
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(2400), pytest.mark.extended]

UPGRADE = ("scripts/upgrade", "--no-pull")
SERVERS = ("postgres", "rabbitmq", "gateway")
MIGRATION_FILE = "services/campaign/migrations/versions/9999_weather.py"
MIGRATION = f"""
import sqlalchemy as sa
from alembic import op

revision = "weather"
down_revision = "{migrate.newest_revisions("campaign")["service"]}"


def upgrade() -> None:
    op.add_column("activity", sa.Column("weather", sa.Text, nullable=False, server_default=""))
"""
FAILING_MIGRATION = MIGRATION + '    op.execute("SELECT 1 / 0")\n'


@contextmanager
def subscribe(uri: str, queue: str) -> Iterator[set[str]]:
    """Consume a queue during the block, reconnecting when needed. Yields the received ids."""
    received = set[str]()
    stop = Event()

    def consume() -> None:
        with pika.BlockingConnection(pika.URLParameters(uri)) as connection:
            channel = connection.channel()
            for method, _, body in channel.consume(queue, inactivity_timeout=0.5):
                if stop.is_set():
                    return
                if method:
                    received.add(json.loads(body)["data"]["conversation_id"])
                    channel.basic_ack(method.delivery_tag)

    def keep_consuming() -> None:
        while not stop.wait(1):
            with suppress(AMQPError, OSError):
                consume()

    with ThreadPoolExecutor() as pool:
        consumer = pool.submit(keep_consuming)
        try:
            yield received
        finally:
            stop.set()
        consumer.result()


@contextmanager
def keep_reporting(caller: Caller, logged: set[str]) -> Iterator[None]:
    """Log about one conversation a second during the block, and add the ids to `logged`."""
    stop = Event()

    def repeat() -> None:
        while not stop.wait(1):
            log_conversation(caller, logged)

    with ThreadPoolExecutor() as pool:
        reporter = pool.submit(repeat)
        try:
            yield
        finally:
            stop.set()
        reporter.result()


def log_conversation(caller: Caller, logged: set[str]) -> None:
    conversation = report()
    caller.log(conversation)
    logged.add(str(conversation["id"]))


def interrupt_restart(stack: Stack) -> str:
    """Upgrade, press Ctrl-C when a service has been replaced, and return the output."""
    before = stack.containers("campaign")
    with subprocess.Popen(
        UPGRADE,
        cwd=stack.folder,
        env=stack.env,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
        # A test run in the background ignores this signal, and its children would too.
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509
    ) as process:

        def is_restarting() -> bool:
            assert process.poll() is None, process.communicate()[0]
            return stack.containers("campaign") not in ([], before)

        eventually(is_restarting, "the upgrade restarts Samtal", 900)
        os.killpg(process.pid, signal.SIGINT)
        return process.communicate()[0]


def running_commit(stack: Stack) -> str:
    return stack.compose("exec", "-T", "campaign", "printenv", "SAMTAL_COMMIT").strip()


def inspect(stack: Stack, field: str, *services: str) -> list[str]:
    containers = [container for name in services for container in stack.containers(name)]
    return stack.run("docker", "inspect", "--format", field, *containers).split()


def has_new_column(stack: Stack) -> bool:
    query = "SELECT count(*) FROM information_schema.columns WHERE column_name = 'weather'"
    psql = ("exec", "-T", "postgres", "psql", "--username", "postgres", "campaign")
    return stack.compose(*psql, "--tuples-only", "--command", query).strip() == "1"


def upgrade_and_roll_back(stack: Stack) -> None:
    old = stack.run("git", "rev-parse", "--short", "HEAD").strip()
    containers = stack.containers("campaign")
    image = inspect(stack, "{{.Image}}", "campaign")
    servers_started_at = inspect(stack, "{{.State.StartedAt}}", *SERVERS)
    stack.publish({MIGRATION_FILE: FAILING_MIGRATION})
    with pytest.raises(Failed, match=r"(?s)division by zero.*Samtal is running.*is unfinished"):
        stack.run(*UPGRADE)
    assert stack.containers("campaign") == containers
    assert has_new_column(stack) is False

    new = stack.publish({MIGRATION_FILE: MIGRATION})
    assert "Samtal is stopped" in interrupt_restart(stack)
    output = stack.run(*UPGRADE)
    assert is_well(output)
    assert f"To go back to {old}" in output
    assert "off-site copy" in output
    assert running_commit(stack) == new
    assert f"1.0.0.dev3+g{new}" in stack.compose("logs", "campaign").splitlines()[0]
    assert has_new_column(stack) is True
    assert len(stack.containers("training")) == 2

    assert is_well(stack.run("scripts/upgrade", "--rollback"))
    assert inspect(stack, "{{.Image}}", "campaign") == image
    assert has_new_column(stack) is True
    assert len(stack.containers("training")) == 2
    assert inspect(stack, "{{.State.StartedAt}}", *SERVERS) == servers_started_at


def move_to_another_machine(old: Stack, backup: str) -> Stack:
    """Restore in a new clone that has nothing of the old installation but a backup and the keys."""
    old.compose("down", "--volumes")
    new = Stack(old.folder.with_name("new-machine"), http=old.http, ports=old.ports)
    old.run("git", "clone", ".", str(new.folder))
    for name in ("secrets/samtal.env", backup):
        (new.folder / name).parent.mkdir()
        shutil.copy(old.folder / name, new.folder / name)
    new.up("postgres", "rabbitmq")
    output = new.samtal("restore", backup)
    assert output.startswith("This backup is ")
    assert "The restore is complete" in output
    new.up()
    return new


@pytest.mark.story(17)
def test_operator_upgrades_rolls_back_and_moves_without_loss(tmp_path: Path) -> None:
    with Stack.cloned(tmp_path) as stack:
        stack.add_remote()
        stack.up("--build", "--scale", "training=2")
        caller = Caller(stack)
        logged = set[str]()
        member = {"name": "Ida Alm", "unit": BRANCH, "source": "digital", "joined_on": DAY}
        member_id = caller.post("/membership/members", member).json()["id"]
        atlas = add_subscriber(stack, "atlas", "--events", "campaign.conversation_logged")

        with subscribe(atlas["AMQP_URI"], atlas["AMQP_QUEUE"]) as received:
            with keep_reporting(caller, logged):
                upgrade_and_roll_back(stack)
            log_conversation(caller, logged)
            eventually(lambda: received == logged, "the subscriber has every event", 300)

            stack.compose("stop", "gateway")
            stack.samtal("backup", "backups/last.backup")
            new = move_to_another_machine(stack, "backups/last.backup")
            log_conversation(caller, logged)
            eventually(lambda: received == logged, "the subscriber reads the new broker", 300)

        caller.await_count(len(logged))
        export = f"{caller.gateway}/membership/members/{member_id}/export"
        assert "Ida Alm" in new.http.get(export, headers={"X-Purpose": "Request"}, timeout=60).text
        assert has_new_column(new)
