"""A RabbitMQ for the tests: one node, or a cluster of several on this machine."""

import re
import shutil
import socket
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from tests.servers.images import command_in, image_of
from tests.servers.process import (
    LOCALHOST,
    TIMEOUT_SECONDS,
    Process,
    ServerFailed,
    clean_env,
    folder_for,
    free_ports,
)

# The AMQP protocol header. A broker replies with connection.start (channel 0, method 10.10).
GREETING = b"AMQP\x00\x00\x09\x01"
# Stop idle Erlang schedulers from busy-waiting, because other processes need the cores.
NO_BUSY_WAIT = "+sbwt none +sbwtdcpu none +sbwtdio none"
CONFIG = """\
disk_free_limit.absolute = 50MB
log.console = false
raft.wal_max_size_bytes = 67108864
cluster_formation.peer_discovery_backend = classic_config
"""


def command(name: str) -> list[str]:
    """The command that runs one of RabbitMQ's own scripts."""
    image = image_of("rabbitmq")
    return command_in(image, "root", name) if image else [str(scripts() / name)]


def scripts() -> Path:
    """Return the folder with RabbitMQ's own scripts.

    The wrappers on PATH are unsuitable, because they switch user and read system configuration.
    """
    for place in ["/usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin", "/opt/rabbitmq/sbin"]:
        for folder in sorted(Path("/").glob(place.lstrip("/")), reverse=True):
            return folder
    raise ServerFailed("rabbitmq-server is not installed: run scripts/servers-install")


def is_listening(port: int) -> bool:
    try:
        socket.create_connection((LOCALHOST, port), timeout=1).close()
    except OSError:
        return False
    return True


def speaks_amqp(port: int) -> bool:
    """Whether a broker on this port has finished starting."""
    try:
        with socket.create_connection((LOCALHOST, port), timeout=2) as connection:
            connection.sendall(GREETING)
            return connection.recv(11)[7:11] == b"\x00\x0a\x00\x0a"
    except OSError:
        return False


class RabbitNode(Process):
    """A RabbitMQ node.

    After declaring a queue, call `settle()` before `kill()`. Otherwise the queue's messages can be
    lost.
    """

    def __init__(
        self,
        node: str,
        folder: Path,
        ports: tuple[int, int, int],
        config: str,
        plugins: Sequence[str],
    ) -> None:
        self.node = node
        self.port, distribution_port, mapper_port = ports
        folder.mkdir()
        (folder / "conf.d").mkdir()
        (folder / "rabbitmq.conf").write_text(config)
        (folder / "enabled_plugins").write_text(f"[{','.join(plugins)}].\n")
        # Override every path that would otherwise point to /etc or /var.
        env = clean_env(
            HOME=folder.parent,
            ERL_EPMD_PORT=mapper_port,
            RABBITMQ_NODENAME=node,
            RABBITMQ_NODE_IP_ADDRESS=LOCALHOST,
            RABBITMQ_NODE_PORT=self.port,
            RABBITMQ_DIST_PORT=distribution_port,
            RABBITMQ_MNESIA_BASE=folder / "mnesia",
            RABBITMQ_LOG_BASE=folder / "log",
            RABBITMQ_SCHEMA_DIR=folder / "schema",
            RABBITMQ_GENERATED_CONFIG_DIR=folder / "config",
            RABBITMQ_CONFIG_FILE=folder / "rabbitmq.conf",
            RABBITMQ_CONFIG_FILES=folder / "conf.d",
            RABBITMQ_ADVANCED_CONFIG_FILE=folder / "advanced.config",
            RABBITMQ_CONF_ENV_FILE="/dev/null",
            RABBITMQ_ENABLED_PLUGINS_FILE=folder / "enabled_plugins",
            RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=(
                f"{NO_BUSY_WAIT} -kernel inet_dist_use_interface {{127,0,0,1}}"
            ),
            RABBITMQ_CTL_ERL_ARGS=NO_BUSY_WAIT,
        )
        server = command("rabbitmq-server")
        super().__init__(node, server, folder, lambda: speaks_amqp(self.port), env=env)

    @property
    def uri(self) -> str:
        return f"amqp://guest:guest@{LOCALHOST}:{self.port}/"

    def settle(self) -> None:
        """Flush the quorum queue metadata to disk, so that existing queues survive a kill.

        RabbitMQ takes up to half a second to persist a new queue. If the node is killed in that
        time, the queue hangs after the restart.
        """
        self.ctl("eval", "dets:sync(ra_directory_reverse).")

    def ctl(self, *arguments: str) -> str:
        """Run rabbitmqctl on this node and return its output. A call takes a third of a second."""
        result = subprocess.run(
            [*command("rabbitmqctl"), "--quiet", "--node", self.node, *arguments],
            env=self._env,
            cwd=self._folder,
            capture_output=True,
            text=True,
            check=False,
            timeout=TIMEOUT_SECONDS,
        )
        if result.returncode:
            raise ServerFailed(f"rabbitmqctl {' '.join(arguments)}: {result.stdout}{result.stderr}")
        return result.stdout


class RabbitServer:
    """A RabbitMQ broker with one or more nodes. `uri` and `ctl` use the first node."""

    api = ""
    """The management API's URL, with credentials. Only `rabbitmq_with_management()` sets it."""

    def __init__(
        self, folder: Path, count: int, config: str, plugins: Sequence[str], advanced: str
    ) -> None:
        cookie = folder / ".erlang.cookie"
        cookie.write_text("SAMTALTESTS")
        cookie.chmod(0o400)
        # Run a private Erlang port mapper (epmd). The default one is shared across the machine and
        # would outlive the tests.
        mapper_port, *ports = free_ports(1 + 2 * count)
        self.mapper = Process(
            "epmd",
            [*mapper_command(), "-port", str(mapper_port), "-address", LOCALHOST],
            folder,
            lambda: is_listening(mapper_port),
            env=clean_env(),
        )
        names = [f"samtal{number}@localhost" for number in range(1, count + 1)]
        peers = "".join(
            f"cluster_formation.classic_config.nodes.{number} = {name}\n"
            for number, name in enumerate(names, start=1)
        )
        # Do not add peers if the configuration under test already lists the nodes.
        lines = CONFIG + ("" if "classic_config.nodes" in config else peers) + config
        self.nodes = [
            RabbitNode(name, folder / name, (ports.pop(), ports.pop(), mapper_port), lines, plugins)
            for name in names
        ]
        for name in names:
            (folder / name / "advanced.config").write_text(advanced)

    @property
    def uri(self) -> str:
        return self.nodes[0].uri

    @property
    def uris(self) -> list[str]:
        return [node.uri for node in self.nodes]

    def ctl(self, *arguments: str) -> str:
        return self.nodes[0].ctl(*arguments)

    def counted(self, what: str) -> int:
        """Return the sum of a message counter, such as `redelivered`, over all running nodes.

        A node's counters are reset when it restarts.
        """
        running = [node for node in self.nodes if node.running]
        counters = "".join(n.ctl("eval", "rabbit_global_counters:overview().") for n in running)
        return sum(map(int, re.findall(rf"messages_{what}_total => (\d+)", counters)))

    def settle(self) -> None:
        for node in self.nodes:
            if node.running:
                node.settle()

    def start(self) -> None:
        """Start all nodes in parallel, because a restarting node can wait for its peers."""
        for node in self.nodes:
            node.launch()
        for node in self.nodes:
            node.await_answer()

    def stop(self) -> None:
        for node in self.nodes:
            node.stop()

    def kill(self) -> None:
        for node in self.nodes:
            node.kill()


def mapper_command() -> list[str]:
    if image := image_of("rabbitmq"):
        return command_in(image, "root", "epmd")
    path = shutil.which("epmd", path=clean_env()["PATH"])
    if path is None:
        raise ServerFailed("epmd is not installed: run scripts/servers-install")
    return [path]


@contextmanager
def rabbitmq(
    folder: Path | None = None,
    nodes: int = 1,
    config: str = "",
    plugins: Sequence[str] = (),
    advanced: str = "[].",
) -> Iterator[RabbitServer]:
    """Run a RabbitMQ broker in the given folder, or in a temporary folder.

    The `config` text is appended to rabbitmq.conf. The `advanced` text is written to
    advanced.config. Only the listed plugins are enabled.
    """
    with folder_for("rabbitmq", folder) as place:
        server = RabbitServer(place, nodes, config, plugins, advanced)
        server.mapper.start()
        try:
            server.start()
            if nodes > 1:
                server.ctl("await_online_nodes", str(nodes))
            yield server
        finally:
            for process in [*server.nodes, server.mapper]:
                process.discard()


@contextmanager
def rabbitmq_with_management() -> Iterator[RabbitServer]:
    """Run a single broker node with the management API enabled."""
    [port] = free_ports(1)
    config = (
        f"management.tcp.ip = {LOCALHOST}\nmanagement.tcp.port = {port}\n"
        # By default, queue statistics can be five seconds old.
        "collect_statistics_interval = 500\n"
    )
    with rabbitmq(config=config, plugins=["rabbitmq_management"]) as server:
        server.api = f"http://guest:guest@{LOCALHOST}:{port}"
        yield server
