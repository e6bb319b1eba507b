"""Loses one of three machines under load, and prints how long each function was unavailable.

The machine has one replica of each service, the primary database, and the broker node on which all
queues were created. `make lost-machine` runs this, and the services' logs stay in build/.
"""

import argparse
import json
import shutil
import signal
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from itertools import pairwise
from tempfile import NamedTemporaryFile
from uuid import uuid4

import pika
import requests
from amqp.exceptions import MessageNacked
from kombu.exceptions import OperationalError
from nameko.exceptions import RemoteError, RpcTimeout, UnknownService
from nameko.standalone.rpc import ClusterRpcProxy

from infra.config import SERVICES
from infra.localisation.texts import ADDRESSES
from infra.transport.rabbitmq.topology import rpc_exchange_of, rpc_queue_of, spare_queue_of
from samtal.broker import definitions_json, users
from tests.access.client import Device, ok
from tests.chaos.faults.broker import rejoin, restart
from tests.chaos.run import Outcome, verify_counters
from tests.chaos.stage import Stage, stage
from tests.chaos.traffic import Appointer, Reporter, traffic
from tests.chaos.truth import Truth
from tests.chaos.watch import Watch
from tests.conftest import System
from tests.servers import PostgresServer
from tests.support.process import PROJECT, ServiceProcess, eventually
from tests.support.rpc import PlainCaller, payload
from tests.support.secret_mail import CODE

HOME = PROJECT / "build/lost-machine"
CALLER = "ombud"
MEMBERS = 50
LOAD_SECONDS = 10
LOST_SECONDS = 65
LIMIT_SECONDS = 30
SIGN_IN_LIMIT_SECONDS = 60


def uri(platform: Stage, user: str, node: int = 0) -> str:
    return f"amqp://{user}:{user}@127.0.0.1:{platform.broker.nodes[node].port}/"


def prepare(platform: Stage) -> None:
    """Give everyone their real broker permissions, and make the services prefer the last node."""
    everyone = [*map(users.service, SERVICES), users.subscriber(CALLER, is_trusted=True)]
    with NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(
            definitions_json.definitions("/", everyone, {u.name: u.name for u in everyone}), file
        )
        file.flush()
        platform.broker.ctl("import_definitions", file.name)
    with pika.BlockingConnection(pika.URLParameters(uri(platform, "guest", 2))) as connection:
        for name in SERVICES:
            connection.channel().queue_declare(rpc_queue_of(name), durable=True)
            uris = [uri(platform, name, node) for node in (2, 1, 0)]
            platform.own_env[name] = {"SAMTAL_AMQP_URI": ";".join(uris)}


class Visitor:
    """Uses the surviving replicas. Each method returns whether it succeeded."""

    def __init__(self, platform: Stage, truth: Truth) -> None:
        self.platform = platform
        self.truth = truth
        self.system = System(platform.running, "real")
        self.report_id = str(uuid4())
        # The members take turns at signing in, because an e-mail address gets only a few codes.
        self.emails = [f"member.{number}@example.se" for number in range(MEMBERS)]
        usual = {"unit": "1280", "joined_on": "2025-01-15", "source": "digital", "name": "Kim Ek"}
        members = [usual | {"id": str(uuid4()), "email": email} for email in self.emails]
        ok(self.system.call("POST", "membership", "/members/batch", {"items": members}))
        for member in members:
            truth.joins(member)

    def write(self) -> bool:
        """Report a conversation. After a failure, the same report is sent again."""
        report = {"unit": "1280", "arena": "door", "held_on": "2025-03-10", "count": 1}
        body = report | {"id": self.report_id}
        if not self.system.call("POST", "campaign", "/conversations", body).ok:
            return False
        self.truth.logged(report)
        self.report_id = str(uuid4())
        return True

    def sign_in(self) -> bool:
        """Ask for a code, wait for it at the mail server, and enter it."""
        device = Device(self.system)
        email = self.emails.pop()
        self.emails.insert(0, email)

        def codes() -> list[str]:
            texts = [mail.text for mail in self.platform.smtp.received(email)]
            return CODE.findall("\n".join(texts))

        earlier = len(codes())
        if not device.request_code(email).ok:
            return False
        with suppress(AssertionError):
            code = eventually(lambda: codes()[earlier:], "a code arrives", 10)[-1]
            return bool(ok(device.verify_code(code))["is_signed_in"])
        return False

    def open_pages(self) -> bool:
        """Ask for pages that are not cached. They get 404 if their service answers, or else 503."""
        paths = f"{ADDRESSES['meet']}/1280/{uuid4()}", f"{ADDRESSES['petition']}/{uuid4()}"
        base = self.system.url("access")
        return all(requests.get(base + path, timeout=60).status_code == 404 for path in paths)

    def call(self) -> bool:
        """Call every service with nameko's own client."""
        config = {"AMQP_URI": uri(self.platform, CALLER), "rpc_exchange": rpc_exchange_of(CALLER)}
        with (
            suppress(RemoteError, RpcTimeout, UnknownService, MessageNacked, OperationalError),
            ClusterRpcProxy(config, {"auth_token": self.platform.token}, timeout=3) as rpc,
        ):
            return all(rpc[name].list_events(limit=1) for name in SERVICES)
        return False


@contextmanager
def repeated(attempts: dict[str, Callable[[], bool]]) -> Iterator[dict[str, list[float]]]:
    """Repeat each attempt during the block, and yield the growing lists of when it succeeded."""
    successes: dict[str, list[float]] = {name: [] for name in attempts}
    is_over = threading.Event()

    def repeat(name: str) -> None:
        while not is_over.wait(1):
            if attempts[name]():
                successes[name].append(time.monotonic())

    with ThreadPoolExecutor(len(attempts)) as pool:
        results = pool.map(repeat, attempts)
        try:
            for name, times in successes.items():
                eventually(times.copy, f"{name} before the loss")
            yield successes
        finally:
            is_over.set()
            list(results)


def lose(
    platform: Stage, replicas: list[ServiceProcess], standby: PostgresServer, how: str
) -> None:
    """Lose the machine, promote the standby, and lead the database's address to it."""
    number = {"kill": signal.SIGKILL, "freeze": signal.SIGSTOP, "stop": signal.SIGTERM}[how]
    for replica in replicas:
        replica.process.send_signal(number)
    with ThreadPoolExecutor() as pool:
        node = pool.submit(getattr(platform.broker.nodes[2], how))
        getattr(platform.database, how)()
        standby.promote()
        platform.database = standby
        platform.to_database.target = standby.port
        node.result()


def bring_node_back(platform: Stage) -> None:
    """Let the broker node return, and wait until every service uses only its main queue."""
    node = platform.broker.nodes[2]
    if node.running:
        node.thaw()
        rejoin(platform, node)
    else:
        restart(platform, [node])

    def have_returned() -> bool:
        time.sleep(2)  # Each call of rabbitmqctl takes much processor time.
        rows = platform.broker.ctl("list_queues", "name", "consumers")
        return all(f"{rpc_queue_of(name)}\t1" in rows for name in SERVICES) and not any(
            spare_queue_of(name) in rows for name in SERVICES
        )

    eventually(have_returned, "the main queues are in use, and the spare ones have expired", 180)


def check_return(platform: Stage) -> None:
    """Call membership while the node returns, and check that no call is answered twice."""
    headers = {"nameko.auth_token": platform.token}
    answered = list[str]()
    with (
        closing(PlainCaller(uri(platform, CALLER), CALLER, rpc_exchange_of(CALLER))) as caller,
        ThreadPoolExecutor() as pool,
    ):
        returning = pool.submit(bring_node_back, platform)
        # Each reply names its unit, so a second reply to a call would break the order.
        while not returning.done():
            code = ("1280", "0114")[len(answered) % 2]
            caller.send("membership.get_unit", payload(code=code), headers=headers)
            answered.append(caller.reply()["result"]["code"])
            assert answered[-1] == code, "A call was answered twice."
            time.sleep(0.1)
        returning.result()
    print(f"The node has returned, and {len(answered)} calls meanwhile got one answer each.")


def measure(platform: Stage, standby: PostgresServer, truth: Truth, how: str) -> dict[str, float]:
    """Lose the machine under load, and return each function's longest pause in seconds."""
    replicas = [platform.replica(name, probe="ready") for name in SERVICES]
    urls = {name: replica.url(name) for name, replica in zip(SERVICES, replicas, strict=True)}
    clients = [kind(urls, platform.token, truth, 2) for kind in (Reporter, Appointer)]
    visitor = Visitor(platform, truth)
    platform.settle()
    attempts = {
        "writes": visitor.write,
        "signing in": visitor.sign_in,
        "public pages": visitor.open_pages,
        "calls": visitor.call,
    }
    with (
        closing(Watch(standby)) as watch,
        traffic(platform.urls, platform.token, truth, 1, *clients) as busy,
    ):
        for reporter in busy.reporters:
            reporter.pause = 1.0  # Two cores must carry all three machines.
        watch.start()
        with repeated(attempts) as successes:
            time.sleep(LOAD_SECONDS)
            start = time.monotonic()
            lose(platform, replicas, standby, how)
            urls |= platform.urls  # As a load balancer would.
            time.sleep(LOST_SECONDS)
            end = time.monotonic()
    platform.kill(*replicas)
    eventually(visitor.write, "the last report is accepted")
    pauses = {"counting": watch.longest_gap("counting", start, end)}
    for name, times in successes.items():
        during = [start, *(moment for moment in times if start < moment < end), end]
        pauses[name] = max(later - earlier for earlier, later in pairwise(during))
    return pauses


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("how", nargs="?", default="kill", choices=("kill", "freeze", "stop"))
    how = parser.parse_args().how
    truth = Truth()
    outcome = Outcome(seed=1)
    shutil.rmtree(HOME, ignore_errors=True)
    HOME.mkdir(parents=True)
    with (
        stage(HOME, prepare=prepare) as platform,
        platform.database.synchronous_standby() as standby,
    ):
        print(f"{how}, with {platform.describe_servers()}", flush=True)
        for name, seconds in measure(platform, standby, truth, how).items():
            print(f"{name:<14}unavailable for {seconds:4.1f} s", flush=True)
            if seconds > (SIGN_IN_LIMIT_SECONDS if name == "signing in" else LIMIT_SECONDS):
                outcome.complaints.append(f"{name}: unavailable for too long")
        check_return(platform)
        verify_counters(platform, truth, outcome)
    assert outcome.good, (outcome.complaints, outcome.differences[:10])
    print(f"No accepted write is lost among {outcome.events} events, and samtal verify passes.")


if __name__ == "__main__":
    main()
