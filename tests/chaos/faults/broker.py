"""Broker faults: killed, frozen or partitioned nodes, and memory or disk alarms."""

import subprocess
from random import Random

from tests.chaos.faults.fault import Fault, keep_active
from tests.chaos.stage import Stage
from tests.servers import RabbitNode, ServerFailed
from tests.support.process import eventually

# One node queries the others, because each rabbitmqctl call starts a new Erlang VM.
WHOLE = """
lists:all(
    fun(Node) ->
        % RabbitMQ 4.3 has no such function, since a majority decides there.
        Partitions = rpc:call(Node, rabbit_node_monitor, partitions, [], 5000),
        (Partitions == [] orelse element(1, element(2, element(2, Partitions))) == undef)
            andalso length(rpc:call(Node, rabbit_nodes, all_running, [], 5000)) == {count}
    end,
    rabbit_nodes:all_running())
andalso length(rabbit_nodes:all_running()) == {count}.
"""
HEALING = 15.0
"""Seconds to wait for the cluster to recover without intervention."""


def leader(stage: Stage, queue: str = "metrics.subscription") -> RabbitNode:
    """Return the broker node that is the queue's leader."""
    lines = stage.broker.ctl("list_queues", "--no-table-headers", "name", "leader").splitlines()
    (name,) = [line.split()[1] for line in lines if line.split()[0] == queue]
    (leader_node,) = [node for node in stage.broker.nodes if node.node == name]
    return leader_node


def is_cluster_connected(stage: Stage) -> bool:
    """Return True if all broker nodes see each other. Return False if the check fails."""
    try:
        return stage.broker.ctl("eval", WHOLE.format(count=len(stage.broker.nodes))) == "true\n"
    except (ServerFailed, subprocess.TimeoutExpired):
        return False


def restart(stage: Stage, nodes: list[RabbitNode]) -> None:
    """Start killed nodes and wait until all nodes have rejoined the cluster."""
    for node in nodes:
        node.launch()
    for node in nodes:
        node.await_answer()
    eventually(lambda: is_cluster_connected(stage), "the cluster is whole", 180)


def rejoin(stage: Stage, node: RabbitNode) -> None:
    """Wait for the node to rejoin the cluster, and restart it if it does not.

    RabbitMQ 3.10 does not always recover from a brief network partition by itself.
    """
    try:
        eventually(lambda: is_cluster_connected(stage), "the cluster is whole", HEALING)
    except AssertionError:
        stage.nodes_restarted += 1
        node.kill()
        restart(stage, [node])


def kill_leader(stage: Stage, chance: Random, pace: float) -> None:
    """Kill the leader node of the metrics queue with SIGKILL, then restart it."""
    node = leader(stage)
    node.kill()
    keep_active(chance, pace, 6.0, 12.0)
    restart(stage, [node])


def kill_node(stage: Stage, chance: Random, pace: float) -> None:
    """Kill a random broker node with SIGKILL, then restart it."""
    node = chance.choice(stage.broker.nodes)
    node.kill()
    keep_active(chance, pace, 1.0, 12.0)
    restart(stage, [node])


def kill_all(stage: Stage, chance: Random, pace: float) -> None:
    """Kill all three broker nodes with SIGKILL, then restart them."""
    stage.broker.kill()
    keep_active(chance, pace, 1.0, 10.0)
    restart(stage, stage.broker.nodes)


def freeze(stage: Stage, node: RabbitNode, seconds: tuple[float, float], chance: Random) -> None:
    """Pause a node with SIGSTOP for a while. Its connections stay open but unresponsive."""
    node.freeze()
    try:
        keep_active(chance, 1.0, *seconds)
    finally:
        node.thaw()
    rejoin(stage, node)


def freeze_leader(stage: Stage, chance: Random, pace: float) -> None:
    """Pause the metrics queue's leader node long enough to force a failover."""
    freeze(stage, leader(stage), (15.0, 30.0) if pace == 1.0 else (12.0, 15.0), chance)


def freeze_node(stage: Stage, chance: Random, pace: float) -> None:
    """Pause a random broker node with SIGSTOP, then resume it."""
    freeze(stage, chance.choice(stage.broker.nodes), (10.0 * pace, 30.0 * pace), chance)


def partition_node(stage: Stage, chance: Random, pace: float) -> None:
    """Partition one node from the other two. Clients can still reach all three."""
    alone = chance.choice(stage.broker.nodes)
    others = [node.node for node in stage.broker.nodes if node is not alone]
    # A mismatched Erlang cookie stops the nodes from reconnecting.
    refuse = "".join(
        f"erlang:set_cookie('{o}', no), erlang:disconnect_node('{o}')," for o in others
    )
    accept = "".join(f"erlang:set_cookie('{o}', erlang:get_cookie())," for o in others)
    alone.ctl("eval", f"{refuse} ok.")
    try:
        keep_active(chance, pace, 5.0, 15.0)
    finally:
        alone.ctl("eval", f"{accept} ok.")
    rejoin(stage, alone)


def raise_alarm(
    what: str, too_little: str, usual: str, stage: Stage, chance: Random, pace: float
) -> None:
    """Raise a resource alarm on one node, which blocks publishing on all nodes."""
    node = chance.choice(stage.broker.nodes)
    node.ctl(what, *too_little.split())
    try:
        keep_active(chance, pace, 3.0, 12.0)
    finally:
        node.ctl(what, *usual.split())


def out_of_memory(stage: Stage, chance: Random, pace: float) -> None:
    """Raise the memory alarm on a random node."""
    raise_alarm("set_vm_memory_high_watermark", "absolute 1MB", "0.4", stage, chance, pace)


def out_of_disk(stage: Stage, chance: Random, pace: float) -> None:
    """Raise the disk alarm on a random node."""
    raise_alarm("set_disk_free_limit", "1000000GB", "50MB", stage, chance, pace)


FAULTS = [
    Fault("kill-leader", "broker", kill_leader, limit=5.0),
    Fault("kill-node", "broker", kill_node, limit=5.0),
    Fault("kill-all-nodes", "broker", kill_all),
    Fault("freeze-leader", "broker", freeze_leader, limit=10.0),
    Fault("freeze-node", "broker", freeze_node, limit=10.0),
    Fault("partition", "broker", partition_node),
    Fault("broker-memory", "broker", out_of_memory),
    Fault("broker-disk", "broker", out_of_disk),
]
