"""The example subscribers miss no events when configured by `samtal subscriber add`."""

import json
import os
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from itertools import product
from pathlib import Path
from uuid import uuid4

import pika
import pytest

from infra.config import SERVICES
from tests.conftest import System
from tests.samtal import in_process
from tests.servers import PostgresServer, RabbitServer, rabbitmq_with_management
from tests.support import fork_server
from tests.support.databases import clone_all_databases
from tests.support.process import PROJECT, ServiceProcess, eventually
from tests.support.ticker import read_settings

pytestmark = [pytest.mark.servers("node", "rabbitmq"), pytest.mark.extended]

EVENTS = "campaign.conversation_logged,campaign.conversation_voided"
KEYS = ("conversation_logged", "conversation_voided")
EXAMPLES = PROJECT / "examples"
COMMANDS = {
    "with_pika": [sys.executable, str(EXAMPLES / "with_pika.py")],
    "with_kombu": [sys.executable, str(EXAMPLES / "with_kombu.py")],
    "with_nameko": [sys.executable, str(EXAMPLES / "with_nameko.py")],
    "with_amqplib": ["node", str(EXAMPLES / "nodejs" / "subscriber.js")],
}


class Example:
    """Runs an example subscriber as a separate process in its own folder."""

    def __init__(self, name: str, folder: Path, env: dict[str, str]) -> None:
        self.name = name
        self._folder = folder
        self._env = env
        self._process: subprocess.Popen[bytes] | None = None

    def start(self, catch_up_seconds: int = 3600) -> None:
        env = self._env | {"CATCH_UP_SECONDS": str(catch_up_seconds)}
        with (self._folder / "log").open("ab") as log:
            self._process = subprocess.Popen(
                COMMANDS[self.name], cwd=self._folder, env=env, stdout=log, stderr=log
            )

    def kill(self) -> None:
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def stored_reports(self) -> dict[str, int]:
        """Return the example's stored reports as a map of report id to conversation count."""
        assert self._process is not None
        assert self._process.poll() is None, (self._folder / "log").read_text("utf-8")
        if self.name == "with_amqplib":
            return self._kept_lines()
        with sqlite3.connect(self._folder / "conversations.db") as db:
            there = db.execute("SELECT 1 FROM sqlite_master WHERE name = 'conversation'").fetchone()
            return dict(db.execute("SELECT id, count FROM conversation")) if there else {}

    @contextmanager
    def unable_to_store(self) -> Iterator[None]:
        """Make the example's writes fail at once, as if its database were down."""
        if self.name == "with_amqplib":
            file = self._folder / "conversations.jsonl"
            saved = file.rename(self._folder / "saved")
            file.symlink_to("missing/file")
            yield
            saved.replace(file)
            return
        with closing(sqlite3.connect(self._folder / "conversations.db")) as db:
            db.execute("ALTER TABLE conversation RENAME TO saved")
            yield
            db.execute("ALTER TABLE saved RENAME TO conversation")

    def has_failed_to_store(self) -> bool:
        log = (self._folder / "log").read_text("utf-8")
        return "no such table" in log or "ENOENT" in log

    def _kept_lines(self) -> dict[str, int]:
        file = self._folder / "conversations.jsonl"
        lines = file.read_text("utf-8").splitlines() if file.exists() else []
        reports = [line for line in map(json.loads, lines) if "id" in line]
        assert len({(line["id"], line["count"]) for line in reports}) == len(reports), (
            "one was kept twice"
        )
        return {line["id"]: line["count"] for line in reports}


class Site:
    """All services on a broker of their own, which a test may restart."""

    def __init__(self, running: ServiceProcess, broker: RabbitServer) -> None:
        self.running = running
        self.broker = broker
        self.examples: list[Example] = []
        self._expected: dict[str, int] = {}

    def add(self, name: str, events: str = EVENTS) -> dict[str, str]:
        printed = in_process.operate(self.running, "subscriber", "add", name, "--events", events)
        return read_settings(printed.stdout)

    def report(self) -> None:
        """Log 30 conversations, correct that, and wait until the broker has routed the events."""
        mistake_id = str(uuid4())
        self._expected[mistake_id] = 0
        body = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-05-04"}
        count = len(self._expected) + 1
        self._expected[body["id"]] = count
        with pika.BlockingConnection(pika.URLParameters(self.broker.uri)) as connection:
            channel = connection.channel()
            queue = channel.queue_declare("", exclusive=True).method.queue
            channel.queue_bind(queue, "campaign.events", "conversation_logged")
            for path, values in (
                ("/conversations", {"id": mistake_id, "count": 30}),
                (f"/conversations/{mistake_id}/correct", {"count": count}),
            ):
                response = self.running.call("POST", "campaign", path, {**body, **values})
                assert response.status_code == 201, response.text
                eventually(lambda: channel.basic_get(queue)[2], "the event is published")

    def deliver_backwards(self) -> None:
        """Put the whole feed in each queue, so that corrections come before their reports."""
        feed = self.running.call("GET", "campaign", f"/events?names={','.join(KEYS)}").json()
        properties = pika.BasicProperties(content_type="application/json")
        with pika.BlockingConnection(pika.URLParameters(self.broker.uri)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for name, event in product(COMMANDS, reversed(feed["items"])):
                channel.basic_publish("", name, json.dumps(event), properties)

    def report_past_the_queues(self) -> None:
        """Log a conversation that only the feed has, as if the broker had dropped its event."""
        with pika.BlockingConnection(pika.URLParameters(self.broker.uri)) as connection:
            channel = connection.channel()
            for name, key in product(COMMANDS, KEYS):
                channel.queue_unbind(name, "campaign.events", key)
            self.report()
            for name, key in product(COMMANDS, KEYS):
                channel.queue_bind(name, "campaign.events", key)

    def report_while_unable_to_store(self) -> None:
        with ExitStack() as outages:
            for example in self.examples:
                outages.enter_context(example.unable_to_store())
            self.report()
            for example in self.examples:
                eventually(example.has_failed_to_store, f"{example.name} fails")

    def check_kept(self, what: str) -> None:
        for example in self.examples:
            eventually(
                lambda at=example: at.stored_reports() == self._expected,
                f"{example.name} has {what}",
            )

    def check_consuming(self) -> None:
        def count_consumers(name: str) -> int:
            return channel.queue_declare(name, passive=True).method.consumer_count

        with pika.BlockingConnection(pika.URLParameters(self.broker.uri)) as connection:
            channel = connection.channel()
            eventually(lambda: all(map(count_consumers, COMMANDS)), "all consume their queues")
        self.report()
        self.check_kept("what is reported now")


@pytest.fixture
def site(databases: PostgresServer, tmp_path: Path) -> Iterator[Site]:
    with rabbitmq_with_management() as broker, ExitStack() as stack:
        env = {"SAMTAL_AMQP_URI": broker.uri, "SAMTAL_BROKER_API": broker.api}
        env |= clone_all_databases(databases, "examples")
        running = stack.enter_context(closing(fork_server.start(SERVICES, tmp_path, env)))
        System(dict.fromkeys(SERVICES, running), "real").settle()
        site = Site(running, broker)
        site.report()
        for name in COMMANDS:
            (tmp_path / name).mkdir()
            settings = site.add(name, f"{EVENTS},campaign.activity_held")
            site.examples.append(
                Example(name, tmp_path / name, {"PATH": os.environ["PATH"], **settings})
            )
            stack.callback(site.examples[-1].kill)
        yield site


def test_examples_miss_no_event_after_a_broker_restart_a_narrowing_or_a_crash(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    """All examples run in one test, so that the broker restarts only once."""
    for example in site.examples:
        example.start()
    site.check_kept("what was before it")
    site.check_consuming()

    site.report_while_unable_to_store()
    site.check_kept("what it handed back")

    site.report_past_the_queues()
    site.deliver_backwards()
    site.check_consuming()

    site.report_past_the_queues()
    site.broker.stop()
    site.broker.start()
    site.check_kept("what the restarted broker lacks")
    site.check_consuming()

    site.report_past_the_queues()
    # The command would wait for the examples' tokens to expire.
    monkeypatch.setattr("samtal.integrations.connection.sleep", lambda _: None)
    for name in COMMANDS:
        site.add(name)
    site.check_kept("what its replaced queue lacks")
    site.check_consuming()

    for example in site.examples:
        example.kill()
    site.report_past_the_queues()
    for example in site.examples:
        example.start(catch_up_seconds=1)
    site.check_kept("what it missed while it was down")
    site.check_consuming()

    site.report_past_the_queues()
    site.check_kept("what its queue lost while it was connected")
    System(dict.fromkeys(SERVICES, site.running), "real").settle()
    goal = site.running.call("GET", "metrics", "/goals/conversations?unit=SE&year=2026").json()
    assert {sum(example.stored_reports().values()) for example in site.examples} == {goal["value"]}
