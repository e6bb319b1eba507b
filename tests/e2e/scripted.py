"""Starts services in a fork through a script, which changes something before they run.

Run as such a script, this file sets a constant: `scripted.py MODULE.NAME NUMBER run metrics`.
"""

import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from unittest.mock import patch

from infra.config import SERVICES
from samtal.main import main
from tests.servers import free_ports
from tests.support import fork_server, process
from tests.support.process import ServiceProcess


def with_constant(name: str, number: float) -> list[str]:
    """Return the script that sets a constant, such as `infra.events.relay.MAX_PAUSE_SECONDS`."""
    return [__file__, name, str(number)]


def start(
    script: Sequence[str],
    services: Sequence[str],
    home: Path,
    env: Mapping[str, str],
    ports: Mapping[str, int] | None = None,
    probe: str = "ready",
) -> ServiceProcess:
    """Fork `SCRIPT... run SERVICES...`, and wait until the services pass the health check."""
    ports = ports or dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    log = home / f"{'-'.join(services)}.log"
    variables = process.environment(home, ports, env)
    # Without this port, `settle()` could not run the jobs, and would return before their work.
    (jobs_port,) = free_ports(1)
    with_jobs_port = variables | {process.JOBS_PORT_VARIABLE: str(jobs_port)}
    with log.open("ab") as output:
        files = output.fileno(), output.fileno()
        forked = fork_server.fork([*script, "run", *services], with_jobs_port, *files)
    running = ServiceProcess(forked, services, ports, variables, log, jobs_port)  # type: ignore[arg-type]
    try:
        running.wait_ready(probe)
    except BaseException:
        running.close()
        raise
    return running


def start_traced(
    home: Path, services: Sequence[str], env: Mapping[str, str], ports: Mapping[str, int] | None
) -> tuple[ServiceProcess, Path]:
    """Start services with tracing. Also returns the file that gets their spans when they stop."""
    file = home / f"{services[0]}.spans"
    script = [str(process.PROJECT / "tests/support/traced.py"), str(file)]
    return start(script, services, home, env, ports), file


if __name__ == "__main__":
    with patch(sys.argv.pop(1), float(sys.argv.pop(1))):
        main()
