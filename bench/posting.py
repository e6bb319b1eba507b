"""Compares the throughput of POST /conversations in the campaign service and in FastAPI."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import pika

from bench.load import Load
from bench.results import Results, Row, interleave, size, speed_row
from bench.system import PARENTS, PEER_PYTHON, System, install_peers, start_system
from tests.servers import free_ports
from tests.support.process import eventually

CONNECTIONS = (1, 8, 32)
ROUNDS = size(8, smoke=1)
ROUND_SECONDS = 1


def measure(home: Path) -> Results:
    with start_system(home, ["membership", "campaign"]) as system:
        system.stop("membership")
        with run_peer(system) as port:
            results = compare(system.ports["campaign"], port, system.services["campaign"].token())
            check_equal_work(system)
    return results


@contextmanager
def run_peer(system: System) -> Iterator[int]:
    """Run the FastAPI peer during the block, and yield its port."""
    install_peers()
    [port] = free_ports(1)
    system.create_peer_database(PARENTS)
    with system.run_process(PEER_PYTHON, "-m", "uvicorn", "bench.peer.app:app", f"--port={port}"):
        eventually(lambda: is_listening(port), "FastAPI listens")
        yield port


def check_equal_work(system: System) -> None:
    """Fail unless both programs have counted every topic and published every event."""
    campaign, peer = (
        partial(system.databases.execute, database=name) for name in ("campaign", "peer")
    )
    for execute in (campaign, peer):
        reported = execute("SELECT sum(count * json_array_length(topics)) FROM conversation")
        if (counted := execute("SELECT sum(conversations) FROM topic_count")) != reported:
            raise AssertionError(f"{counted} of {reported} topics are counted.")
    all_published_query = "SELECT position >= (SELECT count(*) FROM conversation) FROM published"
    eventually(lambda: campaign(all_published_query) == "t", "Samtal has published every event")
    reports = int(peer("SELECT count(*) FROM conversation"))
    with pika.BlockingConnection(pika.URLParameters(system.broker.uri)) as connection:
        queue = partial(connection.channel().queue_declare, "peer", passive=True)
        eventually(lambda: queue().method.message_count == reports, "FastAPI has published them")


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
    return {"by_connections": by_connections}


def rows(results: Results) -> Iterator[Row]:
    for number, rates in results["by_connections"].items():
        start = "posting conversations, compared with FastAPI:" if number == "1" else "…"
        label = f"{start} {number} at a time"
        yield speed_row(label, rates["samtal"], rates["fastapi"], f"posting, {number}")
