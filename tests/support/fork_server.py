"""Starts Samtal processes quickly by forking a server that has imported everything.

Imports take most of the startup time. Each fork is a real process with its own environment, files
and signals. `start` and `samtal` mirror the functions in `tests.support.process`.

A fork has the Swedish programme, with the counter of `tests.support.own_counter`.
"""

import atexit
import gc
import os
import runpy
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cache
from importlib import import_module
from itertools import product
from pathlib import Path
from select import select

import orjson

from infra.config import SERVICES
from tests.fixed_clock.sitecustomize import offset_seconds, shift_clock
from tests.servers import free_ports
from tests.support import process
from tests.support.process import PROJECT, TIMEOUT_SECONDS, ServiceProcess

LARGEST = 200_000
"""The maximum size of a fork request (arguments and environment), in bytes."""

NUMBER = 20
"""The width in bytes of a process id or exit code sent over the pipe."""

# Keep the original functions. The runner patches in eventlet versions, which need its event loop.
read = os.read
write = os.write
waitpid = os.waitpid


class Forked:
    """A forked process that implements part of the `subprocess.Popen` interface."""

    def __init__(self, outcome: int) -> None:
        self._outcome = outcome
        self.pid = int(read(outcome, NUMBER))
        self.returncode: int | None = None

    def poll(self) -> int | None:
        """Return the exit code, or None if the process is still running."""
        return self._ended_within(0)

    def wait(self, timeout: float | None = None) -> int:
        """Wait for the process to exit and return its exit code."""
        code = self._ended_within(timeout)
        if code is None:
            raise subprocess.TimeoutExpired(f"process {self.pid}", timeout or 0)
        return code

    def send_signal(self, number: int) -> None:
        """Send a signal, unless the process has already exited."""
        if self.poll() is None:
            os.kill(self.pid, number)

    def terminate(self) -> None:
        self.send_signal(signal.SIGTERM)

    def kill(self) -> None:
        """Send SIGKILL to the process."""
        self.send_signal(signal.SIGKILL)

    def _ended_within(self, seconds: float | None) -> int | None:
        if self.returncode is None and select([self._outcome], [], [], seconds)[0]:
            self.returncode = int(read(self._outcome, NUMBER))
            os.close(self._outcome)
        return self.returncode


def start(
    services: Sequence[str],
    home: Path,
    env: Mapping[str, str] | None = None,
    *,
    ports: Mapping[str, int] | None = None,
) -> ServiceProcess:
    """Start services in one process and wait until they are ready."""
    running = launch(services, home, env, ports=ports)
    try:
        running.wait_ready()
    except BaseException:
        running.close()
        raise
    return running


def launch(
    services: Sequence[str],
    home: Path,
    env: Mapping[str, str] | None = None,
    *,
    ports: Mapping[str, int] | None = None,
) -> ServiceProcess:
    """Start services in one process without waiting."""
    ports = ports or dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    home.mkdir(parents=True, exist_ok=True)
    log = home / f"{'-'.join(services)}.log"
    full = process.environment(home, ports, env or {})
    if "SAMTAL_DATABASE_URL" not in full and not any(home.glob("*.db")):
        # Copy migrated databases, because migrating takes most of the remaining startup time.
        # (`tests.support.process` starts without databases.) The import is deferred, because the
        # fork server must patch the standard library first.
        for service in services:
            import_module("tests.support.databases").copy_empty_file(
                service, home / f"{service}.db"
            )
    (jobs_port,) = free_ports(1)
    with log.open("ab") as output:
        variables = full | {process.JOBS_PORT_VARIABLE: str(jobs_port)}
        forked = fork(["run", *services], variables, output.fileno(), output.fileno())
    return ServiceProcess(forked, services, ports, full, log, jobs_port)  # type: ignore[arg-type]


def samtal(
    arguments: Sequence[str],
    home: Path,
    env: Mapping[str, str],
    *,
    ok: bool | None = True,
    seconds: float = TIMEOUT_SECONDS,
) -> subprocess.CompletedProcess[str]:
    """Run a `samtal` command and return its exit code and output.

    By default, this asserts that the command succeeds. Pass `ok=False` to assert failure, or
    `ok=None` to accept any exit code.
    """
    with tempfile.TemporaryFile() as stdout, tempfile.TemporaryFile() as stderr:
        full = process.environment(home, {}, env)
        forked = fork(arguments, full, stdout.fileno(), stderr.fileno())
        try:
            code = forked.wait(seconds)
        finally:
            forked.kill()
        outputs = [_whole(file.fileno()) for file in (stdout, stderr)]
    if ok is not None and (code == 0) != ok:
        raise AssertionError(f"samtal {arguments}: {code}\n{outputs[0]}{outputs[1]}")
    return subprocess.CompletedProcess(arguments, code, *outputs)


def fork(
    arguments: Sequence[str], env: Mapping[str, str], stdout: int = 1, stderr: int = 2
) -> Forked:
    """Fork a `samtal` process with the given arguments, environment and output files.

    The first argument may be a Python script instead of a command. Scripts run with eventlet's
    monkey patching.
    """
    assert env.get("LD_PRELOAD") == os.getenv("LD_PRELOAD"), (
        "A fork ignores it: use tests.support.process."
    )
    ours, theirs = os.pipe()
    is_green = arguments[0] == "run" or arguments[0].endswith(".py")
    origin, _ = _loaded("green" if is_green else "plain")
    socket.send_fds(origin, [orjson.dumps([arguments, env])], [stdout, stderr, theirs])
    os.close(theirs)
    return Forked(ours)


@cache
def _loaded(kind: str) -> tuple[socket.socket, subprocess.Popen[bytes]]:
    """Start the fork server and return (socket to the server, server process).

    Pass "green" to enable eventlet's monkey patching, or "plain" to leave it off. The server exits
    when the test process exits.
    """
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    command = [sys.executable, "-m", "tests.support.fork_server", str(theirs.fileno()), kind]
    loaded = subprocess.Popen(command, cwd=PROJECT, pass_fds=[theirs.fileno()])
    theirs.close()
    for end in (loaded.wait, loaded.kill, ours.close):  # They are called in reverse order.
        atexit.register(end)
    return ours, loaded


def _whole(file: int) -> str:
    os.lseek(file, 0, os.SEEK_SET)
    with os.fdopen(os.dup(file), encoding="utf-8") as lines:
        return lines.read()


def _import_all(kind: str) -> None:
    main = import_module("samtal.main")
    import_module("tests.support.own_counter").declare()
    run = import_module("samtal.installation.run")
    if kind == "green":
        import_module("samtal.installation.runner")
        import_module("tests.support.job_control")
        import_module("tests.support.fork_economies").prepare_forks()
    for service in SERVICES:
        run.service_class(service)
    for name in main.COMMANDS:
        main.cli.get_command(None, name)
    import_module("sqlalchemy.orm").configure_mappers()
    migrate = import_module("infra.database.migrate")
    for part, service in product(migrate.PARTS, SERVICES):
        migrate._revisions(part, service)
    # Freeze the loaded objects, so that garbage collection in a fork does not copy shared memory
    # pages.
    gc.collect()
    gc.freeze()


def _serve(asked: socket.socket) -> None:
    """Run the fork server's loop, which forks a process for each request on the socket.

    The server never returns from this function. Only the forked processes do.
    """
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    while True:
        request, files, _, _ = socket.recv_fds(asked, LARGEST, 3)
        if not request:
            os._exit(0)
        with suppress(ChildProcessError):
            while waitpid(-1, os.WNOHANG)[0]:
                pass
        if os.fork() == 0:
            asked.close()
            _become(*orjson.loads(request), *files)
            return
        for file in files:
            os.close(file)


def _become(arguments: list[str], env: dict[str, str], out: int, err: int, outcome: int) -> None:
    """Fork, and set up the child's arguments, environment, stdout and stderr.

    Only the child returns. The parent writes the child's pid and exit code to the `outcome` pipe,
    then exits.
    """
    if child := os.fork():
        write(outcome, f"{child:<{NUMBER}}".encode())
        _, status = waitpid(child, 0)
        write(outcome, f"{os.waitstatus_to_exitcode(status):<{NUMBER}}".encode())
        os._exit(0)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    os.dup2(out, 1)
    os.dup2(err, 2)
    for file in (out, err, outcome):
        os.close(file)
    inherited_offset = offset_seconds()
    os.environ.clear()
    os.environ.update(env)
    if offset_seconds() != inherited_offset:
        shift_clock()
    time.tzset()
    sys.argv = arguments if arguments[0].endswith(".py") else ["samtal", *arguments]


if __name__ == "__main__":
    # Create the socket before the runner applies eventlet's monkey patching.
    connection = socket.socket(fileno=int(sys.argv[1]))
    gc.set_threshold(50_000, 20, 20)
    kind = sys.argv[2]
    _import_all(kind)
    _serve(connection)
    # Replace the event loop that was inherited from the fork server.
    import_module("eventlet.hubs").use_hub()
    if kind == "green":
        import_module("tests.support.job_control").install()
        if process.SHARED_VARIABLE in os.environ:
            import_module("tests.support.fork_economies").share_installation()
        if process.STORED_STATE_VARIABLE in os.environ:
            import_module("tests.support.own_counter").add_goal()
            import_module("tests.web.actions.harness.stored_state").install()
            import_module("tests.web.actions.harness.economies").install()
        if process.CACHED_FILES_VARIABLE in os.environ:
            files = import_module("services.access.pages.files")
            files.HEADERS["Cache-Control"] = "max-age=86400"
            files.load_web_files.cache_clear()
    if sys.argv[0] == "samtal":
        runpy.run_module("samtal", run_name="__main__", alter_sys=True)
    else:
        runpy.run_path(sys.argv[0], run_name="__main__")
