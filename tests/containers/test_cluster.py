"""Tests for expanding the broker to a three-node cluster, and for node failures."""

import json
import subprocess
from collections.abc import Iterator
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from infra.transport.rabbitmq.topology import queue_of
from tests.containers.stack import BRANCH, CLUSTER, DAY, Caller, Stack
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended]
NODES = {"rabbitmq", "rabbitmq-2", "rabbitmq-3"}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """An installation that started with one broker node and was extended to a cluster."""
    with Stack.cloned(tmp_path_factory.mktemp("cluster")) as cluster:
        cluster.up("--build")
        log(Caller(cluster), 10)
        cluster.files = CLUSTER
        # The services read the addresses of the new nodes only when they start.
        cluster.up("--force-recreate")
        yield cluster


@pytest.fixture
def caller(cluster: Stack) -> Caller:
    """Replaces the shared one, which would start a second stack under the same name."""
    return Caller(cluster)


def log(caller: Caller, count: int) -> None:
    for _ in range(count):
        report = {"id": str(uuid4()), "unit": BRANCH, "arena": "door", "held_on": DAY}
        caller.log(report)


def rabbitmq(cluster: Stack, *command: str, node: str = "rabbitmq") -> str:
    return cluster.compose("exec", "-T", node, *command)


def members(cluster: Stack) -> dict[str, int]:
    """Return the number of replicas of each queue."""
    output = rabbitmq(
        cluster,
        *("rabbitmqctl", "--quiet", "--formatter", "json"),
        *("list_queues", "--vhost", "samtal", "name", "members"),
    )
    return {queue["name"]: len(queue["members"] or ()) for queue in json.loads(output)}


def test_new_broker_nodes_join_existing_node(cluster: Stack, caller: Caller) -> None:
    for node in NODES:
        output = rabbitmq(
            cluster, "rabbitmqctl", "cluster_status", "--formatter", "json", node=node
        )
        assert set(json.loads(output)["running_nodes"]) == {f"rabbit@{name}" for name in NODES}
    assert "3 in one cluster" in cluster.samtal("doctor", "--all")
    caller.await_count(10)


def test_existing_queues_are_replicated_to_new_nodes(cluster: Stack) -> None:
    def are_spread() -> bool:
        counts = members(cluster)
        return all(counts.get(queue_of(service)) == len(NODES) for service in SERVICES)

    eventually(are_spread, "each queue has three members", 300)


def test_counting_continues_while_one_node_is_paused(cluster: Stack, caller: Caller) -> None:
    total = caller.counted()
    log(caller, 10)
    [paused] = cluster.containers("rabbitmq")
    subprocess.run(["docker", "pause", paused], check=True, capture_output=True)
    try:
        log(caller, 50)
        caller.await_count(total + 60)
    finally:
        subprocess.run(["docker", "unpause", paused], check=True, capture_output=True)
    log(caller, 10)
    caller.await_count(total + 70)


def test_cluster_restarts_after_all_nodes_stop(cluster: Stack) -> None:
    total = Caller(cluster).counted()
    cluster.compose("stop", *NODES)
    cluster.up()
    caller = Caller(cluster)
    log(caller, 10)
    caller.await_count(total + 10)


def test_every_replica_and_the_broker_are_scraped_by_prometheus(cluster: Stack) -> None:
    url = f"{cluster.url('prometheus')}/api/v1/query"

    def values(query: str) -> list[str]:
        response = requests.get(url, params={"query": query}, timeout=30)
        return [series["value"][1] for series in response.json()["data"]["result"]]

    replicas = ["1"] * 2 * len(SERVICES)
    eventually(lambda: values('up{job="samtal"}') == replicas, "two replicas of each service")
    waiting = 'rabbitmq_detailed_queue_messages{queue="metrics.subscription"}'
    eventually(lambda: values(waiting), "the queue of metrics is known")
