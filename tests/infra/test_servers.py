"""The PostgreSQL and RabbitMQ test servers never outlive a test run."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.servers import wait_until

pytestmark = [pytest.mark.servers("postgresql", "rabbitmq"), pytest.mark.extended]


# This script starts the servers and then waits, so that the test can kill it.
HOLDER = """
import time
from tests.servers import postgres, rabbitmq
with postgres() as database, rabbitmq() as broker:
    pids = [database.pid, broker.mapper.pid, broker.nodes[0].pid]
    print(*pids, flush=True)
    time.sleep(600)
"""


def is_alive(pid: int) -> bool:
    """Whether the process is alive. A zombie does not count."""
    stat = Path(f"/proc/{pid}/stat")
    return stat.exists() and stat.read_text().rpartition(")")[2].split()[0] not in "ZX"


def test_killed_test_process_leaves_no_servers_or_files(tmp_path: Path) -> None:
    temporary = tmp_path
    if os.getuid() == 0:
        # The postgres user needs access to the temporary folder.
        for folder in [tmp_path, *tmp_path.parents[:3]]:
            folder.chmod(0o711)
    environment = {**os.environ, "TMPDIR": str(temporary), "PYTHONPATH": str(Path.cwd())}
    with subprocess.Popen(
        [sys.executable, "-c", HOLDER], env=environment, stdout=subprocess.PIPE, text=True
    ) as holder:
        assert holder.stdout
        pids = [int(pid) for pid in holder.stdout.readline().split()]
        assert len(pids) == 3
        assert all(map(is_alive, pids))
        holder.send_signal(signal.SIGKILL)
    wait_until(lambda: not any(map(is_alive, pids)), timeout=30)
    wait_until(lambda: not list(temporary.iterdir()), timeout=30)
