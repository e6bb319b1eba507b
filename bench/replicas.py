"""Compares one client on one replica with eight clients on two, where only locks set the limit."""

import tempfile
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import timedelta
from itertools import cycle, islice
from pathlib import Path
from typing import NamedTuple

from bench.core_events import new_member
from bench.load import new_conversation
from bench.system import System, start_system
from infra.localisation import clock
from tests.servers import free_ports
from tests.support.process import ServiceProcess, answer_token, launch

MODULE = "bench.delayed_services"
SERVICES = ("membership", "campaign")
CLIENTS = 8
REQUESTS_PER_CLIENT = 8
REQUESTS = REQUESTS_PER_CLIENT * (2 + 2 * CLIENTS)
"""Enough for one client and for eight, each with a round of warming up."""


class Request(NamedTuple):
    service: str
    path: str
    body: object
    token: str | None = None


def measure(home: Path) -> dict[str, float]:
    """Return the speed-up of each kind of work."""
    with start_system(home, SERVICES, module=MODULE) as system, ExitStack() as stack:
        replicas = {}
        for name in SERVICES:
            second = launch_replica(system, name)
            stack.callback(second.close)
            second.wait_ready()
            replicas[name] = (system.services[name], second)
        numbers = range(REQUESTS)
        reports = [Request("campaign", "/conversations", new_conversation(n)) for n in numbers]
        joins = [Request("membership", "/members", new_member(n)) for n in numbers]
        return {
            "reporting conversations": speed_up(replicas["campaign"], reports),
            "answering a consultation": speed_up(replicas["campaign"], new_answers(system)),
            "registering members": speed_up(replicas["membership"], joins),
        }


def launch_replica(system: System, name: str) -> ServiceProcess:
    [port] = free_ports(1)
    env = system.env | {f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{port}"}
    ports = system.ports | {name: port}
    return launch([name], system.home / "replica", env, ports=ports, module=[MODULE])


def new_answers(system: System) -> list[Request]:
    """Register members, open a consultation, and return an answer from each of them."""
    members = [new_member(number) for number in range(REQUESTS)]
    system.post_batch("membership", "/members/batch", members)
    system.wait_for_consumers()
    body = {
        "unit": "SE",
        "question": "Vad tycker du?",
        "options": ["Ja", "Nej"],
        "opens_at": clock.rfc3339(clock.now()),
        "closes_at": clock.rfc3339(clock.now() + timedelta(days=9)),
    }
    consultation = system.services["campaign"].call("POST", "campaign", "/consultations", body)
    consultation.raise_for_status()
    consultation_id = consultation.json()["id"]
    path = f"/consultations/{consultation_id}/answers"
    return [
        Request("campaign", path, {"option": 0}, answer_token(member["id"], consultation_id))
        for member in members
    ]


def speed_up(replicas: Sequence[ServiceProcess], requests: list[Request]) -> float:
    unsent = iter(requests)
    rates = {}
    for clients in (1, CLIENTS, 1, CLIENTS):  # The last two rounds replace those that warm up.
        targets = zip(cycle(replicas), range(clients))
        shares = [(replica, list(islice(unsent, REQUESTS_PER_CLIENT))) for replica, _ in targets]
        start = time.perf_counter()
        with ThreadPoolExecutor(clients) as pool:
            list(pool.map(send_all, *zip(*shares, strict=True)))
        rates[clients] = clients / (time.perf_counter() - start)
    return round(rates[CLIENTS] / rates[1], 1)


def send_all(replica: ServiceProcess, requests: list[Request]) -> None:
    for service, path, body, token in requests:
        replica.call("POST", service, path, body, token).raise_for_status()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder:
        for work, ratio in measure(Path(folder)).items():
            print(f"{work}: {ratio}")
