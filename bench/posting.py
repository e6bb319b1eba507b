"""Measures the throughput of POST /conversations.

Compares the campaign service with FastAPI, and batches with single requests.
"""

import socket
import subprocess
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pika

from bench.load import Load
from bench.results import Results, Row, interleave, speed_row
from bench.system import PARENTS, PEERS, System, start_system
from tests.servers import free_ports
from tests.support.process import eventually

CONNECTIONS = (1, 8, 32)
ROUNDS = 10
ROUND_SECONDS = 1.5
BATCH_SIZE = 500


def measure(home: Path) -> Results:
    python, [port] = install_fastapi(home / "venv"), free_ports(1)
    with start_system(home, ["membership", "campaign"]) as system:
        system.stop("membership")
        system.create_peer_database(PARENTS)
        with system.run_process(python, "-m", "uvicorn", "bench.peer.app:app", f"--port={port}"):
            eventually(lambda: is_listening(port), "FastAPI listens")
            results = compare(system.ports["campaign"], port, system.services["campaign"].token())
            check_equal_work(system)
    return results


def check_equal_work(system: System) -> None:
    """Fail unless both programs have counted every topic and published every event."""
    campaign, peer = (
        partial(system.databases.execute, database=name) for name in ("campaign", "peer")
    )
    for execute in (campaign, peer):
        reported = execute("SELECT sum(count * json_array_length(topics)) FROM conversation")
        if (counted := execute("SELECT sum(conversations) FROM topic_count")) != reported:
            raise AssertionError(f"{counted} of {reported} topics are counted.")
    is_published = "SELECT position >= (SELECT count(*) FROM conversation) FROM published"
    eventually(lambda: campaign(is_published) == "t", "Samtal has published every event")
    reports = int(peer("SELECT count(*) FROM conversation"))
    with pika.BlockingConnection(pika.URLParameters(system.broker.uri)) as connection:
        queue = partial(connection.channel().queue_declare, "peer", passive=True)
        eventually(lambda: queue().method.message_count == reports, "FastAPI has published them")


def install_fastapi(venv: Path) -> Path:
    """Install the FastAPI app's dependencies in a new virtualenv, and return its Python."""
    subprocess.run([sys.executable, "-m", "venv", venv], check=True)
    options = ("--quiet", "--disable-pip-version-check", "--only-binary=:all:", "--require-hashes")
    lock = PEERS / "requirements.lock"
    subprocess.run([venv / "bin/pip", "install", *options, "-r", lock], check=True)
    return venv / "bin/python"


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def compare(samtal_port: int, fastapi_port: int, token: str) -> Results:
    ports = {"samtal": samtal_port, "fastapi": fastapi_port}
    for port in ports.values():
        Load(port, token, ROUND_SECONDS, connections=8).run()  # Warm-up run.
    by_connections = {}
    for number in CONNECTIONS:
        runs = {name: Load(port, token, ROUND_SECONDS, number).run for name, port in ports.items()}
        by_connections[str(number)] = interleave(runs, ROUNDS)
    runs = {
        "single": Load(samtal_port, token, ROUND_SECONDS).run,
        "batch": Load(samtal_port, token, ROUND_SECONDS, batch_size=BATCH_SIZE).run,
    }
    return {"by_connections": by_connections, "batches": interleave(runs, ROUNDS)}


def rows(results: Results) -> Iterator[Row]:
    for number, rates in results["by_connections"].items():
        label = f"post conversations, {number} at a time, compared with FastAPI"
        yield speed_row(label, rates["samtal"], rates["fastapi"], 0.9 if number == "1" else 1)
    label = f"… in batches of {BATCH_SIZE}, compared with single requests"
    yield speed_row(label, results["batches"]["batch"], results["batches"]["single"], 10)
