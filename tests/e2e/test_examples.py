"""The example subscribers miss no events when configured by `samtal subscriber add`."""

import json
import os
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pika
import pytest

from tests.conftest import System, real_environment
from tests.samtal import in_process
from tests.servers import PostgresServer, RabbitServer
from tests.support.process import PROJECT, eventually

EXAMPLES = PROJECT / "examples"
COMMANDS = {
    "pika": [sys.executable, str(EXAMPLES / "with_pika.py")],
    "kombu": [sys.executable, str(EXAMPLES / "with_kombu.py")],
    "nameko": [sys.executable, str(EXAMPLES / "with_nameko.py")],
    "faststream": [sys.executable, str(EXAMPLES / "with_faststream.py")],
    "amqplib": ["node", str(EXAMPLES / "nodejs" / "subscriber.js")],
}


class Example:
    """Runs an example subscriber as a separate process in its own folder."""

    def __init__(self, name: str, folder: Path, env: dict[str, str]) -> None:
        self.name, self._folder, self._env = name, folder, env
        self._process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        with (self._folder / "log").open("ab") as log:
            self._process = subprocess.Popen(
                COMMANDS[self.name], cwd=self._folder, env=self._env, stdout=log, stderr=log
            )

    def kill(self) -> None:
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def kept(self) -> dict[str, int]:
        """Return the example's stored reports as a map of report id to conversation count."""
        assert self._process is not None
        assert self._process.poll() is None, (self._folder / "log").read_text("utf-8")
        if self.name == "amqplib":
            return self._kept_lines()
        with sqlite3.connect(self._folder / "conversations.db") as db:
            there = db.execute("SELECT 1 FROM sqlite_master WHERE name = 'conversation'").fetchone()
            return dict(db.execute("SELECT id, count FROM conversation")) if there else {}

    def _kept_lines(self) -> dict[str, int]:
        file = self._folder / "conversations.jsonl"
        lines = file.read_text("utf-8").splitlines() if file.exists() else []
        reports = [line for line in map(json.loads, lines) if "id" in line]
        assert len({line["id"] for line in reports}) == len(reports), "one was kept twice"
        return {line["id"]: line["count"] for line in reports}


@pytest.fixture(params=list(COMMANDS))
def example(
    request: pytest.FixtureRequest,
    real: System,
    broker: RabbitServer,
    databases: PostgresServer,
    tmp_path: Path,
) -> Iterator[Example]:
    name = f"example_{request.param}"
    operator = real_environment(broker, databases) | {"SAMTAL_BROKER_API": broker.api}
    operator |= {f"SAMTAL_{s.upper()}_ADDRESS": real.url(s)[7:] for s in real.running}
    arguments = ["subscriber", "add", name, "--events", "campaign.conversation_logged"]
    settings = in_process.samtal(arguments, tmp_path, operator).stdout.splitlines()
    env = dict(line.split("=", 1) for line in settings)
    subscriber = Example(request.param, tmp_path, {"PATH": os.environ["PATH"], **env})
    yield subscriber
    subscriber.kill()
    in_process.samtal(["subscriber", "remove", name], tmp_path, operator)


def report(real: System, count: int) -> str:
    body = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-05-04"}
    response = real.call("POST", "campaign", "/conversations", {**body, "count": count})
    assert response.status_code == 201, response.text
    return body["id"]


def test_example_subscriber_does_not_miss_any_event(
    real: System, broker: RabbitServer, example: Example
) -> None:
    expected = {report(real, 2): 2}
    example.start()
    eventually(lambda: expected.items() <= example.kept().items(), "what was before it")
    expected[report(real, 3)] = 3
    eventually(lambda: expected.items() <= example.kept().items(), "what is reported now")
    example.kill()
    expected[report(real, 4)] = 4
    real.settle()
    # Purge the queue to simulate messages lost to an overflow.
    with pika.BlockingConnection(pika.URLParameters(broker.uri)) as connection:
        connection.channel().queue_purge(f"example_{example.name}")
    example.start()
    eventually(lambda: expected.items() <= example.kept().items(), "what it missed")
